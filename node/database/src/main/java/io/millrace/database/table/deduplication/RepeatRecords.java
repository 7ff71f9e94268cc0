package io.millrace.database.table.deduplication;

import java.util.Arrays;
import java.util.BitSet;

/**
 * What the key table says of the rows of one run. Messages may be read again with another key or window, so each record has a
 * <i>generation</i>, and the highest counts. An even one says that the row was a repeat, and an odd one that it has passed since. Owned by one
 * thread.
 */
final class RepeatRecords {
    private static final long NONE = -1;

    private final MessageRuns.Run run;
    /** By row. Empty until there is a record, and most runs are read for the first time. */
    private long[] generations = new long[0];
    private final BitSet repeats = new BitSet();

    RepeatRecords(MessageRuns.Run run) {
        this.run = run;
    }

    /** After a truncation of the topic's log an offset has another message, which its timestamp tells. */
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

    /** A copy. */
    BitSet repeats() {
        return (BitSet) repeats.clone();
    }

    /** That of a new record for the row. */
    long generationOf(int row, boolean isRepeat) {
        long last = generations.length == 0 ? NONE : generations[row];
        return isRepeat == repeats.get(row) ? last : last + 1;
    }
}
