package io.millrace.database.table.remote;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where a Distributed table leads. One that stands behind another names the same shards, so each row is read once, not once for each
 * of them. Pure.
 *
 * @param passed      the Buffer and Distributed tables on the way, in order
 * @param name        the destination of the last of them
 * @param distributed the last Distributed table, whose key has placed the rows
 * @param storing     the table that has the rows; empty for a system table, or if there is none
 */
record Destination(List<TableEntry> passed, QualifiedName name, TableEntry distributed, Optional<TableEntry> storing) {
    /** Empty if the way from this table passes no Distributed table, or is a cycle. */
    static Optional<Destination> of(Catalog catalog, QualifiedName table) {
        List<QualifiedName> seen = new ArrayList<>();
        List<TableEntry> passed = new ArrayList<>();
        Optional<TableEntry> entry = catalog.attached(table);
        while (entry.isPresent()) {
            Optional<QualifiedName> destination = TableArguments.destination(entry.get());
            if (destination.isPresent()) {
                passed.add(entry.get());
            }
            Optional<QualifiedName> next = destination.or(entry.get()::target);
            if (next.isEmpty()) {
                break;
            }
            if (seen.contains(next.get())) {
                return Optional.empty();
            }
            seen.add(next.get());
            entry = catalog.attached(next.get());
        }
        Optional<TableEntry> storing = entry;
        return passed.reversed()
                .stream()
                .filter(each -> each.kind() == TableKind.DISTRIBUTED)
                .findFirst()
                .map(last -> new Destination(List.copyOf(passed),
                        TableArguments.destination(passed.getLast()).orElseThrow(), last, storing));
    }

    /** Whether every shard has all rows of the table. */
    static boolean isOnEveryShard(TableEntry table) {
        return ShardPaths.isOneLog(table) || table.kind() == TableKind.KEEPER_MAP || table.kind() == TableKind.REDIS;
    }

    boolean hasBuffer() {
        return passed.stream().anyMatch(each -> each.kind() == TableKind.BUFFER);
    }
}
