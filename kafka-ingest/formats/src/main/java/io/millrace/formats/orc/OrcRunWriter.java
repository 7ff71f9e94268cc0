package io.millrace.formats.orc;

import io.millrace.values.text.ByteSink;

/** Collects bytes, booleans or integers in run-length encoding, version 1. */
final class OrcRunWriter {
    private static final int MAX_RUN = 128;

    private final ByteSink out;
    private final boolean isBytes;
    private final boolean isSigned;
    private final long[] pending = new long[MAX_RUN];
    private int size;
    private int packed;
    private int packedBits;

    OrcRunWriter(ByteSink out, boolean isBytes, boolean isSigned) {
        this.out = out;
        this.isBytes = isBytes;
        this.isSigned = isSigned;
    }

    void put(long value) {
        pending[size++] = value;
        if (size == MAX_RUN) {
            writePending();
        }
    }

    void putBoolean(boolean value) {
        packed = packed << 1 | (value ? 1 : 0);
        if (++packedBits == Byte.SIZE) {
            packedBits = 0;
            put((byte) packed);
        }
    }

    void flush() {
        while (packedBits > 0) {
            putBoolean(false);
        }
        writePending();
    }

    private void writePending() {
        int written = 0;
        for (int at = 0; at + OrcRuns.MIN_REPEAT <= size; at = Math.max(at + 1, written)) {
            int step = isBytes ? 0 : (byte) (pending[at + 1] - pending[at]);
            int end = at + 1;
            while (end < size && pending[end] == pending[end - 1] + step) {
                end++;
            }
            if (end - at >= OrcRuns.MIN_REPEAT) {
                writeLiterals(written, at);
                out.put(end - at - OrcRuns.MIN_REPEAT);
                if (!isBytes) {
                    out.put(step);
                }
                writeValue(pending[at]);
                written = end;
            }
        }
        writeLiterals(written, size);
        size = 0;
    }

    private void writeLiterals(int from, int endExclusive) {
        if (from < endExclusive) {
            out.put(from - endExclusive);
        }
        for (int i = from; i < endExclusive; i++) {
            writeValue(pending[i]);
        }
    }

    private void writeValue(long value) {
        if (isBytes) {
            out.put((int) value);
        } else {
            out.putVarint(isSigned ? value << 1 ^ value >> 63 : value);
        }
    }
}
