package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Topology;
import io.millrace.sql.settings.RefreshSettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What one shard does when a refresh of a view is due, so that no row is made twice in the cluster. Pure. */
public enum RefreshShare {
    /** It runs the query. */
    ROWS,
    /** Another shard has all rows, so this one replaces its own by none. */
    NO_ROWS,
    /** Another shard does the refresh. */
    NOTHING;

    /** @throws UserException NOT_IMPLEMENTED (48) if the shards would replace each other's rows */
    public static RefreshShare of(TableEntry view, Catalog catalog, Topology topology) {
        RefreshClause clause = view.refresh().orElseThrow();
        TableEntry target = view.target().flatMap(catalog::attached).orElse(null);
        if (topology.isOneShard() || view.isIncremental() || target == null || target.kind() == TableKind.MEMORY) {
            return ROWS;
        }
        if (topology.isOwnEmptied()) {
            return NOTHING;
        }
        boolean differs = differsByShard(view, catalog);
        if (!clause.isAppend() && (target.kind() == TableKind.DISTRIBUTED || (differs && isOfAllShards(target)))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "On several shards, a refresh of " + view.name() + " cannot replace the rows of " + target.name()
                            + ", which all shards share. Use APPEND, or a table of each shard as the target");
        }
        if (differs || topology.ownShard().equals(ShardRouter.active(topology).getFirst().name())) {
            return ROWS;
        }
        if (clause.isAppend() || isOfAllShards(target)) {
            return NOTHING;
        }
        return isReadAsOne(target, catalog) ? NO_ROWS : ROWS;
    }

    /** Whether the view appends rows that are the same for all shards, so that only one shard may refresh each slot. */
    public static boolean appendsForAllShards(TableEntry view, Catalog catalog) {
        return view.refresh().orElseThrow().isAppend()
                && view.target()
                        .flatMap(catalog::attached)
                        .filter(target -> target.kind() != TableKind.MEMORY)
                        .isPresent()
                && !differsByShard(view, catalog);
    }

    private static boolean differsByShard(TableEntry view, Catalog catalog) {
        Set<RowOrigin> origins = RowOrigin.ofRows(view.query().orElseThrow(), view.database(), catalog);
        return origins.contains(RowOrigin.OWN_SHARD) || origins.contains(RowOrigin.OWN_NODE)
                || RefreshSettings.of(view.refresh().orElseThrow()).isOnAllReplicas();
    }

    private static boolean isOfAllShards(TableEntry table) {
        return switch (table.kind()) {
            case DISTRIBUTED, KEEPER_MAP, REDIS, KAFKA, ICEBERG -> true;
            default -> ShardPaths.isOneLog(table);
        };
    }

    /** Whether copies of its rows in several shards would meet: in a Distributed table over it, or behind its views. */
    private static boolean isReadAsOne(TableEntry target, Catalog catalog) {
        Set<QualifiedName> spread = catalog.tables()
                .filter(table -> table.kind() == TableKind.DISTRIBUTED)
                .flatMap(table -> TableArguments.destination(table).stream())
                .collect(Collectors.toSet());
        List<TableEntry> reached = new KeyedTables(catalog).reachedFrom(target);
        Stream<TableEntry> shownBy = catalog.tables().filter(view -> view.target().equals(Optional.of(target.name())));
        return Stream.concat(reached.stream(), shownBy)
                .anyMatch(table -> spread.contains(table.name()) || isOfAllShards(table));
    }
}
