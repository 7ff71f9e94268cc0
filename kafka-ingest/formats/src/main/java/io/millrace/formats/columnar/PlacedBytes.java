package io.millrace.formats.columnar;

/** An input that can be read at any place, such as a file. A failure is a {@link io.millrace.values.error.UserException}. */
public interface PlacedBytes {
    /** Fills the array. */
    void read(long position, byte[] into);

    /** @param expectedEnd the bytes up to here are likely to be read next, for an input that is far away */
    default void read(long position, byte[] into, long expectedEnd) {
        read(position, into);
    }
}
