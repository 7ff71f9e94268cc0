package io.millrace.database.table.outbox.topic;

/** The failpoints of an outbox's sender; the numbers are the steps in this package. */
public final class OutboxFailpoints {
    public static final String BEFORE_FENCE = "outbox.1.before";
    public static final String AFTER_FENCE = "outbox.1.after";
    public static final String AFTER_PROGRESS = "outbox.2.after";
    public static final String AFTER_SEND = "outbox.3.after";
    public static final String AFTER_COMMIT = "outbox.4.after";
    public static final String AFTER_DROP = "outbox.5.after";

    private OutboxFailpoints() {}
}
