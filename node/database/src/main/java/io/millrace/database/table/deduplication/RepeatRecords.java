package io.millrace.database.table.deduplication;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Collects what the key table has recorded about which rows of one run are repeats. Messages may be read again with another key or window
 * and be decided differently, so each record has a <i>generation</i>, and the highest one counts. An even generation says that the row was
 * a repeat, and an odd one says that the row has passed since. Not thread-safe.
 */
final class RepeatRecords {
    private static final long NONE = -1;

    private final MessageRuns.Run run;
    /**
     * The highest recorded generation of each row. The array stays empty until a record is added, since most runs are read for the first
     * time.
     */
    private long[] generations = new long[0];
    private final BitSet repeats = new BitSet();

    RepeatRecords(MessageRuns.Run run) {
        this.run = run;
    }

    /**
     * Adds stored records of repeats. A record applies to a row only if the timestamp matches as well as the offset, because an offset can
     * belong to a different message after Kafka has truncated the topic's log.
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

    /** Returns a copy of the set of rows whose latest record says that they are repeats. */
    BitSet repeats() {
        return (BitSet) repeats.clone();
    }

    /**
     * Returns the generation for a new record of the row: the recorded one if the decision is unchanged, and otherwise the next higher one.
     */
    long generationOf(int row, boolean isRepeat) {
        long last = generations.length == 0 ? NONE : generations[row];
        return isRepeat == repeats.get(row) ? last : last + 1;
    }
}
