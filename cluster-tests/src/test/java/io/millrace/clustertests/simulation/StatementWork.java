package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Anomaly;
import io.millrace.clustertests.history.HistoryChecker;
import io.millrace.clustertests.history.Read;
import io.millrace.clustertests.history.Verdict;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * In a world of statements: operators draw statements at random while clients produce, insert and read. All of them record their calls,
 * and {@link HistoryChecker} judges the history when the faults have ended. An error is always a legal answer. One thread.
 */
final class StatementWork {
    private static final long MS = 1_000_000;
    private static final long WIDE_VALUE = 5_000_000_000L;
    /** The final reads are repeated after these pauses, until they show no row too few or too many. */
    private static final List<Integer> PAUSES_MS = List.of(500, 1_000, 1_500, 3_000, 6_000, 12_000, 24_000);

    private final World world;
    private final Dice dice;
    private final StatementClient client;
    private final WorldTables tables;
    private final StatementLoad load;
    private final DefinitionStatements definitions;
    private final RowStatements rows;
    private final KafkaStatements kafka;
    private final NodeChanges nodes;
    private final boolean beginsWithOneShard;
    private final List<Fibers.Fiber> users = new ArrayList<>();
    private @Nullable SimulatedProcess outside;
    private boolean isSetUp;
    private boolean isJudged;
    private long rowCount;

    StatementWork(World world) {
        this.world = world;
        this.dice = world.dice("statements");
        this.client = new StatementClient(world);
        this.tables = new WorldTables(world, client);
        this.load = new StatementLoad(world, client, tables, this::startUser);
        this.definitions = new DefinitionStatements(world, client, tables, dice);
        this.rows = new RowStatements(world, client, tables, dice, this::startUser);
        this.kafka = new KafkaStatements(world, client, tables, load, definitions, dice);
        this.nodes = new NodeChanges(world, client, tables);
        this.beginsWithOneShard = dice.oneIn(3);
    }

    String firstShardOf(int nodeNumber) {
        return beginsWithOneShard || nodeNumber != 1 ? NodeChanges.FIRST_SHARD : "02";
    }

    boolean hasHadSeveralShards() {
        return nodes.hasHadSeveralShards();
    }

    boolean isSettingUp() {
        return world.plan().hasStatements() && !isSetUp;
    }

    long messageCount() {
        return IntStream.range(0, load.partitionCount()).mapToLong(load::endOffset).sum();
    }

    long rowCount() {
        return rowCount;
    }

    void start() {
        world.nodes().forEach(node -> nodes.noteShard(node.shard()));
        world.kafka().createTopic(JobWork.TOPIC, load.partitionCount());
        outside = world.newProcess("user");
        startUser("setup", this::setUp);
    }

    private void startUser(String name, Runnable body) {
        users.add(world.fibers().start(outside, name, body));
    }

    private void setUp() {
        while (!world.nodes().stream().allMatch(SimulatedNode::isUp)) {
            client.pause(50, 50);
        }
        tables.createFirst();
        isSetUp = true;
        load.start();
        // Each world has some of the kinds only, so that those meet each other often.
        List<StatementKind> kinds = StatementKind.drawn()
                .stream()
                .filter(kind -> kind == StatementKind.CREATE_VIEW || dice.oneIn(3))
                .toList();
        for (int i = dice.between(2, 4); i > 0; i--) {
            startUser("operator-" + i, () -> operate(kinds));
        }
    }

    private void operate(List<StatementKind> kinds) {
        for (client.pause(50, 1_000); world.isChaos(); client.pause(50, 1_000)) {
            StatementKind kind = kinds.get(dice.between(0, kinds.size() - 1));
            world.trace(world.fibers().current().name() + " draws " + kind);
            if (!dice.oneIn(kind == StatementKind.CREATE_VIEW || kind == StatementKind.MODIFY_QUERY ? 6 : 30)) {
                actionOf(kind).run();
                continue;
            }
            // A node misses the statement, and gets an INSERT as soon as the statement is acknowledged.
            SimulatedNode behind = client.anyNode();
            tables.cutOff(behind);
            actionOf(kind).run();
            startUser("insert", () -> load.insert(behind, tables.base, 0));
        }
    }

