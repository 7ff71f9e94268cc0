package io.millrace.formats.columnar;

/**
 * Keeps an input that is too large for the heap. The caller that lends it to a decoder deletes it afterwards. Both methods report a failure
 * as a {@link io.millrace.values.error.UserException}.
 */
public interface SpilledBytes extends PlacedBytes {
    void append(byte[] bytes, int from, int length);

    /** Fills the array with bytes that were appended. */
    @Override
    void read(long position, byte[] into);
}
