package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.ViewsGuard;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all writers of a node share to get rows into their shards. Any thread. */
public final class ShardWrites {
    private static final Logger LOG = LoggerFactory.getLogger(ShardWrites.class);
    private static final Duration GIVE_UP_TIMEOUT = Duration.ofSeconds(10);

    private final StorageServices storage;
    private final Supplier<QueryContext> contexts;
    private final ShardRouter router;
    /** Of the present catalog; empty where a key no longer fits its table. */
    private final Map<PlacedTable, Optional<ShardingKey>> keys = new ConcurrentHashMap<>();

    private record PlacedTable(UUID table, int schemaVersion, String key) {}

    public ShardWrites(StorageServices storage, Supplier<QueryContext> contexts) {
        this.storage = storage;
        this.contexts = contexts;
        this.router = new ShardRouter(storage);
    }

    StorageServices storage() {
        return storage;
    }

    public ShardRouter router() {
        return router;
    }

    /** The catalog has changed. */
    public void forget() {
        keys.clear();
    }

    /** The plan for one block whose split never has to be reproduced. */
    InsertPlan route(InsertPlan plan, ShardChoice choice) {
        return plan.splitBy(router.splitter(choice, storage.context().threads().random().nextLong()));
    }

    /** Refreshes the placements, for a writer that cannot route its rows again and so must not use stale ones. */
    void readPlacements(InsertPlan plan) {
        boolean isOneShard = storage.isOneShard();
        plan.tables().map(table -> table.entry().uuid()).distinct().forEach(table -> {
            var _ = isOneShard ? storage.placements().cached(table) : storage.placements().read(table);
        });
    }

    /** Whether the slot of a row is in another shard than this, or may be. */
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
            return true; // a row without a slot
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

    /** @param job empty for other writers */
    ViewsGuard viewsGuard(long ddlIndex, String job) {
        return new ViewsGuard(storage.context().znodes(), storage.ticker(), ddlIndex, job);
    }

    /** Writes into the head of a former table's log that it lacks rows. A rollback checks that head. */
    public void giveUpFormer(UUID job, TableEntry former, UserException cause) {
        try {
            Retry.every(Duration.ofMillis(10))
                    .call(Deadline.after(storage.ticker(), GIVE_UP_TIMEOUT), List.of(ZnodeConflictException.class,
                            UnknownOutcomeException.class, RetriableException.class),
                            () -> logsOf(former).stream().anyMatch(log -> breakCursor(job, former, log, cause)),
                            (last, _) -> last);
        } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "The rows were not inserted, they may be sent again: " + e.getMessage(), e);
        }
    }

    /** Returns false if the log has no cursor of the job: its shard is new, or the job is over. */
    private boolean breakCursor(UUID job, TableEntry former, TablePath log, UserException cause) {
        Optional<Versioned<LogHead>> head = new Tables(storage.context().znodes()).head(log, former.uuid().toString());
        Optional<JobCursor> cursor = head.flatMap(found -> found.value().jobs().cursorOf(job.toString()));
        if (cursor.isPresent() && !cursor.get().isBroken()) {
            JobCursor broken = cursor.get().broken("it cannot hold a new row (" + cause.code().name() + ")");
            storage.context().fence().writeOnce(LogHead.mark(log, head.get(), head.get().value().jobs().with(broken)));
            LOG.warn("The rebuild of {} can no longer be rolled back: {}", former.name(), cause.describe());
        }
        return cursor.isPresent();
    }

    /** The log that gets these rows. */
    TablePath logOf(InsertPlan.Routed rows, TablePath own) {
        TableEntry table = rows.table().entry();
        String shard = rows.route().shardOr(storage.macros().shard());
        return shard.equals(storage.macros().shard()) || !ShardPaths.isSharded(table) ? own
                : storage.topologies()
                        .current()
                        .find(shard)
                        .map(found -> paths().pathIn(table, found))
                        .orElseGet(() -> TablePath.of(table.uuid(), shard)); // it takes no rows
    }

    /** The logs of a table, or of its outbox, in all shards. */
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
