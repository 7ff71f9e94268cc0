package io.millrace.database.file;

import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;

/** A file with rows, wherever it is kept. Immutable. */
public interface DataFile {
    /** With slashes between its names. */
    String path();

    default String name() {
        return path().substring(path().lastIndexOf('/') + 1);
    }

    /** When it was listed. */
    long sizeBytes();

    Instant modifiedAt();

    /** Empty if it is gone. The caller closes it. */
    Optional<Content> open();

    /** The bytes that a file had when it was opened. Failures are {@code UserException}s. Owned by one thread. */
    interface Content extends AutoCloseable {
        long sizeBytes();

        /** Fills the range. */
        void read(long position, byte[] into, int from, int length);

        /** @param expectedEnd the bytes up to here are likely to be read next */
        default void read(long position, byte[] into, int from, int length, long expectedEnd) {
            read(position, into, from, length);
        }

        /** From the first byte on. Closing it leaves this open. */
        default InputStream stream() {
            return new InputStream() {
                private long position;

                @Override
                public int read() {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
                }

                @Override
                public int read(byte[] into, int from, int length) {
                    int count = (int) Math.min(length, sizeBytes() - position);
                    Content.this.read(position, into, from, count, sizeBytes());
                    position += count;
                    return count == 0 && length > 0 ? -1 : count;
                }
            };
        }

        @Override
        void close();
    }
}
