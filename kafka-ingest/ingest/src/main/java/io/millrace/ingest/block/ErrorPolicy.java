package io.millrace.ingest.block;

/** What becomes of a message that a view fails on. */
public enum ErrorPolicy {
    /** Its topic partition waits at it, and no view gets it. */
    STOP,
    /** That view goes without it. */
    SKIP,
    /** That view goes without it, and it is stored as a dead letter. */
    DEAD_LETTER_QUEUE
}
