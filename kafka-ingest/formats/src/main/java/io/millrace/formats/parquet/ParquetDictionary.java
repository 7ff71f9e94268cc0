package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.hash.MurmurHash;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The distinct byte arrays of a chunk whose rows come with dictionaries of their own. Each entry of those is looked up once. */
final class ParquetDictionary {
    /** A chunk goes on without its dictionary when that is larger, or when its rows bring a larger one. */
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_SOURCE_ENTRIES = 1 << 16;

    private final ScalarBytes bytes;
    private final ByteSink plain = new ByteSink(64);
    /** Where each entry begins in {@link #plain}, and where the last one ends. */
    private int[] starts = new int[9];
    /** Open addressing, at most half full: the hash in the high half, and the code plus one in the low half. */
    private long[] slots = new long[16];
    private int size;
    private @Nullable Column source;
    /** For each entry of the source, its code plus one; 0 before its first use. */
    private int[] known = {};
    private int[] page = new int[64];
    private int pageCount;

    ParquetDictionary(ScalarBytes bytes) {
        this.bytes = bytes;
    }

    boolean takes(Column entries) {
        return plain.length() < MAX_BYTES && entries.rowCount() <= MAX_SOURCE_ENTRIES;
    }

    /** @param rows in {@code entries}, or absent */
    @SuppressWarnings("ReferenceEquality") // only the same column has its entries in the same places
    void put(Column entries, int[] rows) {
        if (entries != source) {
            source = entries;
            known = new int[entries.rowCount()];
        }
        if (page.length - pageCount < rows.length) {
            page = Arrays.copyOf(page,
                    Allowance.grownLength(page.length, (long) pageCount + rows.length, Integer.BYTES));
        }
        for (int row : rows) {
            if (row != ParquetEntries.ABSENT) {
                if (known[row] == 0) {
                    known[row] = codeOf(entries, row) + 1;
                }
                page[pageCount++] = known[row] - 1;
            }
        }
    }

    private int codeOf(Column entries, int row) {
        int start = plain.length();
        ParquetChunkWriter.putWithLength(bytes, entries, row, plain);
        byte[] b = plain.array();
        int hash = (int) MurmurHash.second64(b, start, plain.length() - start);
        int slot = hash & slots.length - 1;
        for (; slots[slot] != 0; slot = slot + 1 & slots.length - 1) {
            int code = (int) slots[slot] - 1;
            if ((int) (slots[slot] >>> 32) == hash
                    && Arrays.equals(b, starts[code], starts[code + 1], b, start, plain.length())) {
                plain.truncate(start);
                return code;
            }
        }
        starts[++size] = plain.length();
        slots[slot] = (long) hash << 32 | size;
        if (2 * size == slots.length) {
            grow();
        }
        return size - 1;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        starts = Arrays.copyOf(starts, old.length + 1);
        for (long entry : old) {
            int slot = (int) (entry >>> 32) & slots.length - 1;
            while (entry != 0 && slots[slot] != 0) {
                slot = slot + 1 & slots.length - 1;
            }
            slots[slot] |= entry;
        }
    }

    int pageCount() {
        return pageCount;
    }

    /** Writes the codes of the page as one bit-packed run, and begins the next page. */
    void endPage(ByteSink out) {
        int width = Math.max(1, Integer.SIZE - Integer.numberOfLeadingZeros(size - 1));
        int groupCount = Math.ceilDiv(pageCount, 8);
        out.put(width);
        out.putVarint(2L * groupCount + 1);
        long pending = 0;
        int pendingBits = 0;
        for (int i = 0; i < 8 * groupCount; i++) {
            pending |= (i < pageCount ? (long) page[i] : 0) << pendingBits;
            for (pendingBits += width; pendingBits >= 8; pendingBits -= 8) {
                out.put((int) pending);
                pending >>>= 8;
            }
        }
        pageCount = 0;
    }

    int size() {
        return size;
    }

    /** The entries in the order of their codes. */
    ByteSink plain() {
        return plain;
    }
}
