package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.SortedRows;
import io.millrace.values.allowance.Allowance;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Feeds blocks to a rule, and carries what is left of an open run into the next block. Owned by one thread. */
final class ReducedRows implements SortedRows {
    private final SortedRows source;
    private final KeyRule.Reducer reducer;
    private boolean isStarted;
    private @Nullable KeyedBlock ahead;

    ReducedRows(SortedRows source, KeyRule.Reducer reducer) {
        this.source = source;
        this.reducer = reducer;
    }

    @Override
    public @Nullable KeyedBlock next() {
        if (!isStarted) {
            isStarted = true;
            ahead = read();
        }
        while (ahead != null) {
            KeyedBlock rows = ahead;
            KeyedBlock done = Allowance.leaving(result -> result.block().sizeBytes(), () -> reduce(rows));
            if (done.rowCount() > 0) {
                return done;
            }
        }
        return null;
    }

    private KeyedBlock reduce(KeyedBlock rows) {
        KeyedBlock following = read();
        KeyRule.Reduced reduced = reducer.reduce(rows, new KeyRuns(rows.key(), rows.rowCount()),
                following != null && rows.keyComparator(following).compare(rows.rowCount() - 1, 0) == 0);
        KeyedBlock result = reduced.rows();
        if (following == null || reduced.openRowCount() == 0) {
            ahead = following;
            return result;
        }
        int doneCount = result.rowCount() - reduced.openRowCount();
        ahead = KeyedBlock.concat(List.of(result.slice(doneCount, result.rowCount()), following));
        return result.slice(0, doneCount);
    }

    private @Nullable KeyedBlock read() {
        KeyedBlock rows = source.next();
        while (rows != null && rows.rowCount() == 0) {
            rows = source.next();
        }
        return rows;
    }

}
