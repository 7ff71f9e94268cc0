package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Call;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.values.error.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Adds and removes the nodes and shards of a world of statements, one change at a time. The first shard stays. One thread. */
final class NodeChanges {
    static final String FIRST_SHARD = "01";
    private static final int MAX_NODES = 4;
    private static final int LOOKS_WHILE_TABLES_ARE_KEPT = 20;

    private final World world;
    private final StatementClient client;
    private final WorldTables tables;
    private final Dice dice;
    private final Set<String> shards = new TreeSet<>();

    NodeChanges(World world, StatementClient client, WorldTables tables) {
        this.world = world;
        this.client = client;
        this.tables = tables;
        this.dice = world.dice("node changes");
    }

    void noteShard(String shard) {
        shards.add(shard);
        tables.history.addShard(shard);
    }

    boolean hasHadSeveralShards() {
        return shards.size() > 1;
    }

    void exclusively(Runnable change) {
        if (!tables.areNodesChanging && tables.closedCount == 0) {
            tables.areNodesChanging = true;
            change.run();
            tables.areNodesChanging = false;
        }
    }

    void addReplica() {
        add(StatementKind.ADD_REPLICA, client.anyNode().shard());
    }

    void addShard() {
        add(StatementKind.ADD_SHARD, "0" + (shards.size() + 1));
    }

    private void add(StatementKind kind, String shard) {
        if (world.nodes().size() < MAX_NODES) {
            noteShard(shard);
            start(world.addNode(shard));
            world.counts().succeeded(kind);
        }
    }

    private void start(SimulatedNode node) {
        node.start();
        while (!node.isUp()) {
            client.pause(50, 500);
        }
    }

    private void stop(SimulatedNode node) {
        world.nodes().remove(node);
        node.kill();
    }

    private void bringBack(SimulatedNode node) {
        world.nodes().add(node);
        start(node);
    }

    private List<SimulatedNode> nodesOf(String shard) {
        return world.nodes().stream().filter(node -> node.shard().equals(shard)).toList();
    }

    /** A node is removed only if another replica has all its parts. Otherwise it is started again. */
    void dropReplica() {
        SimulatedNode node = client.anyNode();
        if (nodesOf(node.shard()).size() < 2) {
            addReplica();
            return;
        }
        stop(node);
        SimulatedNode peer = nodesOf(node.shard()).getFirst();
        client.pause(3_500, 4_000); // until its last commits have arrived
        var _ = client.currentCatalog(() -> peer);
        if (tables.closedCount == 0 && hasAllParts(peer)) {
            dropUntilGone(StatementKind.DROP_REPLICA, node, "");
        } else {
            bringBack(node);
        }
    }

    private boolean hasAllParts(SimulatedNode node) {
        return node.isUp() && node.running()
                .replicas()
                .all()
                .stream()
                .allMatch(replica -> replica.view().phase() == ReplicaPhase.FOLLOWING && replica.view().queueSize() == 0
                        && replica.view().appliedIndex() >= lastIndexOf(replica.path()));
    }

    /** As ZooKeeper has it. */
    private long lastIndexOf(TablePath table) {
        return world.zooKeeper().read(table.log()).stream().mapToLong(znode -> {
            LogHead head = LogHead.CODEC.parse(znode.text(), table.log());
            return world.zooKeeper()
                    .children(head.directory(table))
                    .stream()
                    .filter(name -> name.startsWith(LogIndexes.ENTRY_PREFIX))
                    .mapToLong(name -> LogIndexes.parse(head.generation(), name))
                    .max()
                    .orElse(Long.MIN_VALUE);
        }).findFirst().orElse(Long.MIN_VALUE);
    }

    private void dropUntilGone(StatementKind kind, SimulatedNode node, String modifier) {
        while (true) {
            SqlAnswer answer = client.ask(kind, client.anyNode(), "SYSTEM DROP REPLICA '" + node + "'" + modifier);
            if (answer.isOk() || answer.hasError(ErrorCode.NO_SUCH_REPLICA)) {
                return;
            }
            client.pause(200, 1_000);
        }
    }

