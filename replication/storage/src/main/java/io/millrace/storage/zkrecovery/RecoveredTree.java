package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.storage.table.PendingSwap;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The tree that a plan describes. Pure.
 *
 * @param seats    all nodes, also those that are left out
 * @param olderIds that the cluster had before the former one
 * @param witness  what ZooKeeper still had of this cluster
 */
public record RecoveredTree(ClusterSuccessor succession, List<String> olderIds, ZkRecoveryPlan plan,
        DdlSnapshot catalog,
        Collection<TopologyNode> seats,
        SavedTree witness) {
    /** A fence is raised at a start and after a lost reply. So a node that is left out has never had this version. */
    private static final int FENCE_LEAP = 10_000;

    /**
     * What the plan does not know of a log.
     *
     * @param replicas their nodes by their names
     * @param isSwapped whether all its rows may have been replaced at once
     */
    public record Table(TableSchema schema, Map<String, String> replicas, boolean isSwapped) {}

    public NewTree build(Function<ZkRecoveryPlan.Log, Table> tables) {
        NewTree tree = new NewTree();
        tree.put(ClusterSuccessor.path(succession.formerId()), succession.encode());
        olderIds.forEach(id -> tree.put(ClusterSuccessor.path(id),
                new ClusterSuccessor(id, succession.nextId(), ClusterSuccessor.Kind.FORGOTTEN, -1, List.of(), List.of())
                        .encode()));
        plan.logs().forEach(log -> addLog(tree, log, tables.apply(log)));
        plan.znodes().forEach(tree::put);
        tree.put(TopologyNode.TOPOLOGY,
                TopologyNode.topology(seats, Optional.ofNullable(plan.znodes().get(TopologyNode.TOPOLOGY))));
        seats.forEach(seat -> addFence(tree, seat));
        DdlSeed.znodes(catalog, succession.nextId(), "rebuild").forEach(tree::put);
        tree.continueSequenceAt(DdlSeed.LOG, Math.toIntExact(catalog.index() + 1));
        return tree;
    }

    private void addFence(NewTree tree, TopologyNode seat) {
        String path = KnownWriter.path(seat.node());
        tree.put(path, KnownWriter.unclaimed(seat.installationId()));
        if (!succession.nodes().contains(seat.node())) {
            tree.raiseVersion(path,
                    Optional.ofNullable(witness.znodes().get(path)).map(Znode::version).orElse(0) + FENCE_LEAP);
        }
    }

    private void addLog(NewTree tree, ZkRecoveryPlan.Log log, Table table) {
        TablePath path = log.path();
        tree.put(path.schema(), table.schema().encode());
        tree.put(path.truncated(), new TruncationMark(log.baseIndex() + 1).encode());
        List.of(path.blocks(), path.structure(), path.replicas()).forEach(parent -> tree.put(parent, ""));
        int generation = LogIndexes.generation(Math.max(0, log.baseIndex())) + 1;
        tree.beginGeneration(path, new LogHead(log.tableId().toString(), generation, false), log.entries(),
                succession.nextId());
        log.blockHashes().forEach(tree::put);
        if (table.isSwapped() || witness.znodes().containsKey(path.structure(PendingSwap.STRUCTURE))) {
            tree.put(path.structure(PendingSwap.STRUCTURE), "");
        }
        // Registered replicas keep parts from being declared lost while their nodes are unreachable.
        table.replicas()
                .forEach((replica, node) -> tree.put(path.replicas() + "/" + ZnodeName.escape(replica),
                        new ReplicaState(node, TableLog.START, "").encode()));
        Set<PartId> added = log.entries()
                .stream()
                .flatMap(entry -> KnownCommit.newPartsOf(entry).stream())
                .map(PartFact::partId)
                .collect(Collectors.toSet());
        Map<String, Set<PartId>> detached = new HashMap<>();
        log.detached().forEach((node, parts) -> detached.put(node, Set.copyOf(parts)));
        tree.put(LogOrigin.path(succession.formerId(), log.tableId(), path),
                new LogOrigin(log.baseIndex(), log.stateHash(), added, log.forks(), detached).encode());
    }
}
