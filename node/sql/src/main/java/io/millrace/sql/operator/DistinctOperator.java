package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.group.DistinctRows;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.type.LowCardinalityType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives the first row of each key. */
final class DistinctOperator implements Operator {
    private final RowRanges ranges;
    private final DistinctRows rows;

    private DistinctOperator(LimitByNode node, Run run) {
        // Another operator is pulled a batch at a time: it may never give the next one, and a LIMIT above may not need that.
        this.ranges = RowRanges.open(node.input(), new RowRanges.Sizing(AggregateInput.rangeRows(run), 1, true), run);
        this.rows = new DistinctRows(node.keys(), ranges::next, run.context());
    }

    /** Empty for other limits than one row, and under a limit on the size of DISTINCT, which must hold at an exact batch. */
    static Optional<Operator> open(LimitByNode node, Run run) {
        return node.limit() == 1 && node.offset() == 0 && !node.keys().isEmpty()
                && !SizeLimit.of(SizeLimit.Kind.DISTINCT, run.context()).isSet()
                        ? Optional.of(new DistinctOperator(node, run))
                        : Optional.empty();
    }

    @Override
    public @Nullable Batch next() {
        Batch batch = rows.next();
        if (batch == null) {
            return null;
        }
        // Strings were compared as codes. Only those that remain are spelled out.
        List<Column> columns = new ArrayList<>(batch.columns());
        for (int c = 0; c < columns.size(); c++) {
            if (columns.get(c) instanceof DictionaryColumn codes
                    && !(batch.layout().slots().get(c).type() instanceof LowCardinalityType)) {
                columns.set(c, codes.copyFlat());
            }
        }
        return new Batch(batch.layout(), columns, batch.rowCount());
    }

    @Override
    public void close() {
        rows.close();
        ranges.close();
    }
}
