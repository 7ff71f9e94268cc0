package io.millrace.clustertests.simulation;

import io.millrace.clustertests.simulation.ViewSources.Cut;
import io.millrace.clustertests.simulation.Violation.Kind;
import io.millrace.database.refresh.RefreshFailpoints;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * In a world of views: clients change orders and customers on two shards, operators mutate, truncate, optimize and rebalance them, and readers
 * ask the {@linkplain ModelView incremental views} on all nodes. {@link ViewChecker} judges each answer. An error is always a legal one. One thread.
 */
final class ViewWork {
    private static final long MS = 1_000_000;
    /**
     * After the last change, the views have this long to show it on all nodes. Nobody asks them for a round meanwhile. It is less than the minute
     * after which a stuck view loses its cursors, and is healed by a full computation.
     */
    private static final long CATCH_UP_MS = 45_000;
    private static final int FIRST_SHARD_WEIGHT = 3;
    private static final Set<String> SLOW_STEPS = Set.of(RefreshFailpoints.AFTER_CLAIM, RefreshFailpoints.AFTER_QUERY,
            RefreshFailpoints.BEFORE_COMMIT, RefreshFailpoints.AFTER_COMMIT, ReplicaFailpoints.BEFORE_FETCH);

    private record Replica(String node, ModelView view) {}

    private final World world;
    private final Dice dice;
    private final StatementClient client;
    private final ViewSources sources = new ViewSources();
    private final ViewChecker checker = new ViewChecker(sources);
    private final ViewChanges changes;
    /** What a node has shown of a view. It must never go back behind that. */
    private final Map<Replica, Cut> shown = new HashMap<>();
    private final List<Fibers.Fiber> users = new ArrayList<>();
    private @Nullable SimulatedProcess outside;
    private int secondShardWeight = FIRST_SHARD_WEIGHT;
    private boolean isRebalancing;
    private boolean isSetUp;
    private boolean isJudged;
    private long rowCount;

    ViewWork(World world) {
        this.world = world;
        this.dice = world.dice("views");
        this.client = new StatementClient(world);
        this.changes = new ViewChanges(client, sources, dice.split("changes"));
    }

    boolean isSettingUp() {
        return world.plan().hasViews() && !isSetUp;
    }

    /** The rows of all answers that were judged. */
    long rowCount() {
        return rowCount;
    }

    /** What the configuration of a node that starts now says of its shard. */
    OptionalInt weightOf(String shard) {
        return !world.plan().hasViews() ? OptionalInt.empty()
                : OptionalInt.of(shard.equals(NodeChanges.FIRST_SHARD) ? FIRST_SHARD_WEIGHT : secondShardWeight);
    }

    void start() {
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
        changes.createTables();
        for (int i = dice.between(0, 6); i > 0; i--) {
            changes.insertOrders();
            changes.insertCustomer();
        }
        if (dice.oneIn(4)) {
            startUser("creator", changes::createViews); // beside the faults
        } else {
            changes.createViews();
        }
        isSetUp = true;
        for (int i = 0; i < 2; i++) {
            repeat("orders-" + i, 50, 1_500, changes::insertOrders);
            repeat("reader-" + i, 50, 600, this::readAny);
        }
        repeat("customers", 100, 2_000, changes::insertCustomer);
        // Each world has some of the kinds only. One with none has long rows of incremental rounds.
        List<Runnable> kinds = List
                .<Runnable> of(changes::mutateOrders, changes::deleteCustomer, changes::truncate, changes::optimize,
                        this::rebalance)
                .stream()
                .filter(_ -> dice.oneIn(2))
                .toList();
        for (int i = kinds.isEmpty() ? 0 : dice.between(1, 2); i > 0; i--) {
            repeat("operator-" + i, 500, 6_000, () -> kinds.get(dice.between(0, kinds.size() - 1)).run());
        }
    }

    private void repeat(String name, int fromMs, int toMs, Runnable action) {
        startUser(name, () -> {
            for (client.pause(fromMs, toMs); world.isChaos(); client.pause(fromMs, toMs)) {
                action.run();
            }
        });
    }

    /** Restarts the second shard with another weight, so that there are slots to move. */
    private void rebalance() {
        if (isRebalancing) {
            return;
        }
        isRebalancing = true;
        secondShardWeight = secondShardWeight > FIRST_SHARD_WEIGHT ? 1 : dice.between(6, 20);
        SimulatedNode second = world.nodes().get(1);
        second.ifUp(_ -> second.stop(() -> second.restartAfter(10 * MS)));
        while (!second.isUp()) {
            client.pause(50, 200);
        }
        var _ = client.untilOk(StatementKind.REBALANCE, "SYSTEM START SHARD REBALANCE");
        SqlAnswer running;
        do {
            client.pause(500, 1_500);
            running = client.clients()
                    .ask(client.anyNode(), "SELECT countIf(state = 'RUNNING'), sum(moves) FROM system.rebalance");
        } while (!running.isOk() || running.rows().getFirst().getFirst() > 0);
        if (running.rows().getFirst().getLast() > 0) {
            world.fired(FaultKind.MOVE);
        }
        isRebalancing = false;
    }