    private Runnable actionOf(StatementKind kind) {
        Predicate<WorldTable> stored = table -> table.kind == WorldTable.Kind.MERGE_TREE;
        Predicate<WorldTable> storedLeaf = stored.and(tables::isLeaf).and(table -> !table.hasDeadLetters);
        Predicate<WorldTable> fed = table -> table.view != null;
        // A Kafka table consumes only while it has a view, and the history does not record that.
        Predicate<WorldTable> stoppable = fed.and(table -> !table.equals(tables.base) && !table.hasDeadLetters);
        Predicate<WorldTable> output = table -> table.kind == WorldTable.Kind.OUTPUT && table.view != null;
        Runnable createView = () -> definitions.createView("");
        return switch (kind) {
            case CREATE_VIEW -> createView;
            case DROP_VIEW -> on(stoppable.and(stored), tables::dropView, createView);
            case DETACH_VIEW -> on(stoppable, definitions::detachView, createView);
            case UNDROP_VIEW -> on(stoppable.and(stored), definitions::undropView, createView);
            case RENAME_VIEW -> on(stoppable, table -> definitions.rename(kind, table.viewName), createView);
            case MODIFY_QUERY -> on(fed, definitions::modifyQuery, createView);
            case DROP_TABLE -> on(storedLeaf, tables::drop, createView);
            case REUSE_UUID -> on(storedLeaf, definitions::reuseUuid, createView);
            case DETACH_TABLE -> on(table -> table.kind != WorldTable.Kind.OUTPUT || table.view != null,
                    definitions::detachTable, createView);
            case UNDROP_TABLE -> on(storedLeaf, definitions::undropTable, createView);
            case RENAME_TABLE -> on(stored, table -> definitions.rename(kind, table.name), createView);
            case EXCHANGE_TABLES -> on(storedLeaf.and(fed).and(table -> table.view.version() == 1 && table.isReadable),
                    definitions::exchange, createView);
            case ADD_COLUMN -> on(stored, definitions::addColumn, createView);
            case POPULATE -> definitions::populate;
            case REBUILD -> on(stored, definitions::rebuild, createView);
            case REBUILD_WITH_WIDER_TYPE -> () -> definitions.rebuildWithWiderType(table -> startUser("insert", () -> {
                client.pause(2, 30); // about as long as a ROLLBACK takes
                load.insert(client.anyNode(), table, WIDE_VALUE);
            }));
            case REPROCESS -> on(definitions::mayReprocess, definitions::reprocess, createView);
            case ALTER_DELETE, DELETE_FROM -> on(stored, table -> rows.delete(kind, table), createView);
            case ALTER_UPDATE -> on(stored, rows::update, createView);
            case MODIFY_TTL -> on(stored, rows::modifyTtl, createView);
            case TRUNCATE -> on(stored, rows::truncate, createView);
            case OPTIMIZE -> on(stored, rows::optimize, createView);
            case DROP_PARTITION -> on(stored, rows::dropPartition, createView);
            case MOVE_PARTITION -> on(stored, rows::movePartition, createView);
            case REPLACE_PARTITION -> on(stored, rows::replacePartition, createView);
            case SEEK -> kafka::seek;
            case CREATE_PIPELINE -> kafka::createPipeline;
            case REPLAY_DEAD_LETTERS -> on(table -> table.hasDeadLetters, kafka::replay, kafka::createPipeline);
            case CREATE_OUTPUT -> kafka::createOutput;
            case FLUSH_OUTBOX -> on(output, kafka::flush, kafka::createOutput);
            case DROP_OUTPUT -> on(output, kafka::dropOutput, kafka::createOutput);
            case ADD_REPLICA -> () -> nodes.exclusively(nodes::addReplica);
            case ADD_SHARD -> () -> nodes.exclusively(nodes::addShard);
            case DROP_REPLICA -> () -> nodes.exclusively(nodes::dropReplica);
            case DROP_SHARD_THAT_RETURNS -> () -> nodes.exclusively(() -> nodes.dropShardThatReturns(
                    () -> Stream.of(StatementKind.REBUILD, StatementKind.POPULATE)
                            .forEach(job -> startUser("job operator", actionOf(job)))));
            case GIVE_UP_SHARD -> () -> nodes.exclusively(nodes::giveUpShard);
            case REBALANCE -> () -> nodes.exclusively(nodes::rebalance);
            case REBALANCE_REMOVE_SHARD -> () -> nodes.exclusively(nodes::removeShard);
            case INSERT, INSERT_WITH_TOKEN, REPEATED_INSERT, QUORUM_INSERT, STRICT_INSERT, REFUSED_TOKEN,
                    READ_OWN_SHARD, READ_ALL_SHARDS,
                    READ_SEVERAL_TARGETS, STRICT_READ, CREATE_TABLE, ATTACH_VIEW, ATTACH_TABLE,
                    DROP_COLUMN, ROLLBACK, COMMIT, CANCEL_JOB, ON_CLUSTER, STOP_REBALANCE ->
                throw new IllegalArgumentException(kind + " is not drawn");
        };
    }

