package io.millrace.incremental.round;

import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.List;

/** Gives the rows that a round compares: computed ones, and the stored ones that they replace or that have no successor (steps 2 and 3). */
record Computation(ViewShape shape, BoundedTables tables, StoredRows stored, RowSets sets) {

    /** @param computed see {@link ResultRows} */
    record Compared(PlanNode stored, PlanNode computed) {}

    private ResultRows result() {
        return new ResultRows(shape, sets.planning());
    }

    /** The query's joined and filtered rows, of the whole tables. */
    PlanNode allRows() {
        return shape.over(shape.rows(), tables::asInQuery);
    }

    Compared full() {
        return new Compared(stored.all(), result().ofRows(allRows()));
    }

    /** Returns only what the changes can concern. */
    Compared incremental(AffectedRows affected) {
        affected.lookUp();
        PlanNode before = affected.before(shape.rows());
        PlanNode after = affected.after(shape.rows());
        if (shape.grouping().isEmpty()) {
            Batch computed = sets.collect(result().ofRows(after));
            PlanNode both = RowSets.union(RowSets.of(computed), result().ofRows(before));
            return new Compared(
                    stored.withKeys(stored.key(), sets.distinct(both, StoredRows.slotsAt(stored.key(), both)), sets),
                    RowSets.of(computed));
        }
        if (shape.state().isEmpty()) {
            Batch touched = sets.distinct(RowSets.union(before, after), groupKeys());
            return new Compared(stored.withKeys(shape.key(), touched, sets), result().ofGroups(anew(touched)));
        }
        return updated(RowSets.of(sets.collect(result().groups(before))),
                RowSets.of(sets.collect(result().groups(after))));
    }

    private Compared updated(PlanNode left, PlanNode come) {
        Planning planning = sets.planning();
        Batch touched = sets.distinct(RowSets.union(left, come), result().keysOf(left));
        PlanNode old = RowSets.of(sets.collect(stored.withKeys(shape.key(), touched, sets)));
        PlanNode groups = RowSets.of(sets.collect(GroupUpdate.of(shape, stored.asGroups(old), left, come, planning)));
        List<Bound.Slot> slots = groups.layout().slots();
        Bound isStale = slots.getLast();
        // A query without GROUP BY has its one row also for no rows.
        Bound hasRows = shape.key().isEmpty() ? Planning.flag(true)
                : planning.call("notEquals", result().valuesOf(groups).getFirst(), Planning.flag(false));
        PlanNode known = ProjectNode.picking(
                new FilterNode(groups, planning.and(List.of(hasRows, planning.call("not", isStale)))),
                slots.subList(0, slots.size() - 1));
        return new Compared(old, result().ofGroups(
                RowSets.union(known, anew(sets.distinct(new FilterNode(groups, isStale), result().keysOf(groups))))));
    }

    /** Computes the groups with these keys from all their rows. */
    private PlanNode anew(Batch keys) {
        if (keys.rowCount() == 0) {
            return RowSets.of(RowSets.none(result().groups(shape.rows()).layout()));
        }
        return result().groups(new FilterNode(allRows(), sets.isAmong(groupKeys(), keys)));
    }

    private List<Bound> groupKeys() {
        return shape.grouping().orElseThrow().groups().keys();
    }
}
