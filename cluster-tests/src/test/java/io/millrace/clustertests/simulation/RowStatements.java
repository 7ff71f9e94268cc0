package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Call;
import io.millrace.coordination.oncluster.QueueNumbers;
import io.millrace.coordination.znode.Znode;
import io.millrace.values.error.ErrorCode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/** The mutations and partition commands that operators send to a MergeTree table that they have taken. */
record RowStatements(World world, StatementClient client, WorldTables tables, Dice dice,
        BiConsumer<String, Runnable> startUser) {

    void delete(StatementKind kind, WorldTable table) {
        long remainder = dice.between(0, 6);
        long lastId = tables.lastId();
        String condition = " WHERE id % 7 = " + remainder + " AND id <= " + lastId;
        send(kind, table,
                named -> kind == StatementKind.DELETE_FROM ? "DELETE FROM " + named + condition
                        : "ALTER TABLE " + named + " DELETE" + condition + " SETTINGS mutations_sync = "
                                + dice.between(0, 1),
                call -> tables.history.deleted(table.name, id -> id % 7 == remainder && id <= lastId, call));
    }

    void truncate(WorldTable table) {
        drop(StatementKind.TRUNCATE, table, _ -> true, named -> "TRUNCATE TABLE " + named);
    }

    void dropPartition(WorldTable table) {
        long partition = anyPartition();
        drop(StatementKind.DROP_PARTITION, table, idsOf(partition),
                named -> "ALTER TABLE " + named + " DROP PARTITION " + partition);
    }

    /** Replaces a table partition by an empty one. */
    void replacePartition(WorldTable table) {
        long partition = anyPartition();
        String empty = createLike(table);
        drop(StatementKind.REPLACE_PARTITION, table, idsOf(partition),
                named -> "ALTER TABLE " + named + " REPLACE PARTITION " + partition + " FROM " + empty
                        + " SETTINGS allow_replace_partition_from_empty_source = 1");
        var _ = tables.drop(StatementKind.DROP_TABLE, empty, true);
    }

    private void drop(StatementKind kind, WorldTable table, LongPredicate ids, UnaryOperator<String> statement) {
        send(kind, table, statement, call -> tables.history.dropped(table.name, ids, call));
    }

    /**
     * @param statement gets the table's name, which ON CLUSTER may follow
     * @param record gets the call, as soon as the statement can take no further effect
     */
    private void send(StatementKind kind, WorldTable table, UnaryOperator<String> statement, Consumer<Call> record) {
        boolean isOnCluster = !dice.oneIn(4);
        long newestBefore = newestOnCluster();
        Call call = client.once(kind, client.anyNode(),
                statement.apply(table.name + (isOnCluster ? " ON CLUSTER default" : "")));
        SqlAnswer answer = client.lastAnswer();
        long newest = newestOnCluster();
        boolean mayBeQueued = isOnCluster && newest > newestBefore;
        // A shard that is leaving when it returns refuses a missed REPLACE PARTITION, as system.distributed_ddl_queue then shows.
        boolean mayBeRefused = kind == StatementKind.REPLACE_PARTITION && !answer.notices().isEmpty();
        if (!call.isOk() && !answer.isInDoubt() && !mayBeQueued) {
            record.accept(Call.FAILED);
        } else if (!world.statementWork().hasHadSeveralShards()) {
            record.accept(call);
        } else if (!isOnCluster) {
            record.accept(Call.unknown(call.earliestNs(), call.latestNs())); // It has reached one shard.
        } else if (call.isOk() && !mayBeRefused) {
            world.counts().succeeded(StatementKind.ON_CLUSTER);
            record.accept(call);
        } else if (!call.hasFailed()) {
            // The shards may run it long after its client has got an error. The operator goes on meanwhile.
            startUser.accept("queue watch", () -> {
                while (tables.areNodesChanging || isPending(newest)) {
                    client.pause(100, 500);
                }
                record.accept(Call.unknown(call.earliestNs(), world.elapsedNs()));
            });
        }
    }

    /** Returns the number of the newest statement in the queue for ON CLUSTER, as ZooKeeper has it. */
    private long newestOnCluster() {
        return world.zooKeeper().read(QueueNumbers.COUNTER).map(Znode::version).orElse(0);
    }

    /** Whether a shard that has a node has yet to finish a statement up to this number. */
    private boolean isPending(long number) {
        return world.nodes()
                .stream()
                .flatMap(node -> world.zooKeeper().children(QueueNumbers.COUNTER + "/queues/" + node.shard()).stream())
                .anyMatch(entry -> Long.parseLong(entry.replace("-rest", "")) <= number);
    }

    /** It rewrites parts, and changes no value. */
    void update(WorldTable table) {
        send(StatementKind.ALTER_UPDATE, table,
                named -> "ALTER TABLE " + named + " UPDATE n = n WHERE id % 2 = 0", _ -> {});
    }

    void optimize(WorldTable table) {
        send(StatementKind.OPTIMIZE, table,
                named -> "OPTIMIZE TABLE " + named + (dice.oneIn(2) ? " FINAL" : ""), _ -> {});
    }

    /** The rows that it names have expired long ago. */
    void modifyTtl(WorldTable table) {
        long remainder = dice.between(0, 6);
        table.expiring = table.expiring.or(id -> id % 7 == remainder);
        tables.history.deleted(table.name, table.expiring, Call.unknown(world.elapsedNs(), Call.NEVER));
        var _ = client.once(StatementKind.MODIFY_TTL, client.anyNode(),
                "ALTER TABLE " + table.name + " MODIFY TTL toDate(id % 2 + 1) DELETE WHERE id % 7 = " + remainder);
    }

    /** Moves a table partition to another table, and back. Both statements go to one node, which must not leave in between. */
    void movePartition(WorldTable table) {
        if (tables.areNodesChanging) {
            return;
        }
        tables.closedCount++;
        long partition = anyPartition();
        String other = createLike(table);
        String move = " MOVE PARTITION " + partition + " TO TABLE ";
        SimulatedNode node = client.anyNode();
        long fromNs = world.elapsedNs();
        var _ = client.once(StatementKind.MOVE_PARTITION, node, "ALTER TABLE " + table.name + move + other);
        SqlAnswer back;
        do {
            client.pause(100, 1_500);
            back = client.ask(StatementKind.MOVE_PARTITION, node, "ALTER TABLE " + other + move + table.name);
            // A node that was behind has copied an earlier definition. Then nothing was moved in the first place.
        } while (!back.isOk() && !back.hasError(ErrorCode.INCOMPATIBLE_COLUMNS, ErrorCode.BAD_ARGUMENTS));
        tables.history.detached(table.name, idsOf(partition), fromNs, world.elapsedNs());
        var _ = tables.drop(StatementKind.DROP_TABLE, other, true);
        tables.closedCount--;
    }

    private String createLike(WorldTable table) {
        String name = tables.newName("spare");
        var _ = tables.createTable(name, " AS " + table.name);
        return name;
    }

    private long anyPartition() {
        return dice.nextLong(tables.lastId() / WorldTables.IDS_PER_PARTITION + 1);
    }

    private static LongPredicate idsOf(long partition) {
        return id -> id / WorldTables.IDS_PER_PARTITION == partition;
    }
}
