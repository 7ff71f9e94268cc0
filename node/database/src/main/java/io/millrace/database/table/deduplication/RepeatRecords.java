package io.millrace.database.table.deduplication;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Collects the stored records of which rows were dropped as duplicates, for a block's rows of one topic partition. Messages may be read
 * again with another key or window and be decided differently, so each record has a <i>generation</i>, and the highest one counts. An even
 * generation says that the row was dropped, and an odd one says that a later read has kept it. Not thread-safe.
 */
final class RepeatRecords {
    private static final long NONE = -1;

    private final MessageRuns.Run run;
    /**
     * For each row of the message, the generation of the newest decision about it that the key table has stored. The generation rises
     * each time that a new read of the message reverses the decision to drop the row (even) or keep it (odd). The array stays empty until
     * such a decision is added, since most messages are read for the first time.
     */
    private long[] generations = new long[0];
    private final BitSet repeats = new BitSet();

    RepeatRecords(MessageRuns.Run run) {
        this.run = run;
    }

    /**
     * Adds stored records that say which rows were dropped as duplicates. A record applies to a row only if the timestamp matches as well
     * as the offset, because an offset can belong to a different message after Kafka has truncated the topic's log.
     */
    void add(SpanRows stored) {
        if (generations.length == 0) {
            generations = new long[run.rowCount()];
            Arrays.fill(generations, NONE);
        }
        for (int i = 0; i < stored.offsets().rowCount(); i++) {
            long offset = stored.offsets().valueAt(i);
            int row = MessageRuns.firstAtOrAbove(run.offsets(), offset) + stored.rowsInMessage().valueAt(i);
            if (row < run.rowCount() && run.offsets().valueAt(row) == offset
                    && run.timesMs().valueAt(row) == stored.timesMs().valueAt(i)) {
                generations[row] = Math.max(generations[row], stored.hashes().valueAt(i));
                repeats.set(row, generations[row] % 2 == 0);
            }
        }
    }

    /** Returns a copy of the set of rows whose latest record says that they were dropped as duplicates. */
    BitSet repeats() {
        return (BitSet) repeats.clone();
    }

    /**
     * Returns the generation to store in a new record of whether the row is dropped as a duplicate. Among the records of a row, the one
     * with the highest generation counts. So the result is the stored generation if the decision is unchanged, and otherwise the next
     * higher one.
     */
    long generationOf(int row, boolean isRepeat) {
        long last = generations.length == 0 ? NONE : generations[row];
        return isRepeat == repeats.get(row) ? last : last + 1;
    }
}
