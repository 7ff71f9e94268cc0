package io.millrace.values.column;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Copies the bytes of an array of numbers into an array of another type. */
public final class ArrayBytes {
    private ArrayBytes() {}

    /**
     * Use this in the place of {@code MemorySegment.copy} without layouts. That one copies fewer than 64 bytes in a loop, and the optimizing
     * compiler of JDK 25.0.3 can drop stores from that loop once it has seen arrays of several types. The form with layouts has no loop.
     */
    public static void copy(MemorySegment from, long fromOffset, MemorySegment to, long toOffset, long sizeBytes) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, fromOffset, to, ValueLayout.JAVA_BYTE, toOffset, sizeBytes);
    }
}
