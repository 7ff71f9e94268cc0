package io.millrace.coordination.loop;

/** What a loop does after an unexpected exception. */
public enum OnFailure {
    /** For a task that changes parts or logs: after a bug its state cannot be trusted. */
    STOP_NODE,
    /** For a task that reads its state anew in each step. The failure is logged once, and the pause doubles up to a minute. */
    RETRY
}
