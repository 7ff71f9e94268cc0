package io.millrace.ingest.consume;

/** The points at which tests can pause or fail a consumer: before and after each step that has an effect outside the process. */
public final class ConsumerFailpoints {
    /** Reached before the consumer takes ownership of its ledgers, which is step 0 of the commit. */
    public static final String BEFORE_ACQUIRE = "consume.1.before";
    /**
     * Reached after the consumer has tried to take ownership of its ledgers and to seek to their offsets, which is step 0 of the commit.
     */
    public static final String AFTER_ACQUIRE = "consume.1.after";
    /** Reached after a poll of Kafka, when the polled records are only in memory. */
    public static final String AFTER_POLL = "consume.2.after";
    /** Reached before the open block is closed and handed to the commit thread. */
    public static final String BEFORE_HAND_OVER = "consume.5.before";
    /** Reached when a block is committed (steps 1 to 4 of the commit), before the consumer has noted the new versions of its ledgers. */
    public static final String AFTER_COMMIT = "consume.7.after";
    /** Reached after the consumer has copied a committed block's offsets to Kafka, which is step 5 of the commit. */
    public static final String AFTER_ADVISORY_COMMIT = "consume.8.after";
    /** Reached when the group begins to revoke topic partitions from this consumer, before their messages are flushed. */
    public static final String ON_REVOKE = "revoke.1.before";

    /**
     * Reached during a revocation, after the consumer has tried to commit what it had read, and before it gives up the topic partitions.
     */
    public static final String AFTER_REVOKE_FLUSH = "revoke.1.after";

    private ConsumerFailpoints() {}
}