    /** Some rounds take long, so that changes, faults and the rounds of other nodes fall between their steps. So do some fetches, so that replicas lag. */
    void reached(SimulatedNode node, String failpoint) {
        if (world.isChaos() && isSetUp && SLOW_STEPS.contains(failpoint) && dice.oneIn(12)) {
            world.trace(node + " is slow at " + failpoint);
            client.pause(100, 2_500);
        }
    }

    private void readAny() {
        var _ = read(client.anyNode(), List.of(ModelView.values()).get(dice.between(0, ModelView.values().length - 1)),
                dice.oneIn(5));
    }

    /**
     * Reads a view and judges the answer. Empty after an error.
     *
     * @param waits whether to ask for a round first. The answer must then have every acknowledged change, unless it has a notice
     */
    private Optional<List<List<Long>>> read(SimulatedNode node, ModelView view, boolean waits) {
        Replica replica = new Replica(node.name(), view);
        Cut before = shown.getOrDefault(replica, Cut.FIRST);
        Cut acknowledged = sources.acknowledged();
        SqlAnswer answer = client.ask(waits ? StatementKind.STRICT_READ : StatementKind.READ_OWN_SHARD, node,
                "SELECT * FROM " + view.sqlName() + (waits ? " SETTINGS wait_for_kafka = 1" : ""));
        if (!answer.isOk()) {
            return Optional.empty();
        }
        rowCount += answer.rows().size();
        Cut floor = waits && answer.notices().isEmpty() ? before.max(acknowledged) : before;
        world.judge(() -> shown.merge(replica,
                checker.requireLegal(node + (answer.notices().isEmpty() ? "" : ", with a notice,"), view,
                        answer.rows(), floor),
                Cut::max));
        return Optional.of(answer.rows());
    }

    /** What must still happen in the calm. Starts the final reads once the users are done. */
    List<String> unfinished() {
        users.removeIf(user -> !user.isAlive());
        if (users.isEmpty() && !isJudged) {
            isJudged = true;
            startUser("judge", this::judge);
        }
        return users.stream()
                .map(user -> user.name() + " is not done; its last statement: "
                        + client.clients().lastStatementOf(user.name()) + "; its last failure: "
                        + client.clients().lastFailureOf(user.name()))
                .toList();
    }

    /** The second change shows that the views still run, even if they had nothing to catch up with. */
    private void judge() {
        awaitLastState();
        changes.insertOrders();
        changes.insertCustomer();
        awaitLastState();
    }

    private void awaitLastState() {
        long deadlineNs = world.elapsedNs() + CATCH_UP_MS * MS;
        for (SimulatedNode node : world.nodes()) {
            for (ModelView view : ModelView.values()) {
                await(node + " " + view, view, () -> read(node, view, false), deadlineNs);
            }
        }
        SimulatedNode node = client.anyNode();
        await("the log on " + node, ModelView.SPENDING, () -> replayLog(node), deadlineNs);
    }

    private void await(String what, ModelView view, Supplier<Optional<List<List<Long>>>> read,
            long deadlineNs) {
        for (Optional<List<List<Long>>> rows = read.get(); rows.filter(found -> checker.isLast(view, found))
                .isEmpty(); rows = read.get()) {
            if (world.elapsedNs() > deadlineNs) {
                world.report(new Violation(Kind.STUCK,
                        CATCH_UP_MS / 1000 + " s after the last change, " + what + " has "
                                + rows.map(List::toString).orElseGet(() -> client.clients().lastFailureOf("judge"))
                                + ", and the tables give " + checker.lastRows(view)));
                return;
            }
            client.pause(500, 1_500);
        }
    }

    /** Empty after an error, and if the answer says that it may be incomplete. */
    private Optional<List<List<Long>>> replayLog(SimulatedNode node) {
        SqlAnswer log = client.ask(StatementKind.READ_ALL_SHARDS, node,
                "SELECT customer, accounts, amount, stamps, _version, _deleted FROM changes_all");
        if (!log.isOk() || !log.notices().isEmpty()) {
            return Optional.empty();
        }
        rowCount += log.rows().size();
        List<List<Long>> rows = new ArrayList<>();
        world.judge(() -> rows.addAll(checker.replay(node.name(), log.rows())));
        return Optional.of(rows);
    }
}
