package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** In a world with shards: inserts over all shards, moves between them, and readers of all shards at one moment. One thread. */
final class ShardWork {
    private static final long MS = 1_000_000;
    private static final MergeSettings OFF = new MergeSettings(100, 0, 0, 0, 0);

    private final World world;
    private final Dice dice;
    private final List<String> shards;
    private final ShardModel model;
    private final MergeSettings settings;
    private long nextId;

    ShardWork(World world) {
        this.world = world;
        this.dice = world.dice("shards");
        int count = world.plan().has(FaultKind.SHARDS) ? dice.between(2, Math.min(3, world.plan().nodes())) : 0;
        this.shards = IntStream.range(0, count).mapToObj(i -> "s" + i).toList();
        this.model = new ShardModel(shards);
        this.settings = new MergeSettings(dice.between(2, 6), 1 << 30, dice.spread(1, 1_000), dice.between(2, 12), 0);
    }

    boolean isOn() {
        return !shards.isEmpty();
    }

    ShardModel model() {
        return model;
    }

    SlotRecipe recipe() {
        return new SlotRecipe(world.isChaos() ? settings : OFF);
    }

    String shardOf(SimulatedNode node) {
        return shards.get(world.nodes().indexOf(node) % shards.size());
    }

    /** Those that ZooKeeper lists, which may be dead. */
    List<NodeInfo> nodesOf(String shard) {
        List<String> listed = world.zooKeeper().children("/nodes");
        return world.nodes()
                .stream()
                .filter(node -> shardOf(node).equals(shard) && listed.contains(node.name()))
                .map(node -> NodeInfo.of(node.name(), "any", "any", "simulated", 0,
                        Map.of("transfer", node.name() + ":1"), Map.of()))
                .toList();
    }

    void start() {
        if (!isOn()) {
            return;
        }
        Znodes znodes = world.zooKeeper().connect();
        List<String> slots = IntStream.range(0, ShardedTable.SLOTS).mapToObj(_ -> anyShard()).toList();
        znodes.multi(List.of(new Placements(znodes, Ticker.SYSTEM).create(ShardedTable.PLACED.id(),
                new Placement(ShardedTable.KEY, slots, true, 0, Optional.empty()))));
        repeat(40, () -> send("sharded insert", this::insert));
        repeat(12, () -> send("move", this::move));
        repeat(30, () -> List.of(ShardedTable.values()).forEach(this::read));
    }

    private void repeat(int times, Runnable action) {
        long meanMs = world.plan().chaos().toMillis() / times;
        world.fibers().after(dice.spread(meanMs / 10, meanMs * 3) * MS, () -> {
            if (world.isChaos()) {
                action.run();
                repeat(times, action);
            }
        });
    }

    private String anyShard() {
        return shards.get(dice.between(0, shards.size() - 1));
    }

    private void send(String name, Consumer<ShardProcess> request) {
        world.nodes().get(dice.between(0, world.nodes().size() - 1)).ifUp(process -> process.spawn(name, () -> {
            try {
                request.accept(process.sharded());
            } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
                world.trace(process.process(), name + " failed: " + e.getMessage());
            }
        }));
    }

    private void insert(ShardProcess writer) {
        String token = "sharded-" + nextId;
        List<Long> ids = LongStream.range(nextId, nextId + dice.between(1, 12)).boxed().toList();
        nextId += ids.size();
        model.sending(token, ids);
        Oracle.Outcome outcome = writer.insert(token, ids, anyShard());
        world.judge(() -> model.answered(token, outcome));
        if (outcome == Oracle.Outcome.OK) {
            world.fired(FaultKind.SHARDS);
        }
    }

    private void move(ShardProcess mover) {
        String target = anyShard();
        if (!target.equals(mover.shard())
                && mover.move(dice.oneIn(3) ? ShardedTable.LOOSE : ShardedTable.PLACED, target, dice)) {
            world.fired(FaultKind.MOVE);
        }
    }

    /** Takes snapshots of all shards in one instant, if each has a replica that lacks nothing. They are read and judged later. */
    private void read(ShardedTable table) {
        SortedMap<String, NodeProcess> chosen = new TreeMap<>();
        for (SimulatedNode node : world.nodes()) {
            node.ifUp(process -> {
                if (isWhole(process.sharded(), table) && (!chosen.containsKey(shardOf(node)) || dice.oneIn(2))) {
                    chosen.put(shardOf(node), process);
                }
            });
        }
        if (chosen.size() < shards.size()) {
            return;
        }
        ShardModel.Moment moment = model.now();
        SortedMap<String, List<Long>> shown = new TreeMap<>();
        chosen.forEach((shard, process) -> {
            PartSnapshot snapshot = process.sharded().replica(table).storage().snapshot();
            process.spawn("sharded query", () -> world.judge(() -> {
                shown.put(shard, ids(snapshot));
                if (shown.size() == shards.size()) {
                    moment.require(table, shown);
                }
            }));
        });
    }

    private boolean isWhole(ShardProcess process, ShardedTable table) {
        TableReplica replica = process.replica(table);
        return replica.view().phase() == ReplicaPhase.FOLLOWING
                && replica.view().appliedIndex() >= model.lastIndex(table.path(process.shard()))
                && replica.storage().partSet().stream().allMatch(part -> part.state() == PartState.LOCAL);
    }

    private List<Long> ids(PartSnapshot snapshot) {
        try (snapshot) {
            List<Long> ids = new ArrayList<>();
            for (VisiblePart part : snapshot.parts()) {
                recipe().rows(part, snapshot.mutations().pendingFor(part.fact())).forEach(row -> ids.add(row.id()));
            }
            return ids;
        }
    }

    /** What must still happen in the calm. */
    List<String> unfinished() {
        List<String> open = new ArrayList<>();
        for (ShardedTable table : isOn() ? ShardedTable.values() : new ShardedTable[0]) {
            world.nodes().forEach(node -> node.ifUp(process -> {
                TableReplica replica = process.sharded().replica(table);
                if (!isWhole(process.sharded(), table)) {
                    open.add(node + " lacks parts of " + table + ": " + replica.view());
                }
                replica.storage()
                        .index()
                        .mutations()
                        .unfinished()
                        .forEach(left -> open.add(node + " waits for " + left));
            }));
        }
        return open;
    }

    /** When nothing is unfinished: each replica, together with one of each other shard, has all rows once. On a fiber. */
    void requireAllRows() {
        for (ShardedTable table : isOn() ? ShardedTable.values() : new ShardedTable[0]) {
            SortedMap<String, List<Long>> shown = new TreeMap<>();
            for (SimulatedNode node : world.nodes()) {
                shown.put(shardOf(node), ids(node.running().sharded().replica(table).storage().snapshot()));
                if (shown.size() == shards.size()) {
                    model.now().require(table, shown);
                }
            }
        }
    }
}
