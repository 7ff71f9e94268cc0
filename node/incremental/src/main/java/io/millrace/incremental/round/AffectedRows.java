package io.millrace.incremental.round;

import io.millrace.incremental.round.BoundedTables.Rows;
import io.millrace.incremental.shape.Lookup;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.ValuesNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the rows of each source that the changes of a round concern (step 2). The query over them, as they were and as they are, differs just
 * as the whole query does. That holds because each joined row belongs to one row of the root, and every row of the root is among them if it
 * has changed or a row that it refers to has.
 */
final class AffectedRows {

    /** Rows of one source at the old and at the new bounds. */
    record Versions(Batch before, Batch after) {

        boolean isEmpty() {
            return before.rowCount() == 0 && after.rowCount() == 0;
        }

        private Versions plus(Batch unchanged) {
            return new Versions(RowSets.concat(before.layout(), List.of(before, unchanged)),
                    RowSets.concat(after.layout(), List.of(after, unchanged)));
        }
    }

    /** @param rows all rows of the keys whose used columns differ between the bounds */
    private record Changes(Batch keys, Versions rows) {}

    private final ViewShape shape;
    private final BoundedTables tables;
    private final RowSets sets;
    private final Planning planning;
    private final Map<Source, Changes> changes = new HashMap<>();
    private final Map<Source, Versions> found = new HashMap<>();

    private AffectedRows(ViewShape shape, BoundedTables tables, RowSets sets) {
        this.shape = shape;
        this.tables = tables;
        this.sets = sets;
        this.planning = sets.planning();
    }

    /** Reads the root's affected rows. {@link #lookUp} then adds those of the other sources. */
    static AffectedRows ofRoot(ViewShape shape, BoundedTables tables, RowSets sets) {
        AffectedRows rows = new AffectedRows(shape, tables, sets);
        shape.sources()
                .forEach(source -> rows.changes.put(source,
                        tables.hasGrown(source) ? rows.readChanges(source) : rows.noChanges(source)));
        rows.found.put(shape.root(), rows.changesOf(shape.root()).rows().plus(rows.referringRoots()));
        return rows;
    }

    /** Takes these rows of the root for new ones, and looks up what they are joined with at the new bounds. */
    static AffectedRows joining(Batch root, ViewShape shape, BoundedTables tables, RowSets sets) {
        AffectedRows rows = new AffectedRows(shape, tables, sets);
        shape.sources().forEach(source -> rows.changes.put(source, rows.noChanges(source)));
        rows.found.put(shape.root(), new Versions(RowSets.none(root.layout()), root));
        rows.lookUp();
        return rows;
    }

    Versions of(Source source) {
        return Objects.requireNonNull(found.get(source));
    }

    /** Returns a part of the query's plan over the rows as they were. */
    PlanNode before(PlanNode plan) {
        return over(plan, Versions::before);
    }

    /** Returns a part of the query's plan over the rows as they are. */
    PlanNode after(PlanNode plan) {
        return over(plan, Versions::after);
    }

    private PlanNode over(PlanNode plan, Function<Versions, Batch> which) {
        return shape.over(plan,
                source -> ProjectNode.picking(RowSets.of(which.apply(of(source))), source.scan().layout().slots()));
    }

    private Changes changesOf(Source source) {
        return Objects.requireNonNull(changes.get(source));
    }

    private Changes noChanges(Source source) {
        Batch none = RowSets.none(source.layout());
        return new Changes(RowSets.none(planning.distinct(RowSets.of(none), source.key()).layout()),
                new Versions(none, none));
    }

    private Changes readChanges(Source source) {
        Changes none = noChanges(source);
        if (source.equals(shape.root()) && !source.isKeyed()) {
            return new Changes(none.keys(),
                    new Versions(none.rows().before(), sets.collect(tables.versions(source, Rows.ADDED))));
        }
        Batch written = sets.distinct(tables.versions(source, Rows.ADDED), source.key());
        if (written.rowCount() == 0) {
            return none;
        }
        Bound isWritten = sets.isAmong(source.key(), written);
        PlanNode before = RowSets.of(sets.collect(new FilterNode(tables.current(source, Rows.BEFORE), isWritten)));
        PlanNode after = RowSets.of(sets.collect(new FilterNode(tables.current(source, Rows.AFTER), isWritten)));
        List<Bound> compared = Stream
                .concat(source.layout().slots().stream(), planning.signsOfZeros(source.layout().slots()).stream())
                .toList();
        Layout layout = new Layout(compared.stream()
                .map(value -> value instanceof Bound.Slot slot ? slot : planning.slot(value.type(), "sign"))
                .toList());
        PlanNode was = new ProjectNode(before, compared, layout);
        PlanNode is = new ProjectNode(after, compared, layout);
        Batch keys = sets.distinct(RowSets.union(new SetFilterNode(was, is, false), new SetFilterNode(is, was, false)),
                source.key());
        Bound isChanged = sets.isAmong(source.key(), keys);
        return new Changes(keys, new Versions(sets.collect(new FilterNode(before, isChanged)),
                sets.collect(new FilterNode(after, isChanged))));
    }

