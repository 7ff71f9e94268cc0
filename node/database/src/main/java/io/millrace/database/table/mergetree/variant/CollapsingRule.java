package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.type.Columns;
import java.util.List;
import java.util.Optional;

/**
 * A row with sign -1 cancels one with sign 1. With more states than cancels, the last state stays; with more cancels, the first cancel.
 * With equal numbers both stay if the last row is a state, and otherwise none. Rows with any other sign all stay.
 */
final class CollapsingRule extends KeyRule {
    private final String sign;

    CollapsingRule(String sign) {
        this.sign = sign;
    }

    @Override
    public List<String> columnsFor(List<String> wanted) {
        return List.of(sign);
    }

    @Override
    public Optional<RowFlag> flag() {
        return Optional.of(new RowFlag(sign, 1, -1));
    }

    @Override
    Reducer newReducer() {
        return new Collapser();
    }

    private final class Collapser implements Reducer {
        /** The sum of the signs of the open run, without the rows that are carried into the next block. */
        private long balance;

        @Override
        public Reduced reduce(KeyedBlock rows, KeyRuns runs, boolean isOpen) {
            ByteColumn signs = (ByteColumn) Columns.full(rows.block().column(sign));
            int[] kept = new int[rows.rowCount()];
            int count = 0;
            for (int run = 0; run < runs.count(); run++) {
                int firstCancel = -1;
                int lastState = -1;
                boolean endsWithState = false;
                for (int row = runs.start(run); row < runs.endExclusive(run); row++) {
                    if (signs.valueAt(row) == 1) {
                        balance++;
                        lastState = row;
                        endsWithState = true;
                    } else if (signs.valueAt(row) == -1) {
                        balance--;
                        firstCancel = firstCancel < 0 ? row : firstCancel;
                        endsWithState = false;
                    } else {
                        kept[count++] = row;
                    }
                }
                if (isOpen && run == runs.count() - 1) {
                    int doneCount = count;
                    for (int row : endsWithState ? new int[] {firstCancel, lastState}
                            : new int[] {lastState, firstCancel}) {
                        if (row >= 0) {
                            kept[count++] = row;
                            balance -= signs.valueAt(row);
                        }
                    }
                    return new Reduced(pick(rows, kept, count), count - doneCount);
                }
                boolean keepsBoth = balance == 0 && endsWithState;
                if (balance < 0 || keepsBoth) {
                    kept[count++] = firstCancel;
                }
                if (balance > 0 || keepsBoth) {
                    kept[count++] = lastState;
                }
                balance = 0;
            }
            return new Reduced(pick(rows, kept, count), 0);
        }
    }
}
