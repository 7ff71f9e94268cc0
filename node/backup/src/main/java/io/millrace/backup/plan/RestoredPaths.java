package io.millrace.backup.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives staged tables places in ZooKeeper that no other table has. A table that is replaced still has its place while the new one is
 * filled. Used once, by one thread.
 */
final class RestoredPaths {
    private final RestoreRequest request;
    private final Macros macros;
    private final List<PlanLine> lines;
    /** With a slash at the end. */
    private final NavigableMap<String, TableEntry> logs = new TreeMap<>();
    private final NavigableMap<String, TableEntry> droppedLogs = new TreeMap<>();
    /** A KeeperMap has new znodes in any case; its path only says which tables share their rows. */
    private final Map<String, TableEntry> maps = new HashMap<>();
    /** By the id in the backup, the first restored table of each map. */
    private final Map<UUID, TableEntry> restoredMaps = new HashMap<>();
    private final List<TableEntry> freed = new ArrayList<>();

    /** @param replaced the tables that go */
    RestoredPaths(RestoreRequest request, Catalog present, Set<UUID> replaced, Macros macros, List<PlanLine> lines) {
        this.request = request;
        this.macros = macros;
        this.lines = lines;
        Stream.of(present.tables(), present.stagedTables(), present.shadows()).flatMap(each -> each).forEach(table -> {
            log(table).ifPresent(path -> logs.put(path, table));
            if (table.kind() == TableKind.KEEPER_MAP && !replaced.contains(table.uuid())) {
                maps.put(KeeperMapDefinition.of(table).path(), table);
            }
        });
        present.dropped().forEach(each -> log(each.table()).ifPresent(path -> droppedLogs.put(path, each.table())));
    }

    /** Dropped tables whose places are needed. They must be deleted for good first, as by CREATE TABLE. */
    List<TableEntry> freed() {
        return freed;
    }

    /** @param isScratch the table is never visible, so a change of its path is not reported */
    TableEntry place(TableEntry saved, TableEntry table, boolean isScratch) {
        if (table.kind() == TableKind.KEEPER_MAP) {
            return placeMap(KeeperMapDefinition.of(saved).mapId(), table, isScratch);
        }
        Optional<String> path = log(table);
        if (path.isEmpty()) {
            return table;
        }
        Optional<TableEntry> owner = overlapping(logs, path.get()).findFirst();
        if (isScratch || owner.isPresent()) {
            return moved(table, table.uuid(), owner.filter(_ -> !isScratch));
        }
        logs.put(path.get(), table);
        overlapping(droppedLogs, path.get()).forEach(dropped -> {
            freed.add(dropped);
            lines.add(PlanLine.notice("path", table.name(), "The dropped table " + dropped.name()
                    + " has the ZooKeeper path of " + table.name() + ", so UNDROP can no longer bring it back"));
        });
        return table;
    }

    private TableEntry placeMap(UUID savedMap, TableEntry table, boolean isScratch) {
        TableEntry first = restoredMaps.putIfAbsent(savedMap, table);
        TableEntry linked = RestoredDefinitions.withMap(table, Optional.ofNullable(first).map(TableEntry::uuid));
        TableEntry owner = maps.get(KeeperMapDefinition.of(table).path());
        return owner == null ? linked
                : moved(linked, request.uuidFor(savedMap), Optional.of(owner).filter(_ -> !isScratch));
    }

    private TableEntry moved(TableEntry table, UUID mark, Optional<TableEntry> owner) {
        TableEntry moved = RestoredDefinitions.withOtherPath(table, mark);
        owner.ifPresent(other -> lines.add(PlanLine.notice("path", table.name(),
                "The ZooKeeper path " + RestoredDefinitions.path(table).orElseThrow() + " belongs to the present table "
                        + other.name() + ", so the restored table " + table.name() + " gets the path "
                        + RestoredDefinitions.path(moved).orElseThrow())));
        return moved;
    }

    /** Empty unless the table names its path. */
    private Optional<String> log(TableEntry table) {
        return RestoredDefinitions.path(table)
                .flatMap(_ -> MergeTreeDefinition.path(table, macros))
                .map(path -> path.path() + "/");
    }

    /** Those at, below or above a path. */
    private static Stream<TableEntry> overlapping(NavigableMap<String, TableEntry> tables, String path) {
        Stream<String> above = IntStream.range(1, path.length() - 1)
                .filter(i -> path.charAt(i) == '/')
                .mapToObj(i -> path.substring(0, i + 1));
        return Stream.concat(tables.subMap(path, path + Character.MAX_VALUE).values().stream(),
                above.flatMap(each -> Stream.ofNullable(tables.get(each))));
    }
}
