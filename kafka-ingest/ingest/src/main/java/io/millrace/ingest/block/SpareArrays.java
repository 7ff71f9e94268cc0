package io.millrace.ingest.block;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arrays that a block was copied into, kept for the next block's copy: fresh memory costs page faults and collections, more than the
 * copy itself. Copies of one table ask for their arrays in the same order, so the n-th serves as the n-th again; it may be longer than
 * asked for, and is not cleared. Owned by one thread.
 */
public final class SpareArrays {
    /** An array this many times longer than needed is dropped, so that one giant block does not pin its memory for ever. */
    private static final int MOST_TOO_LONG = 4;
    private static final int SMALL = 1 << 16;

    private final List<Object> arrays = new ArrayList<>();
    private int next;

    /** Call it when the copy in these arrays is no longer read. */
    void rewind() {
        next = 0;
    }

    byte[] bytes(int length) {
        return take() instanceof byte[] spare && fits(spare.length, length) ? spare : put(new byte[room(length)]);
    }

    short[] shorts(int length) {
        return take() instanceof short[] spare && fits(spare.length, length) ? spare : put(new short[room(length)]);
    }

    int[] ints(int length) {
        return take() instanceof int[] spare && fits(spare.length, length) ? spare : put(new int[room(length)]);
    }

    long[] longs(int length) {
        return take() instanceof long[] spare && fits(spare.length, length) ? spare : put(new long[room(length)]);
    }

    float[] floats(int length) {
        return take() instanceof float[] spare && fits(spare.length, length) ? spare : put(new float[room(length)]);
    }

    double[] doubles(int length) {
        return take() instanceof double[] spare && fits(spare.length, length) ? spare : put(new double[room(length)]);
    }

    private @Nullable Object take() {
        return next++ < arrays.size() ? arrays.get(next - 1) : null;
    }

    private <T> T put(T array) {
        if (next > arrays.size()) {
            arrays.add(array);
        } else {
            arrays.set(next - 1, array);
        }
        return array;
    }

    private static boolean fits(int length, int wanted) {
        return length >= wanted && length <= Math.max(SMALL, (long) MOST_TOO_LONG * wanted);
    }

    /** Adds some slack, since the blocks of one table differ a little in size. */
    private static int room(int length) {
        return (int) Math.min(Math.max(length, Integer.MAX_VALUE - 16), (long) length + (length >> 3));
    }
}
