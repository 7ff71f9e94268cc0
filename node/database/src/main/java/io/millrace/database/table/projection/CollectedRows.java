package io.millrace.database.table.projection;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;

/** A piece of a re-sorted projection. Owned by one thread. */
final class CollectedRows implements ProjectionRecipe.Piece {

    /** What sorting takes for a row. */
    private static final int ORDER_BYTES = 24;

    private final ProjectionQuery query;
    private final List<Bound> values;
    private final List<List<Column>> granules = new ArrayList<>();
    private int rowCount;
    private long sizeBytes;

    CollectedRows(ProjectionQuery query) {
        this.query = query;
        this.values = query.values();
    }

    @Override
    public void add(Block granule) {
        Evaluator rows = query.passed(granule);
        if (rows.rowCount() > 0) {
            granules.add(values.stream().map(value -> Columns.full(rows.evaluate(value))).toList());
            rowCount += rows.rowCount();
            sizeBytes += granules.getLast().stream().mapToLong(Column::sizeBytes).sum()
                    + (long) ORDER_BYTES * rows.rowCount();
        }
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public Column copyColumn(int position) {
        return Columns.concat(values.get(position).type(),
                granules.stream().map(columns -> columns.get(position)).toList());
    }
}
