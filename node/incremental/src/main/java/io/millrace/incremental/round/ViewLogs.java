package io.millrace.incremental.round;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.remote.LogRanges;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The logs that one round reads: those of the sources in all shards, and that of the result. Pure.
 *
 * @param view its UUID
 * @param shards the names of the shards that have them
 */
record ViewLogs(String view, List<String> shards, Map<UUID, Table> tables) {

    /**
     * @param name as the reason for a full computation names it
     * @param columnsToBeStored see {@link LogRanges#storedColumns}
     */
    record Table(String name, boolean isResult, List<TablePath> logs, List<Integer> columnsToBeStored) {}

    static ViewLogs of(TableEntry view, TableEntry result, ViewShape shape, Catalog catalog, StorageServices storage) {
        Topology topology = storage.topologies().current();
        Function<TableEntry, List<TablePath>> logs = table -> pathsOf(table, topology, storage);
        Map<UUID, Table> tables = new LinkedHashMap<>();
        for (Source source : shape.sources()) {
            TableEntry entry = catalog.byUuid(source.uuid())
                    .orElseThrow(() -> new RetriableException("table " + source.name() + " is being changed"));
            List<Integer> unfixed = entry.columns()
                    .stream()
                    .filter(column -> shape.sources()
                            .stream()
                            .anyMatch(any -> any.uuid().equals(source.uuid())
                                    && any.read().request().columns().contains(column.name())))
                    .filter(column -> hasUnfixedDefault(column, entry))
                    .map(CatalogColumn::id)
                    .toList();
            tables.put(source.uuid(), new Table(nameOf(entry, catalog), false, logs.apply(entry), unfixed));
        }
        tables.put(result.uuid(), new Table("the view's own table", true, logs.apply(result), List.of()));
        return new ViewLogs(view.uuid().toString(), topology.names(), tables);
    }

    /** Returns the logs of a MergeTree table in all shards. */
    static List<TablePath> pathsOf(TableEntry table, Topology topology, StorageServices storage) {
        ShardPaths paths = new ShardPaths(storage.context().znodes(), storage.macros());
        return topology.shards().stream().map(shard -> paths.pathIn(table, shard)).distinct().toList();
    }

    /** Whether a part that lacks the column may give other values each time, by the column's own default or by one that this reads. */
    private static boolean hasUnfixedDefault(CatalogColumn column, TableEntry table) {
        Set<String> seen = new HashSet<>(Set.of(column.name()));
        for (Deque<CatalogColumn> open = new ArrayDeque<>(List.of(column)); !open.isEmpty();) {
            Expression value = open.poll().written().defaultExpression();
            if (value != null) {
                if (ExpressionTraits.findNondeterministic(value).isPresent() || DictionaryUses.areIn(value)) {
                    return true;
                }
                table.columns()
                        .stream()
                        .filter(other -> SyntaxTrees.mentions(value, other.name()) && seen.add(other.name()))
                        .forEach(open::add);
            }
        }
        return false;
    }

    /** People know the table of a view by the name of the view. */
    private static String nameOf(TableEntry table, Catalog catalog) {
        return !table.name().isInnerTable() ? table.name().toString()
                : catalog.tables()
                        .filter(view -> view.innerTable().equals(Optional.of(table.name())))
                        .findFirst()
                        .orElse(table)
                        .name()
                        .toString();
    }

    List<TablePath> of(MergeTreeSource table) {
        return entryOf(table).logs();
    }

    List<Integer> columnsToBeStored(MergeTreeSource table) {
        return entryOf(table).columnsToBeStored();
    }

    private Table entryOf(MergeTreeSource table) {
        return Objects.requireNonNull(tables.get(table.replica().tableId()));
    }

    Set<TablePath> all() {
        return tables.values()
                .stream()
                .flatMap(table -> table.logs().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether rows of the result may have gone back to older versions, as when a part is lost. A lake cannot tell that from the versions. */
    boolean mayHaveOlderRows(Map<String, Long> done, Map<TablePath, ViewCursor> cursors) {
        return tables.values()
                .stream()
                .filter(Table::isResult)
                .flatMap(table -> table.logs().stream())
                .anyMatch(log -> {
                    ViewCursor cursor = Objects.requireNonNull(cursors.get(log));
                    return Optional.ofNullable(done.get(log.path())).filter(cursor::holds).isEmpty()
                            && switch (cursor.cause()) {
                                // Only a change of its columns mutates the result.
                                case SWAP, RELEASE, OPTIMIZE, MERGE_RULE, MUTATION -> false;
                                case NONE, DROP, EXPIRY, HANDOVER, REPAIR, LOSS -> true;
                            };
                });
    }

    /** Says why the tables can no longer be read at the bounds of the last round. The result is empty if they can. */
    Optional<String> lossOf(Map<String, Long> done, Map<TablePath, ViewCursor> cursors) {
        if (!done.keySet().equals(all().stream().map(TablePath::path).collect(Collectors.toSet()))) {
            return Optional.of("a shard was added or removed");
        }
        return tables.values().stream().flatMap(table -> table.logs().stream().flatMap(log -> {
            ViewCursor cursor = Objects.requireNonNull(cursors.get(log));
            // Only the view itself swaps the rows of its result.
            boolean isOwnSwap = table.isResult() && cursor.cause() == ViewCursor.Cause.SWAP;
            return isOwnSwap || cursor.holds(Objects.requireNonNull(done.get(log.path()))) ? Stream.<String> empty()
                    : Stream.of("in " + table.name() + ", "
                            + cursor.cause().text());
        })).findFirst();
    }
}
