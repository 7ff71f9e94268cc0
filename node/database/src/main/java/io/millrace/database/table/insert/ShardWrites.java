package io.millrace.database.table.insert;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.ViewsGuard;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Holds what all writers of a node share to get rows into the right shards. Thread-safe. */
public final class ShardWrites {
    private final StorageServices storage;
    private final Supplier<QueryContext> contexts;
    private final ShardRouter router;
    private final LoggedCatalog logged;
    /** The sharding keys that were parsed under the present catalog. A value is empty if the key no longer fits its table. */
    private final Map<PlacedTable, Optional<ShardingKey>> keys = new ConcurrentHashMap<>();

    private record PlacedTable(UUID table, int schemaVersion, String key) {}

    public ShardWrites(StorageServices storage, Supplier<QueryContext> contexts, LoggedCatalog logged) {
        this.storage = storage;
        this.contexts = contexts;
        this.router = new ShardRouter(storage);
        this.logged = logged;
    }

    public LoggedCatalog logged() {
        return logged;
    }

    Supplier<QueryContext> contexts() {
        return contexts;
    }

    StorageServices storage() {
        return storage;
    }

    public ShardRouter router() {
        return router;
    }

    /** Forgets the parsed sharding keys. Call it when the catalog has changed. */
    public void forget() {
        keys.clear();
    }

    /**
     * Returns the plan for one block, with a random split among shards where the sharding key leaves a choice. It is for blocks whose split
     * never has to be reproduced.
     */
    InsertPlan route(InsertPlan plan, ShardChoice choice) {
        return plan.splitBy(router.splitter(choice, storage.context().threads().random().nextLong()));
    }

    /**
     * Refreshes the cached maps from sharding key to shard of the plan's tables. It serves a writer that cannot route its rows again, and
     * so must not use outdated maps.
     */
    void readPlacements(InsertPlan plan) {
        boolean isOneShard = storage.isOneShard();
        plan.tables().map(table -> table.entry().uuid()).distinct().forEach(table -> {
            var _ = isOneShard ? storage.placements().cached(table) : storage.placements().read(table);
        });
    }

    /** Whether the sharding key puts, or may put, one of the rows into another shard than the given one. */
    boolean hasStrays(TableEntry table, Block rows, String shard, Placement placement) {
        Optional<ShardingKey> key = placement.isGuarded() ? keyOf(table, placement) : Optional.empty();
        if (key.isEmpty()) {
            return true;
        }
        try {
            return !placement.slots().stream().allMatch(shard::equals)
                    && Arrays.stream(key.get().slotsOf(rows, placement.slotCount()))
                            .anyMatch(slot -> !placement.shardOf(slot).equals(shard));
        } catch (UserException e) {
            if (!ViewFailure.isOfValue(e)) {
                throw e;
            }
            return true; // the sharding key cannot be computed for some row
        }
    }

    private Optional<ShardingKey> keyOf(TableEntry table, Placement placement) {
        return keys.computeIfAbsent(new PlacedTable(table.uuid(), table.schemaVersion(), placement.key()), _ -> {
            try {
                return Optional.of(ShardingKey.parse(placement.key(), table, contexts));
            } catch (UserException e) {
                return Optional.empty();
            }
        });
    }

    /**
     * Returns the guard that makes a block's commit wait while a job keeps new rows out of a table, and fail if the table has got a view
     * that the block has not gone through.
     *
     * @param writer the name of a {@link HistoryWriter}; empty for other writers
     */
    ViewsGuard viewsGuard(long ddlIndex, String writer) {
        return new ViewsGuard(storage.context().znodes(), storage.ticker(), ddlIndex, writer);
    }

    /** Returns the log that gets these rows, which depends on the shard that they are routed to. */
    TablePath logOf(InsertPlan.Routed rows, TablePath own) {
        TableEntry table = rows.table().entry();
        String shard = rows.route().shardOr(storage.macros().shard());
        return shard.equals(storage.macros().shard()) || !ShardPaths.isSharded(table) ? own
                : storage.topologies()
                        .current()
                        .find(shard)
                        .map(found -> paths().pathIn(table, found))
                        .orElseGet(() -> TablePath.of(table.uuid(), shard)); // the shard is gone, so this log takes no rows
    }

    /**
     * Returns the logs of a table in all shards. For a table that sends its rows outside the cluster, they are the logs of its outbox, the
     * hidden table in which those rows wait.
     */
    public List<TablePath> logsOf(TableEntry table) {
        return storage.topologies()
                .current()
                .shards()
                .stream()
                .map(shard -> table.kind().has(TableKind.Feature.OUTBOX)
                        ? TablePath.of(Outbox.idOf(table.uuid()), shard.name())
                        : paths().pathIn(table, shard))
                .distinct()
                .toList();
    }

    private ShardPaths paths() {
        return new ShardPaths(storage.context().znodes(), storage.macros());
    }
}
