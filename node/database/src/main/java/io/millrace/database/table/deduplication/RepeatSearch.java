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

/**
 * Decides which rows of one topic partition in a block are duplicates, because a kept row had the same key within the time window (step 3
 * in {@code package-info}). The caller first passes the keys of earlier rows to {@code show}, and then calls {@code decide} once. Not
 * thread-safe.
 */
final class RepeatSearch {
    /** Keeps 48 bits of a key's hash. They can be stored in six bytes, and still suffice for an index of billions of keys. */
    private static final long HASH_MASK = (1L << 48) - 1;
    private static final long NEVER = Long.MIN_VALUE;
    private static final int NO_KEY = -1;
    /**
     * The size of the bit filter that is tested before the hash table is searched, in bits for each slot of that table. With this many
     * bits, a hash that is not in the table seldom passes the filter.
     */
    private static final int FILTER_BITS_FOR_EACH_SLOT = 8;
    private static final int LEAST_SLOTS = 1024;

    private final MessageRuns.Run run;
    private final StringColumn keys;
    private final LongColumn timesMs;
    private final long windowMs;
    private final long[] hashes;
    /**
     * A hash table of the distinct keys of the rows that are being deduplicated, with open addressing. A slot holds the first row with the
     * key, plus one; 0 marks a free slot.
     */
    private final int[] table;
    /**
     * A bit filter in which the hash of each new row's key sets one bit. Millions of earlier hashes may be tested, and the filter rejects
     * most of them without a mispredicted branch.
     */
    private final long[] filter;
    /** For each row that is being deduplicated, the first of those rows that has the same key; {@code NO_KEY} for a row without a key. */
    private final int[] firstOf;
    /**
     * For each distinct key, indexed by its first row: the timestamp of a row with that key that deduplication has kept, or {@code NEVER}
     * if none is known.
     */
    private final long[] passedAtMs;
    /**
     * For the few keys of which deduplication has kept more than one row, the timestamps of the further kept rows. The map's key is the
     * first new row with that key.
     */
    private final Map<Integer, NavigableSet<Long>> alsoPassedAtMs = new HashMap<>();

    /**
     * Earlier rows that deduplication has kept, against which new rows are compared. Their keys and timestamps are requested only if a hash
     * matches, so an implementation can read those columns lazily.
     */
    interface Earlier {
        LongColumn hashes();

        LongColumn timesMs();

        StringColumn keys();
    }

    /**
     * Prepares the search for duplicates among a block's rows of one topic partition, by hashing their keys.
     *
     * @param keysOfBlock the key of each row of the whole block; an empty string for a row without a key
     */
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

    /**
     * Returns whether a row with the key of row {@code first} was kept, and has a timestamp that is less than the deduplication window away
     * from {@code timeMs}. If so, a row with that key at {@code timeMs} is a duplicate. Timestamps are not negative, so their differences
     * do not overflow.
     */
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
