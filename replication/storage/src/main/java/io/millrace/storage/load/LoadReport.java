package io.millrace.storage.load;

/** Receives the progress of a load. Called on the thread that owns the load. */
public interface LoadReport {
    /** What was read since the last call, which may be nothing. Called several times a second, and may throw to end the load. */
    void read(long files, long bytes);

    /** Something that the user should know. */
    void notice(String text);
}
