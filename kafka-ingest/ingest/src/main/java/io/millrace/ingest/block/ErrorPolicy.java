package io.millrace.ingest.block;

/** What becomes of a message that a view fails on. */
public enum ErrorPolicy {
    /** Its topic partition waits at it, and no view gets it. */
    STOP,
    /** The failing view skips the message. */
    SKIP,
    /** The failing view skips the message, and it is stored as a dead letter. */
    DEAD_LETTER_QUEUE
}