    /** @param otherwise creates such a table for the next time, if no free one is there */
    private Runnable on(Predicate<WorldTable> wanted, Consumer<WorldTable> change, Runnable otherwise) {
        return () -> {
            if (!tables.change(wanted, change)) {
                otherwise.run();
            }
        };
    }

    /** Some INSERTs take long between their plan and their commit, so that other statements fall in between. */
    void reached(SimulatedNode node, String failpoint) {
        if (world.plan().hasStatements() && world.isChaos() && isSetUp
                && failpoint.equals(ReplicaFailpoints.BEFORE_PREPARE) && dice.oneIn(8)) {
            world.trace(node + " is slow at " + failpoint);
            client.pause(50, 2_000);
        }
    }

    /** What must still happen in the calm. Starts the final reads once the users are done. */
    List<String> unfinished() {
        users.removeIf(user -> !user.isAlive());
        List<String> open = new ArrayList<>();
        users.forEach(user -> open.add(user.name() + " is not done; its last statement: "
                + client.clients().lastStatementOf(user.name()) + "; its last failure: "
                + client.clients().lastFailureOf(user.name())));
        if (!open.isEmpty()) {
            open.addAll(JobOperator.openJobTexts(world));
        }
        if (open.isEmpty() && !isJudged) {
            isJudged = true;
            world.nodes().forEach(node -> node.ifUp(process -> process.sql().freeDroppedTables()));
            startUser("judge", this::judge);
            open.add("the history is judged");
        }
        return open;
    }

    private void judge() {
        Verdict verdict = verdict();
        for (int pauseMs : PAUSES_MS) {
            if (verdict.anomalies().stream().allMatch(StatementWork::isForGood)) {
                break;
            }
            world.fibers().delay(pauseMs * MS);
            verdict = verdict();
        }
        rowCount = verdict.rowCount();
        world.counts().partlyShown(verdict.partlyShownCount());
        verdict.anomalies().forEach(anomaly -> world.trace(anomaly.toString()));
        verdict.anomalies()
                .stream()
                .min(Comparator.comparing(anomaly -> anomaly.kind() == Anomaly.Kind.SHORT_ANSWER))
                .ifPresent(anomaly -> world.report(new Violation(violationOf(anomaly.kind()), anomaly.message())));
    }

    /** The other kinds may only show that a consumer, an outbox, a mutation or a replica has not caught up yet. */
    private static boolean isForGood(Anomaly anomaly) {
        return anomaly.kind() == Anomaly.Kind.DUPLICATE || anomaly.kind() == Anomaly.Kind.SHORT_ANSWER;
    }

    private static Violation.Kind violationOf(Anomaly.Kind kind) {
        return switch (kind) {
            case LOST_ROW -> Violation.Kind.LOST_WRITE;
            case SHORT_ANSWER -> Violation.Kind.STALE_READ;
            case DUPLICATE -> Violation.Kind.DUPLICATE;
            case UNEXPECTED_ROW -> Violation.Kind.ABORTED_READ;
            case WRONG_VALUE -> Violation.Kind.CORRUPT;
        };
    }

    /** Replays the dead letters, and reads every table on every node. No read may fail or have to excuse itself any more. */
    private Verdict verdict() {
        for (WorldTable table : tables.live(each -> each.hasDeadLetters)) {
            while (!kafka.replay(table)) {
                client.pause(1_000, 2_000);
            }
        }
        List<WorldTable> stored = tables.live(table -> table.kind == WorldTable.Kind.MERGE_TREE);
        List<Read> reads = new ArrayList<>();
        for (SimulatedNode node : world.nodes()) {
            reads.add(finalRead(stored, node, Read.Scope.OWN_SHARD));
            if (hasHadSeveralShards()) {
                reads.add(finalRead(stored, node, Read.Scope.ALL_SHARDS));
            }
        }
        tables.live(table -> table.kind == WorldTable.Kind.OUTPUT).forEach(table -> reads.add(load.readTopic(table)));
        return HistoryChecker.judge(tables.history, reads);
    }

    private Read finalRead(List<WorldTable> stored, SimulatedNode node, Read.Scope scope) {
        while (true) {
            Optional<Read> read = load.read(stored, node, scope, false).filter(each -> !each.admitsMissingRows());
            if (read.isPresent()) {
                return read.get();
            }
            client.pause(1_000, 2_000);
        }
    }
}
