package io.millrace.storage.move;

/** The failpoints of this package, named after its steps. The mover reaches {@code move.*}, and receivers {@code receive.*}. */
public final class MoveFailpoints {
    /** The receivers are about to be called. */
    public static final String BEFORE_OPEN = "move.1.before";
    /** The receivers have agreed. */
    public static final String AFTER_OPEN = "move.1.after";
    /** The sources of a copy are held, and about to be read. */
    public static final String BEFORE_COPY = "move.2.before";
    /** The primary receiver has confirmed a copy. */
    public static final String AFTER_COPY = "move.2.after";
    /** The placement is frozen. */
    public static final String AFTER_FREEZE = "move.3.after";
    /** All receivers have sent their fence tokens, each time. */
    public static final String AFTER_FENCE_TOKENS = "move.4.after";
    /** The transaction is about to be sent, each time. */
    public static final String BEFORE_COMMIT = "move.5.before";
    /** The move is committed, and no receiver is notified yet. */
    public static final String AFTER_COMMIT = "move.5.after";
    /** The mover and the receivers have applied the entries. */
    public static final String AFTER_APPLY = "move.6.after";

    /** A receiver is about to agree. */
    public static final String RECEIVER_AGREES = "receive.1.before";
    /** The primary receiver is about to write a copy, or another receiver to fetch it. */
    public static final String RECEIVER_BEFORE_COPY = "receive.2.before";
    /** A receiver has prepared a copy. */
    public static final String RECEIVER_AFTER_COPY = "receive.2.after";
    /** A receiver has sent its fence token. */
    public static final String RECEIVER_AFTER_FENCE_TOKEN = "receive.4.after";
    /** A receiver is notified of the commit. Its replica may have applied it already. */
    public static final String RECEIVER_BEFORE_APPLY = "receive.6.before";

    private MoveFailpoints() {}
}
