package io.millrace.backup.load;

import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.load.LoadMessage.Outcome;
import io.millrace.backup.load.LoadMessage.Task;
import io.millrace.backup.load.LoadMessage.Twin;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.keyvalue.KeeperPut;
import io.millrace.database.table.keyvalue.KeeperRows;
import io.millrace.storage.load.LoadFailpoints;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The coordinator's side of a load. For any thread; each call blocks its own. After a failure of {@link #load} or {@link #add} the staged
 * tables must be dropped, and nothing else has changed.
 */
public final class RowLoader {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LiveTables tables;
    private final TableServices services;
    private final StorageServices storage;
    private final Supplier<Catalog> catalogs;
    private final BackupReaders readers;

    /** @param catalogs gives the catalog that this node has applied */
    public RowLoader(LiveTables tables, TableServices services, Supplier<Catalog> catalogs, BackupReaders readers) {
        this.tables = tables;
        this.services = services;
        this.storage = services.storage();
        this.catalogs = catalogs;
        this.readers = readers;
    }

    /** Works for the restores of all nodes from now on. Once for each node. */
    public void serve() {
        LoadMessage.SERVICE.serve(storage.calls(),
                (request, call) -> LoadService.serve(request, call, tables, services, catalogs.get(), readers));
    }

    /** What the plan must say about rows. Changes nothing. */
    public List<PlanLine> check(RestorePlan plan, BackupReader reader, RestoreSettings settings) {
        Topology topology = storage.topologies().current();
        return RowRules.check(tasksOf(plan, reader, topology),
                new RowRules.Sources(topology.shards().size(), new SavedRows(reader)::facts, reader::keeperRows,
                        table -> storage.placements().read(table).map(Versioned::value)),
                settings.replacesExistingTables());
    }

    private static LoadTasks tasksOf(RestorePlan plan, BackupReader reader, Topology topology) {
        return new LoadTasks(plan, reader.manifest(),
                topology.isOwnEmptied() ? topology.names().getFirst() : topology.ownShard());
    }

    /** Steps 1 to 4: fills all staged tables, and returns when every live replica has the rows. This node must have applied the staging. */
    public void load(RestorePlan plan, BackupReader reader, BackupWatch watch) {
        Topology topology = storage.topologies().fresh();
        LoadTasks tasks = tasksOf(plan, reader, topology);
        SavedRows saved = new SavedRows(reader);
        Map<String, List<Task>> byShard = new TreeMap<>();
        Map<Task, Long> savedRows = new HashMap<>();
        watch.phase("loading rows");
        storage.context().failpoints().reach(LoadFailpoints.BEFORE_LOAD);
        for (RestoredTable table : RestoredPlacements.takers(plan)) {
            watch.checkCancelled();
            fillZooKeeper(table, plan, reader); // step 1
        }
        for (RestoredTable table : plan.tables()) {
            watch.checkCancelled();
            tasks.of(table).forEach((shard, task) -> {
                SavedRows.Amount amount = saved.amount(task);
                watch.expect(amount.files(), amount.bytes());
                savedRows.put(task, amount.rows());
                byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(task);
            });
        }
        Map<String, List<Outcome>> loaded;
        try (LoadCalls loaders = LoadCalls.needed(storage, watch)) {
            String backup = Base64.getEncoder().encodeToString(reader.handle());
            byShard.forEach(
                    (shard, some) -> loaders.begin(shardNamed(shard, topology), new LoadMessage.Load(backup, some)));
            loaded = loaders.outcomes();
        }
        byShard.forEach(
                (shard, some) -> requireAllRead(plan, some, savedRows, Objects.requireNonNull(loaded.get(shard))));
        watch.phase("waiting for replicas");
        awaitReplicas(loaded, oneLogTables(plan), watch);
    }

