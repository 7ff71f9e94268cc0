package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One input of a join. Keys that are not among its columns are computed once, as further columns. Immutable. */
public final class JoinSide {
    /** No slot of a query has a negative id. */
    private static final int FIRST_OWN_SLOT = -100;

    private final PlanNode plan;
    private final int shownCount;
    private final List<Integer> keyPositions;
    private final int asofPosition;

    JoinSide(PlanNode input, List<Bound> keys, @Nullable Bound asofValue) {
        List<Bound> expressions = new ArrayList<>(input.layout().slots());
        shownCount = expressions.size();
        keyPositions = keys.stream().map(key -> positionIn(expressions, key)).toList();
        asofPosition = asofValue == null ? -1 : positionIn(expressions, asofValue);
        List<Bound.Slot> slots = new ArrayList<>(input.layout().slots());
        for (Bound computed : expressions.subList(shownCount, expressions.size())) {
            slots.add(new Bound.Slot(FIRST_OWN_SLOT - slots.size(), computed.type(), computed.declaredType(), "key"));
        }
        plan = slots.size() == shownCount ? input : new ProjectNode(input, expressions, new Layout(slots));
    }

    private static int positionIn(List<Bound> expressions, Bound wanted) {
        if (!expressions.contains(wanted)) {
            expressions.add(wanted);
        }
        return expressions.indexOf(wanted);
    }

    /** It gives the batches that this package takes. */
    public PlanNode plan() {
        return plan;
    }

    Layout layout() {
        return plan.layout();
    }

    /** The first so many columns are the input's. */
    int shownCount() {
        return shownCount;
    }

    DataType type(int position) {
        return layout().slots().get(position).type();
    }

    List<Integer> keyPositions() {
        return keyPositions;
    }

    /** -1 unless the join is ASOF. */
    int asofPosition() {
        return asofPosition;
    }

    List<DataType> keyTypes() {
        return keyPositions.stream().map(this::type).toList();
    }

    Column[] keys(Batch batch) {
        return keyPositions.stream().map(batch.columns()::get).toArray(Column[]::new);
    }

    Column asofValues(Batch batch) {
        return Columns.full(batch.columns().get(asofPosition));
    }

    /** One row of the types' defaults. */
    Batch defaults() {
        return new Batch(layout(),
                layout().slots().stream().map(slot -> Columns.defaults(slot.type(), 1).single()).toList(), 1);
    }

    /** Empties the list. The pieces of each column become garbage before the next is copied, so that never all rows are there twice. */
    Batch concat(List<Batch> batches) {
        int rowCount = Allowance.arrayLength(batches.stream().mapToLong(Batch::rowCount).sum(), 0);
        List<List<Column>> pieces = new ArrayList<>(IntStream.range(0, layout().size())
                .mapToObj(c -> batches.stream().map(batch -> batch.columns().get(c)).toList())
                .toList());
        batches.clear();
        List<Column> columns = new ArrayList<>();
        while (!pieces.isEmpty()) {
            columns.add(Allowance.leaving(_ -> 0, () -> Columns.concat(type(columns.size()), pieces.removeFirst())));
        }
        return new Batch(layout(), columns, rowCount);
    }

    /** With constants spelled out, as {@link #concat} does. */
    static long sizeBytes(List<Column> columns) {
        long bytes = 0;
        for (Column column : columns) {
            bytes += column.sizeBytes() * (column instanceof ConstColumn ? column.rowCount() : 1);
        }
        return bytes;
    }
}
