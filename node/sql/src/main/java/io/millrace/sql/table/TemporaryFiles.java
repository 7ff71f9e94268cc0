package io.millrace.sql.table;

/** Where one statement keeps what does not fit into memory. Thread-safe, as are the files. Failures are {@code UserException}s. */
public interface TemporaryFiles {
    /** Nothing is left of it when it is closed, or when the process dies. */
    interface TemporaryFile extends AutoCloseable {
        /** Returns the position of the first byte. Fails with NOT_ENOUGH_SPACE (243), or TOO_MANY_ROWS_OR_BYTES (396) at a limit. */
        long append(byte[] bytes, int from, int length);

        /** Fills the array with bytes that were appended. */
        void read(long position, byte[] into);

        /** Idempotent. */
        @Override
        void close();
    }

    TemporaryFile create();
}
