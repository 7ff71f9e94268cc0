package io.millrace.ingest.consume;

/** What an operator tells the consumers of a table on one node. They stay in their group. */
public enum ConsumerCommand {
    /** Drop the open block, and read no more. */
    STOP,
    /** Commit the open block, and read no more. */
    PAUSE,
    START,
    /** Drop the open block; its messages are read again. */
    CANCEL,
    /** Commit the open block now. If stopped, read one block. */
    REFRESH;

    public boolean halts() {
        return this == STOP || this == PAUSE;
    }
}
