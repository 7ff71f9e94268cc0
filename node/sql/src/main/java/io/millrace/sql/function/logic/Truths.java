package io.millrace.sql.function.logic;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Works on {@linkplain LogicFunctions#truths truth values}, eight at a time. Only a true one has its lowest bit set. */
public final class Truths {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7F * ONES;

    private Truths() {}

    /** True for each byte that is not zero. */
    static void ofBytes(byte[] values, int from, byte[] out) {
        int whole = out.length & -Long.BYTES;
        for (int i = 0; i < whole; i += Long.BYTES) {
            long word = (long) WORDS.get(values, from + i);
            WORDS.set(out, i, ((((word & LOW_BITS) + LOW_BITS) | word) >>> 7) & ONES);
        }
        for (int i = whole; i < out.length; i++) {
            out[i] = (byte) (values[from + i] == 0 ? 0 : 1);
        }
    }

    /** The column's own array, which nobody may write, if that has exactly its rows and only 0 and 1. Null otherwise. */
    public static byte @Nullable [] sharedWith(Column column) {
        if (!(column instanceof ByteColumn bytes) || bytes.values().length != column.rowCount()) {
            return null;
        }
        byte[] values = bytes.values();
        int whole = values.length & -Long.BYTES;
        long bits = 0;
        for (int i = 0; i < whole; i += Long.BYTES) {
            bits |= (long) WORDS.get(values, i);
        }
        for (int i = whole; i < values.length; i++) {
            bits |= values[i];
        }
        return (bits & ~ONES) == 0 ? values : null;
    }

    /** Leaves true only what is true in both. Does not tell false from NULL. */
    public static void intersect(byte[] truths, byte[] other) {
        for (int i = 0; i < truths.length; i++) {
            truths[i] &= other[i];
        }
    }

    /** Makes true what is true in either. Neither may have a NULL. */
    static void unite(byte[] truths, byte[] other) {
        for (int i = 0; i < truths.length; i++) {
            truths[i] |= other[i];
        }
    }

    /** The truth value of each code's entry. */
    static void lookUp(byte[] entries, int[] codes, int from, byte[] out) {
        for (int i = 0; i < out.length; i++) {
            out[i] = entries[codes[from + i]];
        }
    }

    public static int count(byte[] truths) {
        int whole = truths.length & -Long.BYTES;
        int count = 0;
        for (int i = 0; i < whole; i += Long.BYTES) {
            count += Long.bitCount((long) WORDS.get(truths, i) & ONES);
        }
        for (int i = whole; i < truths.length; i++) {
            count += truths[i] & 1;
        }
        return count;
    }

    /** The rows that are true, given their {@link #count}. */
    public static int[] rows(byte[] truths, int count) {
        int[] rows = new int[count];
        int found = 0;
        int whole = truths.length & -Long.SIZE;
        for (int at = 0; at < whole; at += Long.SIZE) {
            for (long bits = bitsOf(truths, at); bits != 0; bits &= bits - 1) {
                rows[found++] = at + Long.numberOfTrailingZeros(bits);
            }
        }
        for (int at = whole; found < count; at++) {
            rows[found] = at;
            found += truths[at] & 1;
        }

        return rows;
    }

    /** A bit for each of 64 values. The product has those of eight in its highest byte. */
    private static long bitsOf(byte[] truths, int from) {
        long bits = 0;
        for (int i = 0; i < Long.SIZE; i += Long.BYTES) {
            bits |= ((long) WORDS.get(truths, from + i) & ONES) * 0x0102040810204080L >>> 56 << i;
        }
        return bits;
    }
}
