package io.millrace.incremental.round;

import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.incremental.shape.ViewTableColumns;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the plans that read the {@link ResultTable}. They give every stored version of a row, in the types that the query has now.
 *
 * @param table at the round's bound
 */
record StoredRows(TableSource table, ViewTableColumns result, Planning planning) {
    ViewShape shape() {
        return result.shape();
    }

    List<Integer> key() {
        return result.key();
    }

    PlanNode all() {
        Schema columns = ResultTable.columnsOf(shape());
        List<Bound.Slot> slots = result.storedNames()
                .stream()
                .map(name -> planning.slot(table.definition().column(name).orElseThrow().declaredType(), name))
                .toList();
        PlanNode scan = new ScanNode(table, ScanRequest.of(result.storedNames()), new Layout(slots));
        return planning.computing(scan,
                IntStream.range(0, slots.size())
                        .mapToObj(i -> planning.cast(slots.get(i), columns.field(i).type()))
                        .toList());
    }

    /** @param keys combinations of the columns at these positions */
    PlanNode withKeys(List<Integer> positions, Batch keys, RowSets sets) {
        PlanNode all = all();
        return new FilterNode(all, sets.isAmong(slotsAt(positions, all), keys));
    }

    /** Returns the highest version of each of the given stored rows, as a plan of groups. */
    PlanNode asGroups(PlanNode stored) {
        List<Bound.Slot> slots = stored.layout().slots();
        PlanNode newestFirst = new SortNode(stored, List.of(new OrderColumn(slots.getLast(), true, false)),
                Long.MAX_VALUE);
        PlanNode latest = key().isEmpty() ? new LimitNode(newestFirst, 1, 0)
                : new LimitByNode(newestFirst, slotsAt(key(), stored), 1, 0);
        return planning.computing(latest, Stream.concat(slotsAt(shape().key(), stored).stream(),
                IntStream.range(0, shape().state().orElseThrow().elements().size()).mapToObj(i -> element(stored, i)))
                .toList());
    }

    /** Returns whether a stored row stands for anything: it is in the result, or it is a group that HAVING refuses. */
    Bound isPresent(PlanNode stored) {
        Bound isLive = isLive(stored);
        return shape().state().isEmpty() ? isLive
                : planning.holds(planning.call("or", isLive,
                        planning.call("notEquals", element(stored, 0), Planning.flag(false))));
    }

    private Bound element(PlanNode stored, int position) {
        return planning.call("tupleElement", stored.layout().slots().get(shape().columns().size()),
                Bound.Constant.of(NumberType.UINT32, position + 1L));
    }

    /** Returns whether a stored row fulfils the condition after IMMUTABLE WHERE. Of a group that HAVING refuses, only the key counts. */
    Bound fulfils(Expression condition, PlanNode stored) {
        Bound holds = planning.holds(ResultTable.bind(condition, shape(), stored.layout().slots(), planning));
        return slotsAt(key(), stored).containsAll(Parts.slotsOf(List.of(holds))) ? holds
                : planning.holds(planning.and(List.of(isLive(stored), holds)));
    }

    private Bound isLive(PlanNode stored) {
        return planning.call("not", stored.layout().slots().get(stored.layout().size() - 2));
    }

    static List<Bound.Slot> slotsAt(List<Integer> positions, PlanNode rows) {
        return positions.stream().map(rows.layout().slots()::get).toList();
    }

    long highestVersion(RowSets sets) {
        PlanNode all = all();
        AggregateCall highest = planning.aggregate("max", all.layout().slots().getLast());
        return LongInput.of(sets
                .collect(new AggregateNode(all, List.of(), List.of(highest), new Layout(List.of(highest.slot())), true))
                .columns()
                .getFirst(), NumberType.UINT64).at(0);
    }
}
