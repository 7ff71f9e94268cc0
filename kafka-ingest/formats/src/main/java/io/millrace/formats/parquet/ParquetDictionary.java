package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.hash.Xxh3;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The distinct byte arrays of a chunk, and the codes of its open page. */
final class ParquetDictionary {
    /** A chunk stops using its dictionary when that grows larger than this. */
    private static final int MAX_BYTES = 1 << 20;
    /** It also stops if more than a quarter of its plain values are distinct, once it has had this many values or bytes. */
    private static final int TRIAL_VALUES = 2048;
    private static final int TRIAL_BYTES = 32 << 10;
    /** A few rows may bring the dictionary of a whole batch. Remembering its entries would cost more than it saves. */
    private static final int MAX_ENTRIES_PER_ROW = 16;

    /** So many values are looked up together. */
    private static final int BATCH_VALUES = 64;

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
    /** The same for each number of an enum. */
    private int[] knownNames = {};
    private long plainValueCount;
    private int[] page = new int[64];
    private int pageCount;
    // The values that are being looked up, as PLAIN.
    private final ByteSink batch = new ByteSink(64);
    private final int[] batchStarts = new int[BATCH_VALUES + 1];
    private final int[] batchHashes = new int[BATCH_VALUES];
    @SuppressWarnings("UnusedVariable") // keeps the compiler from dropping the reads that fill the cache
    private int fetched;

    ParquetDictionary(ScalarBytes bytes) {
        this.bytes = bytes;
    }

    boolean isWorthwhile() {
        boolean isTried = plainValueCount >= TRIAL_VALUES || plainValueCount > 0 && plain.length() >= TRIAL_BYTES;
        return plain.length() < MAX_BYTES && !(isTried && size > plainValueCount / 4);
    }

    /**
     * @param rows    in the column, or absent
     * @param isCoded whether the column is the dictionary of the rows
     */
    @SuppressWarnings("ReferenceEquality") // the cached codes are valid only for the very same column object
    void put(Column column, int[] rows, boolean isCoded) {
        if (page.length - pageCount < rows.length) {
            page = Arrays.copyOf(page,
                    Allowance.grownLength(page.length, (long) pageCount + rows.length, Integer.BYTES));
        }
        int from = pageCount; // the page first gets the rows, and then their codes in their place
        for (int row : rows) {
            page[pageCount] = row;
            pageCount += row == ParquetEntries.ABSENT ? 0 : 1;
        }
        if (column instanceof ByteColumn || column instanceof ShortColumn) {
            codeNames(column, from);
        } else if (column == source) {
            codeEntries(column, from);
        } else if (isCoded && column.rowCount() / MAX_ENTRIES_PER_ROW <= rows.length) {
            source = column;
            known = new int[column.rowCount()];
            codeEntries(column, from);
        } else {
            lookUp(column, page, from, pageCount);
            plainValueCount += isCoded ? 0 : pageCount - from;
        }
    }

    private void codeNames(Column numbers, int from) {
        for (int i = from; i < pageCount; i++) {
            int number = (int) Cells.integer(numbers, page[i], false);
            if (number >= knownNames.length) {
                knownNames = Arrays.copyOf(knownNames, 2 * number + 1);
            }
            if (knownNames[number] == 0) {
                lookUp(numbers, page, i, i + 1);
                knownNames[number] = page[i] + 1;
            }
            page[i] = knownNames[number] - 1;
        }
    }

    private void codeEntries(Column entries, int from) {
        int[] unknown = new int[pageCount - from];
        int count = 0;
        for (int i = from; i < pageCount; i++) {
            int row = page[i];
            int isNew = known[row] == 0 ? 1 : 0; // branchless, since the branch would often be mispredicted
            unknown[count] = row;
            count += isNew;
            known[row] += isNew;
        }
        int[] codes = Arrays.copyOf(unknown, count);
        lookUp(entries, codes, 0, count);
        for (int i = 0; i < count; i++) {
            known[unknown[i]] = codes[i] + 1;
        }
        for (int i = from; i < pageCount; i++) {
            page[i] = known[page[i]] - 1;
        }
    }

    /** Replaces rows by their codes. The dictionaries of a table do not fit in the cache, so the misses of a batch are made to overlap. */
    private void lookUp(Column column, int[] rows, int from, int end) {
        for (int first = from; first < end; first += BATCH_VALUES) {
            int count = Math.min(BATCH_VALUES, end - first);
            batch.clear();
            for (int i = 0; i < count; i++) {
                ParquetChunkWriter.putWithLength(bytes, column, rows[first + i], batch);
                batchStarts[i + 1] = batch.length();
            }
            for (int i = 0; i < count; i++) {
                batchHashes[i] = (int) Xxh3.hash(batch.array(), batchStarts[i], batchStarts[i + 1] - batchStarts[i]);
            }
            for (int i = 0; i < count; i++) {
                int likelyCode = Math.max(0, (int) slots[batchHashes[i] & slots.length - 1] - 1);
                fetched += plain.array()[starts[likelyCode]];
            }
            for (int i = 0; i < count; i++) {
                rows[first + i] = codeOf(batchStarts[i], batchStarts[i + 1], batchHashes[i]);
            }
        }
    }

    private int codeOf(int from, int end, int hash) {
        int slot = hash & slots.length - 1;
        for (; slots[slot] != 0; slot = slot + 1 & slots.length - 1) {
            int code = (int) slots[slot] - 1;
            if ((int) (slots[slot] >>> 32) == hash
                    && Arrays.equals(plain.array(), starts[code], starts[code + 1], batch.array(), from, end)) {
                return code;
            }
        }
        plain.put(batch.array(), from, end - from);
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

    /** Writes the codes of the page, and begins the next one. */
    void endPage(ByteSink out) {
        ParquetRuns.putCodes(page, pageCount, size - 1, out);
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