    /** Runs the change for the only node of a shard other than the first. Adds such a shard if there is none. */
    private void withLastNode(Consumer<SimulatedNode> change) {
        world.nodes()
                .stream()
                .filter(node -> !node.shard().equals(FIRST_SHARD) && nodesOf(node.shard()).size() == 1)
                .findFirst()
                .ifPresentOrElse(change, this::addShard);
    }

    /** @param meanwhile runs if the shard was removed. It is refused for a shard that has slots */
    void dropShardThatReturns(Runnable meanwhile) {
        withLastNode(node -> {
            stop(node);
            long fromNs = world.elapsedNs();
            boolean isRemoved = false;
            boolean mayBeRemoved = false;
            for (int tries = 0; tries < 5 && !isRemoved; tries++) { // the first tries may come before its session has ended
                client.pause(500, 1_500);
                isRemoved = client
                        .once(StatementKind.DROP_SHARD_THAT_RETURNS, client.anyNode(),
                                "SYSTEM DROP REPLICA '" + node + "'")
                        .isOk();
                mayBeRemoved |= isRemoved || client.lastAnswer().isInDoubt();
            }
            if (isRemoved) {
                meanwhile.run();
                client.pause(500, 4_000);
            }
            bringBack(node);
            if (mayBeRemoved) {
                tables.history.shardWasAway(node.shard(), fromNs, world.elapsedNs());
            }
        });
    }

    void giveUpShard() {
        withLastNode(node -> {
            stop(node);
            long fromNs = world.elapsedNs();
            dropUntilGone(StatementKind.GIVE_UP_SHARD, node, " FORCE");
            tables.history.gaveUp(node.shard(), Call.ok(fromNs, world.elapsedNs()));
        });
    }

    void rebalance() {
        if (world.nodes().stream().allMatch(node -> node.shard().equals(FIRST_SHARD))) {
            addShard();
        }
        long fromNs = world.elapsedNs();
        var _ = client.once(StatementKind.REBALANCE, client.anyNode(), "SYSTEM START SHARD REBALANCE");
        if (dice.oneIn(3)) {
            client.pause(50, 2_000);
            var _ = client.untilOk(StatementKind.STOP_REBALANCE, "SYSTEM STOP SHARD REBALANCE");
        }
        var _ = awaitRebalance();
        tables.history.rebalanced(fromNs, world.elapsedNs());
    }

    void removeShard() {
        withLastNode(node -> {
            long fromNs = world.elapsedNs();
            var _ = client.untilOk(StatementKind.REBALANCE,
                    "SYSTEM START SHARD REBALANCE REMOVE SHARD '" + node.shard() + "'");
            if (awaitRebalance()) {
                stop(node);
                dropUntilGone(StatementKind.REBALANCE_REMOVE_SHARD, node, "");
            } else {
                var _ = client.untilOk(StatementKind.REBALANCE,
                        "SYSTEM START SHARD REBALANCE KEEP SHARD '" + node.shard() + "'");
                var _ = awaitRebalance();
            }
            tables.history.rebalanced(fromNs, world.elapsedNs());
        });
    }

    /** Returns whether it has removed a shard. */
    private boolean awaitRebalance() {
        for (int looks = 1;; looks++) {
            client.pause(500, 1_500);
            // The removal of a shard waits for its dropped tables. No user may be about to bring one back.
            if (looks > LOOKS_WHILE_TABLES_ARE_KEPT && tables.closedCount == 0) {
                client.anyNode().ifUp(process -> process.sql().freeDroppedTables());
            }
            SqlAnswer answer = client.clients()
                    .ask(client.anyNode(),
                            "SELECT countIf(state = 'RUNNING'), sum(length(removed_shards)) FROM system.rebalance");
            if (answer.isOk() && answer.rows().stream().allMatch(row -> row.getFirst() == 0)) {
                return answer.rows().stream().anyMatch(row -> row.getLast() > 0);
            }
        }
    }
}
