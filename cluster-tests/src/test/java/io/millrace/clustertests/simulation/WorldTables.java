package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.history.History;
import io.millrace.clustertests.history.RecordedView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a world of statements. Each has the columns {@code id} and {@code n}. Clients insert into {@code base}, a view copies the
 * topic there, and all other tables hang on these two. One thread.
 */
final class WorldTables {
    static final int IDS_PER_PARTITION = 32;
    private static final int MAX_TABLES = 8;

    final History history = new History();
    final WorldTable queue = new WorldTable("queue", "queue", WorldTable.Kind.INPUT);
    final WorldTable base = new WorldTable("base", "base", WorldTable.Kind.MERGE_TREE);
    /** How many operators have rows that only one node can bring back, such as those of a detached table. */
    int closedCount;
    /** Whether an operator is adding or removing nodes, or running a rebalance. */
    boolean areNodesChanging;

    private final World world;
    private final StatementClient client;
    private final Dice dice;
    private final List<WorldTable> all = new ArrayList<>(List.of(queue, base));
    /** Without sharding keys no shard has slots, so a shard can be removed with its rows. */
    private final boolean hasShardingKeys;
    private int nameCount;
    private long lastId;

    WorldTables(World world, StatementClient client) {
        this.world = world;
        this.client = client;
        this.dice = world.dice("world tables");
        this.hasShardingKeys = dice.oneIn(2);
    }

    long nextId() {
        return ++lastId;
    }

    long lastId() {
        return lastId;
    }

    String newName(String start) {
        return start + ++nameCount;
    }

    List<WorldTable> live(Predicate<WorldTable> wanted) {
        return all.stream().filter(table -> !table.isDropped && wanted.test(table)).toList();
    }

    Optional<WorldTable> any(Predicate<WorldTable> wanted) {
        List<WorldTable> found = live(wanted);
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(dice.between(0, found.size() - 1)));
    }

    boolean isFull() {
        return live(_ -> true).size() >= MAX_TABLES;
    }

    /** Whether no view reads it. */
    boolean isLeaf(WorldTable table) {
        return !table.equals(base) && live(other -> table.equals(other.source)).isEmpty();
    }

    /** Changes a table that no other operator is changing. Returns false if there is none. */
    boolean change(Predicate<WorldTable> wanted, Consumer<WorldTable> change) {
        Optional<WorldTable> found = any(table -> !table.isTaken && wanted.test(table));
        found.ifPresent(table -> {
            table.isTaken = true;
            change.accept(table);
            table.isTaken = false;
        });
        return found.isPresent();
    }

    void createFirst() {
        createInput(queue, JobWork.GROUP);
        base.source = queue;
        create(base, "", "UInt64", hasShardingKeys);
        createView(base);
        List.of(queue, base).forEach(this::release);
    }

    /** The table is taken, and exists only in this list so far. */
    WorldTable add(String name, String sqlName, WorldTable.Kind kind, @Nullable WorldTable source) {
        WorldTable table = new WorldTable(name, sqlName, kind);
        table.source = source;
        all.add(table);
        return table;
    }

    WorldTable addMergeTree(@Nullable WorldTable source, String uuidClause) {
        String name = newName("t");
        WorldTable table = add(name, name, WorldTable.Kind.MERGE_TREE, source);
        create(table, uuidClause, source == null ? "UInt32" : "UInt64",
                source != null && hasShardingKeys && dice.oneIn(2));
        return table;
    }

    /** A new table is there for all operators from now on. */
    void release(WorldTable table) {
        table.isTaken = false;
        table.takesViews = table.equals(queue) || (table.kind == WorldTable.Kind.MERGE_TREE && table.view != null);
    }

    private void create(WorldTable table, String uuidClause, String valueType, boolean hasDistributed) {
        createTable(table.name, uuidClause + onCluster() + " (id UInt64, n " + valueType + ") ENGINE = "
                + (dice.oneIn(2) ? "Replicated" : "") + "MergeTree PARTITION BY intDiv(id, " + IDS_PER_PARTITION
                + ") ORDER BY id");
        if (hasDistributed) {
            createTable(table.distributedName(),
                    " (id UInt64, n UInt64) ENGINE = Distributed(default, default, " + table.name + ", id)");
            table.hasDistributed = true;
        }
        table.isReadable = true;
    }

    void createInput(WorldTable table, String group) {
        history.addKafkaTable(table.name, createTable(table.sqlName, " (id UInt64) ENGINE = Kafka('broker:1', '"
                + JobWork.TOPIC + "', '" + group + "', 'CSV') SETTINGS kafka_flush_interval_ms = "
                + dice.spread(200, 1_500)));
    }

    Call createTable(String name, String definition) {
        return client.until(StatementKind.CREATE_TABLE, "CREATE TABLE " + name + definition,
                catalog -> StatementClient.entry(catalog, name).isPresent());
    }

    /** The statement up to where POPULATE may stand. */
    String createViewTo(WorldTable table) {
        return "CREATE MATERIALIZED VIEW " + table.viewName + onCluster() + " TO "
                + (table.hasDistributed ? table.distributedName() : table.name);
    }

    void createView(WorldTable table) {
        table.view = history.addView(table.source.name, table.name,
                client.until(StatementKind.CREATE_VIEW, createViewTo(table) + " AS " + table.query(1),
                        catalog -> StatementClient.entry(catalog, table.viewName).isPresent()));
    }

    Call drop(StatementKind kind, String name, boolean mayBeSync) {
        return client.untilOk(kind,
                "DROP TABLE IF EXISTS " + name + onCluster() + (mayBeSync && dice.oneIn(2) ? " SYNC" : ""));
    }

    void dropView(WorldTable table) {
        RecordedView view = table.view;
        if (view != null) {
            view.stopped(drop(StatementKind.DROP_VIEW, table.viewName, true));
            table.view = null;
        }
    }

    /** Drops a table that no view reads, with its own view. */
    void drop(WorldTable table) {
        table.takesViews = false;
        dropView(table);
        table.isReadable = false;
        if (table.hasDistributed) {
            var _ = drop(StatementKind.DROP_TABLE, table.distributedName(), true);
        }
        var _ = drop(StatementKind.DROP_TABLE, table.sqlName, true);
        table.isDropped = true;
    }

    /** It changes nothing for a definition, which is always for all nodes. */
    String onCluster() {
        return dice.oneIn(4) ? " ON CLUSTER default" : "";
    }

    /** Unless the world is a healthy one, lets a node miss what follows: it stands still, or loses ZooKeeper. */
    void cutOff(SimulatedNode node) {
        if (world.isChaos() && !world.plan().faults().isEmpty()) {
            long ns = world.plan().sessionTimeout().toNanos() + dice.between(300, 3_000) * 1_000_000L;
            if (dice.oneIn(2)) {
                world.fired(FaultKind.PAUSE_PAST_SESSION);
                node.pause(ns);
            } else {
                world.fired(FaultKind.ZK_OUTAGE);
                node.zooKeeperAway(ns);
            }
        }
    }
}
