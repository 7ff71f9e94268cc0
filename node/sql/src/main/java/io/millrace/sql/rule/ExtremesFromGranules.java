package io.millrace.sql.rule;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.table.Granules;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * {@code min}, {@code max} and {@code count} of a whole table aggregate one row for each granule, with what the parts know of it. Only for
 * columns of integers and times: the ranges of other columns are not exact, or say nothing of NULL and NaN.
 */
final class ExtremesFromGranules implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        WholeTable whole = WholeTable.of(node);
        if (whole == null || whole.calls().stream().noneMatch(ExtremesFromGranules::isExtreme)
                || !whole.calls().stream().allMatch(call -> isExtreme(call) || WholeTable.countsRows(call))) {
            return node;
        }
        Optional<Granules> opened = whole.scan().table().granules(whole.scan().request(), rewrite.context());
        if (opened.isEmpty()) {
            return node;
        }
        try (Granules granules = opened.get()) {
            List<Bound.Slot> slots = new ArrayList<>();
            List<Column> columns = new ArrayList<>();
            List<AggregateCall> calls = new ArrayList<>();
            for (AggregateCall call : whole.calls()) {
                Optional<Column> known = known(call, whole.scan(), granules);
                if (known.isEmpty()) {
                    return node;
                }
                boolean isExtreme = isExtreme(call);
                slots.add(isExtreme
                        ? rewrite.expressions()
                                .newSlot(call.arguments().getFirst().type(),
                                        ((Bound.Slot) call.arguments().getFirst()).name())
                        : rewrite.expressions().newSlot(NumberType.UINT64, "rows"));
                columns.add(known.get());
                AggregateFunction function = isExtreme ? call.function()
                        : AggregateRegistry.builtIn().bind("sum", List.of(), List.of(NumberType.UINT64));
                calls.add(new AggregateCall(function, List.of(slots.getLast()), call.slot()));
            }
            Layout layout = new Layout(slots);
            return new AggregateNode(new ValuesNode(layout, List.of(new Batch(layout, columns, granules.count()))),
                    List.of(), calls, node.layout(), true);
        }
    }

    private static boolean isExtreme(AggregateCall call) {
        return call.slot().name().matches("min|max") && call.arguments().getFirst() instanceof Bound.Slot column
                && TypeTraits.isLongBacked(column.type());
    }

    private static Optional<Column> known(AggregateCall call, ScanNode scan, Granules granules) {
        if (isExtreme(call) && call.arguments().getFirst() instanceof Bound.Slot column) {
            return granules.bounds(scan.layout().positionOf(column.id()), call.slot().name().equals("max"));
        }
        long[] rows = IntStream.range(0, granules.count()).mapToLong(granules::rowCount).toArray();
        return Optional.of(ColumnShapes.ofLongs(NumberType.UINT64, rows, rows.length));
    }
}
