package io.millrace.formats.columnar;

/** An input with random access, such as a file. A failure is a {@link io.millrace.values.error.UserException}. */
public interface PlacedBytes {
    /** Fills the array. */
    void read(long position, byte[] into);

    /** @param expectedEnd the bytes up to here are likely to be read next; a hint for a remote input */
    default void read(long position, byte[] into, long expectedEnd) {
        read(position, into);
    }
}
