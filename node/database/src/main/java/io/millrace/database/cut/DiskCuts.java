package io.millrace.database.cut;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.storage.cut.DiskGaps;
import io.millrace.storage.cut.DiskOffsets;
import io.millrace.storage.cut.NodeCuts;
import io.millrace.storage.cut.TableOffsets;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The cut of a node in rescue mode: what its own disk has, with the offsets of its journal. Its tables no longer change, but need not have
 * stopped at the same commit. The notices say what may be missing. For any thread.
 */
record DiskCuts(LiveTables live, TableServices services, NodeCuts files) {
    Cut take(Catalog catalog, List<TableEntry> tables) {
        StorageServices storage = services.storage();
        Shard own = ownShard(storage);
        Topology topology = new Topology(List.of(own), List.of(), own.name());
        List<CutTarget> targets = tables.stream().flatMap(table -> CutTarget.of(table, topology).stream()).toList();
        TableLedgers ledgers = TableLedgers.ofAll(live, services, catalog, List.of());
        DiskOffsets offsets = DiskOffsets.read(storage.context().store(),
                targets.stream().map(each -> each.log().table()).collect(Collectors.toSet()));
        List<CutLedger> assigned = ledgers.assign(offsets.ledgers());
        List<String> notices = new ArrayList<>(ledgers.notices());
        notices.add("Node " + storage.nodeName()
                + " is in rescue mode, so this has only what its disk has. Other nodes may have later rows");
        if (!isOnlyShard(storage)) {
            notices.add(
                    "The rows of any other shard than " + own.name()
                            + " are missing, and the offsets fit only this shard");
        }
        FeedingTables feeders = new FeedingTables(catalog);
        String id = storage.context().partIds().get().toString();
        List<CutTable> rows = new ArrayList<>();
        Set<UUID> mayRepeat = new HashSet<>(ledgers.lackingLedgers(catalog, tables));
        try {
            for (CutTarget target : targets) {
                Set<UUID> feeding = feeders.of(target.table())
                        .stream()
                        .map(TableEntry::uuid)
                        .collect(Collectors.toSet());
                storageOf(target, notices).ifPresent(table -> {
                    List<String> gaps = new ArrayList<>(DiskGaps.of(table, _ -> true));
                    if (!feeding.isEmpty()) {
                        TableOffsets known = offsets.of(table.tableId(), table.index().partsAndStandIns(),
                                key -> !Collections.disjoint(ledgers.tablesOf(key), feeding));
                        gaps.addAll(known.doubts());
                        if (known.mayRepeat()) {
                            mayRepeat.add(target.table().uuid());
                        }
                    }
                    gaps.forEach(gap -> notices.add("In " + target.log().name() + ": " + gap));
                    try (PartSnapshot snapshot = table.snapshot()) {
                        rows.add(target.with(files.holdVisible(id, snapshot), snapshot.mutations()));
                    }
                });
            }
            return new Cut(id, storage.context().clock().instant(), catalog, List.of(own), Map.of(), assigned, rows,
                    mayRepeat, notices, () -> files.release(id));
        } catch (RuntimeException | Error e) {
            files.release(id);
            throw e;
        }
    }

    /** Empty for an outbox that is not open. */
    private Optional<TableStorage> storageOf(CutTarget target, List<String> notices) {
        StorageServices storage = services.storage();
        Optional<TableStorage> table = storage.replicas().find(target.log().table()).map(TableReplica::storage);
        if (table.isEmpty() && !target.isOutbox()) {
            throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                    "Cannot back up " + target.log().name() + ": it is not open on this node"
                            + live.reason(target.table()).map(why -> ": " + why).orElse(""));
        }
        if (table.isEmpty() && !storage.context().store().records(target.log().table()).isEmpty()) {
            notices.add(
                    "Messages that wait in " + target.log().name() + " are not saved, because the table is not open");
        }
        return table;
    }

    /** The shard with only this node, which calls itself without an address. */
    private static Shard ownShard(StorageServices storage) {
        WriterFence fence = storage.context().fence();
        NodeInfo self = NodeInfo.of(fence.node(), fence.installationId(), fence.instanceId(), "", 0, Map.of(),
                storage.macros().ofNode());
        return new Shard(storage.macros().shard(), 1, Shard.DEFAULT_WEIGHT, ShardState.ACTIVE,
                List.of(new ShardNode(self.name(), Optional.of(self))));
    }

    /** As far as this node knows or remembers. */
    static boolean isOnlyShard(StorageServices storage) {
        return storage.topologies().known().map(Topology::isOneShard).orElseGet(() -> remembersNoOtherShard(storage));
    }

    private static boolean remembersNoOtherShard(StorageServices storage) {
        try {
            return new Journal(storage.context().store()).znodeCopy()
                    .filter(znodeCopy -> znodeCopy.nodes()
                            .stream()
                            .flatMap(node -> node.lastSeen().stream())
                            .allMatch(node -> node.shard().equals(storage.macros().shard())))
                    .isPresent();
        } catch (CorruptionException e) {
            return false; // the offsets report the damage
        }
    }
}
