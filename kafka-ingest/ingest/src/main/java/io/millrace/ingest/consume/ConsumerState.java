package io.millrace.ingest.consume;

/** What a consumer as a whole is doing; its topic partitions have phases of their own. */
public enum ConsumerState {
    /** The thread runs and has no Kafka client yet. */
    CONNECTING,
    /** No broker can be reached. */
    BROKER_UNREACHABLE,
    /** In the group, without a topic partition: there are more consumers than topic partitions, or a rebalance goes on. */
    UNASSIGNED,
    /** Reading. */
    CONSUMING,
    /** Both blocks are full: waiting for the older one to be committed. */
    COMMIT_BOUND,
    /** The node has too little memory for all its consumers, and this one waits for some. */
    MEMORY_BOUND,
    /** A block failed; waiting to write it again, or to read it again. */
    BACKING_OFF,
    /** Messages wait in a topic partition, and it has made no progress for a while. Found from outside the consumer's thread. */
    STALLED,
    /** Paused by an operator. */
    PAUSED,
    STOPPED
}