    private static Shard shardNamed(String name, Topology topology) {
        return topology.find(name)
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "Shard " + name + " was removed during the restore"));
    }

    private void fillZooKeeper(RestoredTable table, RestorePlan plan, BackupReader reader) {
        UUID id = table.entry().uuid();
        if (table.entry().kind() == TableKind.KEEPER_MAP) {
            List<byte[]> rows = reader.keeperRows(table.saved().uuid());
            repeating(table, () -> keeperRowsOf(table.entry()).fill(rows));
        }
        placementOf(table, plan, reader).ifPresent(placement -> repeating(table, () -> {
            if (storage.placements().read(id).isEmpty()) {
                storage.context().fence().writeOnce(List.of(storage.placements().create(id, placement)));
                var _ = storage.placements().read(id); // a node deletes with a dropped table only the placement that it knows
            }
        }));
    }

    private static Optional<Placement> placementOf(RestoredTable table, RestorePlan plan, BackupReader reader) {
        return reader.manifest()
                .table(table.saved().uuid())
                .placement()
                .flatMap(placement -> RestoredPlacements.mapped(placement, plan.shards()));
    }

    /** For writes that are harmless to repeat. */
    private void repeating(RestoredTable table, Runnable write) {
        var _ = Retry.doubling(Duration.ofMillis(5), Duration.ofSeconds(1))
                .call(Deadline.after(storage.ticker(), TIMEOUT),
                        List.of(RetriableException.class, UnknownOutcomeException.class, ZnodeConflictException.class),
                        () -> {
                            write.run();
                            return table;
                        }, (last, _) -> new UserException(ErrorCode.KEEPER_EXCEPTION,
                                "Cannot restore table " + table.name() + ": " + last.getMessage(), last));
    }

    private KeeperRows keeperRowsOf(TableEntry table) {
        return (KeeperRows) tables.find(table.uuid())
                .orElseThrow(() -> new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                        tables.reason(table).orElse("Table " + table.name() + " is not open")));
    }

    private static void requireAllRead(RestorePlan plan, List<Task> tasks, Map<Task, Long> expected,
            List<Outcome> outcomes) {
        for (int i = 0; i < tasks.size(); i++) {
            Task task = tasks.get(i);
            long rows = Objects.requireNonNull(expected.get(task));
            if (outcomes.get(i).savedRows() != rows) {
                throw new UserException(ErrorCode.BACKUP_DAMAGED, "The backup counts " + rows + " rows of "
                        + plan.ofSaved(task.saved()).orElseThrow().saved().name() + " in the shards " + task.shards()
                        + ", but their parts have " + outcomes.get(i).savedRows());
            }
        }
    }

    private static Set<UUID> oneLogTables(RestorePlan plan) {
        return plan.tables()
                .stream()
                .flatMap(table -> List.of(table.entry(), table.result()).stream())
                .filter(ShardPaths::isOneLog)
                .map(TableEntry::uuid)
                .collect(Collectors.toSet());
    }

    /** Steps 4 and 7. Of each shard one replica must answer; the others may be lost, and catch up later. */
    private void awaitReplicas(Map<String, List<Outcome>> byShard, Set<UUID> oneLog, BackupWatch watch) {
        List<Outcome> everywhere = byShard.values()
                .stream()
                .flatMap(Collection::stream)
                .filter(each -> oneLog.contains(each.table()))
                .toList();
        Topology topology = storage.topologies().current();
        try (LoadCalls replicas = new LoadCalls(storage, watch, (node, cause) -> watch
                .notice("Node " + node + " may not have all restored rows yet, and will fetch them. Cause: "
                        + cause.getMessage()))) {
            for (Shard shard : topology.shards()) {
                List<Outcome> wanted = new ArrayList<>(everywhere);
                byShard.getOrDefault(shard.name(), List.of())
                        .stream()
                        .filter(each -> !oneLog.contains(each.table()))
                        .forEach(wanted::add);
                for (NodeInfo node : wanted.isEmpty() ? List.<NodeInfo> of() : shard.liveNodes()) {
                    replicas.begin(node, shard, new LoadMessage.Await(wanted));
                }
            }
            Set<String> lacking = new HashSet<>(byShard.keySet());
            lacking.removeAll(replicas.outcomes().keySet());
            if (!lacking.isEmpty()) {
                throw new UserException(ErrorCode.ABORTED,
                        "No running node of the shards " + lacking + " has the restored rows");
            }
        }
    }

    /** Step 5, after {@link #load}: prepares the rows for the tables that stay. Nothing is visible yet. */
    public Addition add(RestorePlan plan, BackupReader reader, RestoreSettings settings, BackupWatch watch) {
        Topology topology = storage.topologies().current();
        LoadTasks tasks = tasksOf(plan, reader, topology);
        Map<String, List<Twin>> byShard = new TreeMap<>();
        Map<UUID, Optional<Placement>> sharded = new HashMap<>();
        Map<UUID, KeeperPut> keys = new HashMap<>();
        for (RestoredTable table : tasks.staying()) {
            TableEntry target = table.result();
            if (target.kind() == TableKind.KEEPER_MAP) {
                keys.merge(KeeperMapDefinition.of(target).mapId(),
                        keeperRowsOf(target).putSaved(reader.keeperRows(table.saved().uuid())), KeeperPut::followedBy);
                continue;
            }
            Twin twin = new Twin(table.entry().uuid(), target.uuid(),
                    LoadTasks.replacedIn(table, settings.replacesExistingTables()));
            Collection<String> shards = twin.replaced().isEmpty() ? tasks.of(table).keySet()
                    : ShardPaths.isOneLog(target) ? List.of(tasks.home()) : topology.names();
            shards.forEach(shard -> byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(twin));
            if (!shards.isEmpty() && ShardPaths.isSharded(target)) {
                sharded.put(target.uuid(), placementOf(table, plan, reader).filter(Placement::isEnforced));
            }
        }
        LoadCalls holders = LoadCalls.needed(storage, watch);
        try {
            if (!byShard.isEmpty()) {
                watch.phase("adding rows");
            }
            byShard.forEach((shard, twins) -> holders.begin(shardNamed(shard, topology), new LoadMessage.Copy(twins)));
            var _ = holders.outcomes();
            return new Addition(storage, watch, holders, sharded, List.copyOf(keys.values()),
                    added -> awaitReplicas(added, oneLogTables(plan), watch));
        } catch (RuntimeException e) {
            holders.close();
            throw e;
        }
    }
}
