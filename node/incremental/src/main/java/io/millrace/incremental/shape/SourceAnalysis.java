package io.millrace.incremental.shape;

import io.millrace.catalog.definition.MergeVariant;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.database.table.mergetree.MergeTreeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Checks that rounds can follow a table which a query scans, and finds its key. */
record SourceAnalysis(Planning planning) {

    Source of(ScanNode scan, int position) {
        TableSource storing = scan.table() instanceof ForwardedSource forwarded ? forwarded.storing() : scan.table();
        String name = scan.table().definition().fullName();
        if (!(storing instanceof MergeTreeTable table) || !isFollowed(table)) {
            throw Refusal.of("it reads " + name
                    + ", which is no mirror, ReplacingMergeTree, plain MergeTree or incremental view");
        }
        if (table.supportsFinal() && !scan.request().isFinal()) {
            throw Refusal.of("it reads " + name + " with final = 0, so its result would change with each merge");
        }
        Map<String, Bound.Slot> slots = new LinkedHashMap<>();
        for (Bound.Slot slot : scan.layout().slots()) {
            String column = scan.columnOf(slot);
            if (table.definition()
                    .column(column)
                    .filter(stored -> stored.isStored() && stored.type().equals(slot.type()))
                    .isEmpty()) {
                throw Refusal.of("it reads " + column + " of " + name + ", which " + table.definition().fullName()
                        + " does not store as " + slot.type().text());
            }
            slots.put(column, slot);
        }
        List<Bound> key = planning.analyzer()
                .within(planning.context().forStoredKeys(), () -> table.sortingKey()
                        .stream()
                        .map(element -> planning.bind(element, table.definition(),
                                column -> slots.computeIfAbsent(column.name(),
                                        _ -> planning.slot(column.declaredType(), column.name()))))
                        .toList());
        if (table.supportsFinal()) {
            key.forEach(element -> ShapeAnalysis.requireExactKey(element.type(), "the sorting key of " + name));
        }
        ScanRequest request = new ScanRequest(List.copyOf(slots.keySet()), Optional.empty(), OptionalLong.empty(),
                table.supportsFinal(), Optional.empty());
        return new Source(position, name, table, scan,
                new ScanNode(table, request, new Layout(List.copyOf(slots.values()))), key,
                table.supportsFinal());
    }

    private static boolean isFollowed(MergeTreeTable table) {
        return table.meaning().variant().kind() == MergeVariant.PLAIN
                || table.meaning().variant().kind() == MergeVariant.REPLACING;
    }
}
