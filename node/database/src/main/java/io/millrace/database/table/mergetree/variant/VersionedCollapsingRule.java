package io.millrace.database.table.mergetree.variant;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.type.Columns;
import java.util.List;

/** A row cancels the latest row of its key that has another sign. The version is part of the key. */
final class VersionedCollapsingRule extends KeyRule {
    /** Rows of one key that wait to be cancelled. Older ones are passed on, and a later merge may cancel them. */
    static final int MAX_WAITING_ROWS = 8192;

    private final String sign;

    VersionedCollapsingRule(String sign) {
        this.sign = sign;
    }

    @Override
    public List<String> columnsFor(List<String> wanted) {
        return List.of(sign);
    }

    @Override
    Reducer newReducer() {
        return (rows, runs, isOpen) -> {
            ByteColumn signs = (ByteColumn) Columns.full(rows.block().column(sign));
            int[] kept = new int[rows.rowCount()];
            int count = 0;
            int waiting = 0;
            for (int run = 0; run < runs.count(); run++) {
                waiting = 0;
                for (int row = runs.start(run); row < runs.endExclusive(run); row++) {
                    if (waiting > 0 && signs.valueAt(kept[count - 1]) != signs.valueAt(row)) {
                        count--;
                        waiting--;
                    } else {
                        kept[count++] = row;
                        waiting = Math.min(waiting + 1, MAX_WAITING_ROWS);
                    }
                }
            }
            return new Reduced(pick(rows, kept, count), isOpen ? waiting : 0);
        };
    }
}
