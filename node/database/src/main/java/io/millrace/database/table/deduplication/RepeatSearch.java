package io.millrace.database.table.deduplication;

import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.hash.Xxh3;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Step 3 for the rows of one topic partition. It is shown the earlier keys, and then asked once. Owned by one thread. */
final class RepeatSearch {
    /** Few enough to be stored in six bytes, and enough for the index of billions of keys. */
    private static final long HASH_MASK = (1L << 48) - 1;
    private static final long NEVER = Long.MIN_VALUE;
    private static final int NO_KEY = -1;
    /** So a hash that is not here seldom gets past the filter. */
    private static final int FILTER_BITS_FOR_EACH_SLOT = 8;
    private static final int LEAST_SLOTS = 1024;

    private final MessageRuns.Run run;
    private final StringColumn keys;
    private final LongColumn timesMs;
    private final long windowMs;
    private final long[] hashes;
    /** Open addressing: one more than the first row of each distinct key. */
    private final int[] table;
    /** A bit for each hash in the table. Millions of earlier hashes may be shown, and this answers for most without a missed branch. */
    private final long[] filter;
    /** By row, the first row with the same key. */
    private final int[] firstOf;
    /** By such a first row, when its key has passed. */
    private final long[] passedAtMs;
    /** The further times of the few keys that have passed more than once. */
    private final Map<Integer, NavigableSet<Long>> alsoPassedAtMs = new HashMap<>();

    /** Rows that have passed earlier. The columns besides the hashes are asked for only if one of those matches. */
    interface Earlier {
        LongColumn hashes();

        LongColumn timesMs();

        StringColumn keys();
    }

    /** @param keysOfBlock empty for a row without one */
    RepeatSearch(MessageRuns.Run run, StringColumn keysOfBlock, long windowMs) {
        int rowCount = run.rowCount();
        this.run = run;
        this.keys = keysOfBlock.slice(run.firstRow(), run.firstRow() + rowCount);
        this.timesMs = run.timesMs();
        this.windowMs = windowMs;
        this.hashes = new long[rowCount];
        this.table = new int[Math.max(LEAST_SLOTS, Integer.highestOneBit(rowCount) * 4)];
        this.filter = new long[table.length / (Long.SIZE / FILTER_BITS_FOR_EACH_SLOT)];
        this.firstOf = new int[rowCount];
        this.passedAtMs = new long[rowCount];
        Arrays.fill(passedAtMs, NEVER);
        for (int row = 0; row < rowCount; row++) {
            hashes[row] = Xxh3.hash(keys.bytes(), keys.startAt(row), keys.lengthAt(row)) & HASH_MASK;
        }
        for (int row = 0; row < rowCount; row++) {
            firstOf[row] = keys.lengthAt(row) == 0 ? NO_KEY : enter(row);
        }
    }

    private int enter(int row) {
        for (int slot = (int) hashes[row] & (table.length - 1);; slot = (slot + 1) & (table.length - 1)) {
            int first = table[slot] - 1;
            if (first < 0) {
                table[slot] = row + 1;
                filter[wordOf(hashes[row])] |= 1L << hashes[row];
                return row;
            }
            if (hashes[first] == hashes[row] && areEqual(keys, first, keys, row)) {
                return first;
            }
        }
    }

    private int wordOf(long hash) {
        return (int) (hash >>> 6) & (filter.length - 1);
    }

    static boolean areEqual(StringColumn one, int oneRow, StringColumn other, int otherRow) {
        return Arrays.equals(one.bytes(), one.startAt(oneRow), one.endAt(oneRow), other.bytes(),
                other.startAt(otherRow), other.endAt(otherRow));
    }

    LongColumn hashes() {
        return new LongColumn(hashes, 0, hashes.length);
    }

    void show(Earlier earlier) {
        LongColumn theirs = earlier.hashes();
        for (int row = 0; row < theirs.rowCount(); row++) {
            long hash = theirs.valueAt(row);
            if ((filter[wordOf(hash)] & 1L << hash) != 0) {
                compare(hash, earlier, row);
            }
        }
    }

    private void compare(long hash, Earlier earlier, int row) {
        for (int slot = (int) hash & (table.length - 1); table[slot] != 0; slot = (slot + 1) & (table.length - 1)) {
            int first = table[slot] - 1;
            if (hashes[first] == hash && areEqual(keys, first, earlier.keys(), row)) {
                pass(first, earlier.timesMs().valueAt(row));
            }
        }
    }

    KeyTableRows.Decided decide() {
        BitSet repeats = new BitSet();
        for (int row = 0; row < firstOf.length; row++) {
            if (firstOf[row] == NO_KEY) {
                continue;
            }
            if (hasPassedNear(firstOf[row], timesMs.valueAt(row))) {
                repeats.set(row);
            } else {
                pass(firstOf[row], timesMs.valueAt(row));
            }
        }
        return new KeyTableRows.Decided(run, keys, hashes(), repeats);
    }

    private void pass(int first, long timeMs) {
        if (passedAtMs[first] == NEVER) {
            passedAtMs[first] = timeMs;
        } else {
            alsoPassedAtMs.computeIfAbsent(first, _ -> new TreeSet<>()).add(timeMs);
        }
    }

    /** Timestamps are not negative, so their differences do not overflow. */
    private boolean hasPassedNear(int first, long timeMs) {
        if (passedAtMs[first] == NEVER) {
            return false;
        }
        if (Math.abs(passedAtMs[first] - timeMs) < windowMs) {
            return true;
        }
        Long next = alsoPassedAtMs.getOrDefault(first, Collections.emptyNavigableSet()).higher(timeMs - windowMs);
        return next != null && next - timeMs < windowMs;
    }
}