    /**
     * Returns the root's unchanged rows that refer to a changed row, directly or through other sources. More rows do no harm, so the references
     * are sought in all stored versions.
     */
    private Batch referringRoots() {
        Source root = shape.root();
        Map<Source, Batch> touched = new HashMap<>();
        changes.forEach((source, changed) -> touched.put(source, changed.keys()));
        List<Bound> ofRoot = new ArrayList<>();
        for (Lookup lookup : shape.lookups().reversed()) {
            Batch keys = Objects.requireNonNull(touched.get(lookup.source()));
            if (keys.rowCount() > 0) {
                Lookup.Referrer referrer = referrerOf(lookup, keys);
                Bound refers = refersTo(lookup, referrer.equalities().stream().map(Lookup.KeyEquality::value).toList(),
                        keys);
                Source source = referrer.source();
                if (source.equals(root)) {
                    ofRoot.add(refers);
                } else {
                    touched.merge(source,
                            sets.distinct(new FilterNode(tables.versions(source, Rows.AFTER), refers), source.key()),
                            (known, more) -> RowSets.concat(known.layout(), List.of(known, more)));
                }
            }
        }
        if (ofRoot.isEmpty()) {
            return RowSets.none(root.layout());
        }
        PlanNode referring = new FilterNode(tables.versions(root, Rows.BEFORE),
                ofRoot.size() == 1 ? ofRoot.getFirst() : planning.call("or", ofRoot));
        return root.isKeyed() ? unchanged(root, sets.isAmong(root.key(), sets.distinct(referring, root.key())))
                : sets.collect(referring);
    }

    private Lookup.Referrer referrerOf(Lookup lookup, Batch keys) {
        String changed = "a row of " + lookup.source().name() + " has changed";
        Lookup.Referrer referrer = lookup.referrer()
                .orElseThrow(() -> new FullComputationNeeded(
                        changed + ", and no single table has the values that it is joined by"));
        if (!referrer.withoutMatch().isEmpty()
                && sets.distinct(new FilterNode(ValuesNode.oneRow(), refersTo(lookup, referrer.withoutMatch(), keys)),
                        List.of()).rowCount() > 0) {
            throw new FullComputationNeeded(
                    changed + " that all rows without a match in " + referrer.source().name() + " are joined with");
        }
        return referrer;
    }

    /** @param values one for each equality of the lookup's referrer */
    private Bound refersTo(Lookup lookup, List<Bound> values, Batch keys) {
        return sets.joins(values, RowSets.of(keys), lookup.referrer()
                .orElseThrow()
                .equalities()
                .stream()
                .<Bound> map(equality -> keys.layout().slots().get(lookup.source().key().indexOf(equality.key())))
                .toList());
    }

    /** Reads, for each join in turn, the rows that its left side asks for before or after the changes. */
    void lookUp() {
        for (Lookup lookup : shape.lookups()) {
            PlanNode left = lookup.join().left();
            Bound isWanted = sets.joins(lookup.equalities().stream().map(Lookup.KeyEquality::key).toList(),
                    RowSets.union(before(left), after(left)),
                    lookup.equalities().stream().map(Lookup.KeyEquality::value).toList());
            found.put(lookup.source(), changesOf(lookup.source()).rows().plus(unchanged(lookup.source(), isWanted)));
        }
    }

    /** Reads the rows that are the same at both bounds, of the keys that fulfil a condition. */
    private Batch unchanged(Source source, Bound ofKey) {
        if (ofKey.equals(Planning.flag(false))) {
            return RowSets.none(source.layout());
        }
        Batch all = sets.collect(new FilterNode(tables.current(source, Rows.AFTER), ofKey));
        Batch changed = changesOf(source).keys();
        return changed.rowCount() == 0 ? all
                : sets.collect(
                        new FilterNode(RowSets.of(all), planning.call("not", sets.isAmong(source.key(), changed))));
    }
}
