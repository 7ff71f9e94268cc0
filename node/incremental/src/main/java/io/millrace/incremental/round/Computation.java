package io.millrace.incremental.round;

import io.millrace.incremental.shape.Origins;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.rule.Effects;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Gives the rows that a round compares: computed ones, and the stored ones that they replace or that have no successor (steps 2 and 3). */
record Computation(ViewShape shape, BoundedTables tables, StoredRows stored, RowSets sets) {

    private static final int MOST_ROOTS = 200_000;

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
        PlanNode rows = rootsOf(keys).map(roots -> AffectedRows.joining(roots, shape, tables, sets).after(shape.rows()))
                .orElseGet(this::allRows);
        return result().groups(new FilterNode(rows, sets.isAmong(groupKeys(), keys)));
    }

    /**
     * Returns the root's rows that can belong to these groups, by the keys of GROUP BY that come from the root alone. A scan with FINAL can skip only
     * by the table's key, and a join reads all of its other table, so this reads far less. It is empty without such keys, or if the rows are many.
     */
    private Optional<Batch> rootsOf(Batch keys) {
        Source root = shape.root();
        List<Bound> origins = groupKeys().stream().map(key -> Origins.of(key, shape.rows())).toList();
        List<Integer> positions = IntStream.range(0, origins.size())
                .filter(i -> Effects.isHarmless(origins.get(i))
                        && origins.get(i).type().equals(groupKeys().get(i).type())
                        && root.layout().slots().containsAll(Parts.slotsOf(List.of(origins.get(i)))))
                .boxed()
                .toList();
        if (positions.isEmpty() || (!root.isKeyed() && shape.lookups().isEmpty())) {
            return Optional.empty();
        }
        Bound belongs = sets.isAmong(positions.stream().map(origins::get).toList(),
                sets.distinct(RowSets.of(keys), StoredRows.slotsAt(positions, RowSets.of(keys))));
        PlanNode versions = new FilterNode(tables.versions(root, BoundedTables.Rows.AFTER), belongs);
        Batch found = sets.collect(new LimitNode(
                root.isKeyed() ? sets.planning().computing(versions, root.key()) : versions, MOST_ROOTS + 1L, 0));
        if (found.rowCount() > MOST_ROOTS) {
            return Optional.empty();
        }
        return Optional.of(!root.isKeyed() ? found
                : sets.collect(new FilterNode(tables.current(root, BoundedTables.Rows.AFTER),
                        sets.isAmong(root.key(), found))));
    }

    private List<Bound> groupKeys() {
        return shape.grouping().orElseThrow().groups().keys();
    }
}
