package io.millrace.coordination.oncluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.memory.TestLoops;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An order's statement lists its changes. Each commits one znode with its name, and fails if that is "fail". */
final class ClusterQueueRunnerTest {

    private final MemoryZooKeeper service = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ManualTicker ticker = new ManualTicker();
    private final Node initiator = new Node("a1", "a");
    private int starts;

    /** As kill -9: nothing catches it. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final class Node implements ClusterWork, Threads {
        final MemoryZnodes znodes = service.connect();
        final String shard;
        final ClusterQueue orders;
        final ClusterQueueRunner runner;
        final List<Runnable> rests = new ArrayList<>();
        final Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofSeconds(1));
        Consumer<String> atFailpoint = _ -> {};
        long ddlIndex;
        long endOfTable = 7;

        Node(String name, String shard) {
            this.shard = shard;
            WriterFence fence = WriterFence.open(znodes, ticker, name, name, name + starts++, Duration.ofSeconds(1));
            Topologies topologies = Topologies.of(znodes, ticker, fence, shard);
            topologies.enter();
            var _ = new Members(znodes, ephemerals)
                    .register(NodeInfo.of(name, name, fence.instanceId(), "0", 0, Map.of(), Map.of("shard", shard)));
            orders = new ClusterQueue(znodes, fence);
            runner = new ClusterQueueRunner(orders, shard, topologies, this, TestLoops.on(this),
                    point -> atFailpoint.accept(point), (_, e) -> {
                        throw new AssertionError(e);
                    });
            var _ = runner.lookForBacklog();
            runner.start(this, () -> {});
        }

        void step() {
            try {
                var _ = runner.step();
            } catch (RetriableException | ConflictException | UnknownOutcomeException _) {
                // The next step tries again, as in the runner's loop.
            }
        }

        void runAll() {
            for (int i = 0; i < 20; i++) {
                step();
                while (!rests.isEmpty()) {
                    rests.removeFirst().run();
                }
            }
        }

        void kill() {
            long session = znodes.sessionId();
            znodes.kill();
            service.endSession(session);
        }

        @Override
        public long ddlIndex() {
            return ddlIndex;
        }

        @Override
        public void change(ClusterStatement order, Consumer<List<Runnable>> make) {
            make.accept(Stream.of(order.statement().split(" ")).<Runnable> map(name -> () -> commit(name)).toList());
        }

        private void commit(String name) {
            if (name.equals("fail")) {
                throw new IllegalArgumentException("as asked");
            }
            String text = name.equals("drop") ? name + ClusterTask.upTo(endOfTable) : name;
            znodes.ensurePath("/effects/" + shard);
            List<ZnodeOp> ops = new ArrayList<>(ClusterTask.marks());
            ops.add(new ZnodeOp.Create("/effects/" + shard + "/e", text, CreateMode.PERSISTENT_SEQUENTIAL));
            atFailpoint.accept("commit");
            orders.fence().writeOnce(ops);
        }

        @Override
        public void rest(ClusterStatement order, OptionalLong logged) {}

        @Override
        public DdlResult describe(Throwable failure) {
            return new DdlResult(36, failure.getMessage());
        }

        @Override
        public boolean mayPass(Throwable failure) {
            return !(failure instanceof IllegalArgumentException);
        }

        @Override
        public void cancel() {}

        /** The test is the thread {@code orders}, and runs the rests when it likes. */
        @Override
        public Task start(String name, Runnable body) {
            if (!name.equals("orders")) {
                rests.add(body);
            }
            return new Task() {
                @Override
                public void interrupt() {}

                @Override
                public boolean join(Duration timeout) {
                    return !isAlive();
                }

                @Override
                public boolean isAlive() {
                    return rests.contains(body);
                }
            };
        }

        @Override
        public Signal newSignal() {
            return Threads.PLATFORM.newSignal();
        }
    }

    private long log(String statement, long ddlIndex, boolean isForEachReplica, String lane) {
        return initiator.orders
                .log(new ClusterStatement(UUID.randomUUID().toString(), "a1", statement, ddlIndex, List.of("b"),
                        isForEachReplica, lane, Map.of()), Deadline.after(ticker, Duration.ofSeconds(5)));
    }

    private long log(String statement) {
        return log(statement, 0, false, "");
    }

    private List<String> effects() {
        return service.dump().subMap("/effects/b/", "/effects/b0").values().stream().toList();
    }

    private Optional<DdlResult> result(long number) {
        return initiator.orders.progress(number, List.of("b")).get("b").result();
    }

    @ParameterizedTest
    @ValueSource(strings = {OnClusterFailpoints.AFTER_CLAIM, "commit",
        OnClusterFailpoints.AFTER_CHANGE, OnClusterFailpoints.AFTER_RELEASE, OnClusterFailpoints.BEFORE_RESULT,
        OnClusterFailpoints.AFTER_RESULT})
    void anotherReplicaGoesOnAfterAKillAndRepeatsNothing(String point) {
        Node first = new Node("b1", "b");
        Node second = new Node("b2", "b");
        long number = log("x y");
        log("z");
        first.atFailpoint = reached -> {
            if (reached.equals(point)) {
                throw new Killed();
            }
        };
        assertThatThrownBy(first::runAll).isInstanceOf(Killed.class);
        first.kill();
        second.runAll();
        assertThat(effects()).containsExactly("x", "y", "z");
        assertThat(result(number)).contains(DdlResult.OK);
    }

    @ParameterizedTest
    @EnumSource(MultiFault.class)
    void anyOneRequestOrReplyMayBeLost(MultiFault fault) {
        Node node = new Node("b1", "b");
        List<String> expected = new ArrayList<>();
        for (int healthy = 0; healthy < 8; healthy++) {
            List<MultiFault> faults = new ArrayList<>(Collections.nCopies(healthy, MultiFault.NONE));
            faults.add(fault);
            initiator.znodes.failNextMulti(fault);
            long number = log("x y");
            node.znodes.failNextMulti(faults);
            node.runAll();
            service.deliverDelayed();
            node.runAll();
            expected.addAll(List.of("x", "y"));
            assertThat(effects()).isEqualTo(expected);
            assertThat(result(number)).contains(DdlResult.OK);
        }
    }

    @Test
    void aPausedReplicaCommitsNothingAfterAnotherHasTakenOver() {
        Node paused = new Node("b1", "b");
        Node other = new Node("b2", "b");
        long number = log("x");
        paused.atFailpoint = point -> {
            if (point.equals("commit")) {
                paused.znodes.expire();
                other.runAll();
                paused.znodes.reconnect();
            }
        };
        paused.runAll();
        assertThat(effects()).containsExactly("x");
        assertThat(result(number)).contains(DdlResult.OK);
    }

    @Test
    void aDropThatIsRunAgainKeepsItsBound() {
        Node first = new Node("b1", "b");
        Node second = new Node("b2", "b");
        log("drop");
        first.atFailpoint = point -> {
            if (point.equals(OnClusterFailpoints.AFTER_CHANGE)) {
                throw new Killed();
            }
        };
        assertThatThrownBy(first::runAll).isInstanceOf(Killed.class);
        first.kill();
        second.endOfTable = 9;
        second.runAll();
        assertThat(effects()).containsExactly("drop7", "drop7");
    }

    @Test
    void anOrderInPlaceIsNotLoggedOnceADdlStatementHasComeFirst() {
        DdlLog ddl = new DdlLog(initiator.znodes, initiator.orders.fence());
        Deadline deadline = Deadline.after(ticker, Duration.ofSeconds(5));
        LoggedStatement revoke = LoggedStatement.of("t", "a1", "REVOKE", Map.of());
        LongFunction<Optional<Long>> logAt = index -> initiator.orders
                .logInPlace(new ClusterStatement("o" + index, "a1", "x", index, List.of("b"), false, "", Map.of()),
                        deadline);

        List<ZnodeOp> atStart = List.of(ddl.endsAt(DdlLog.START).orElseThrow());
        long first = ddl.append(revoke, deadline);
        assertThatThrownBy(() -> initiator.znodes.multi(atStart)).isInstanceOf(ConflictException.class);
        assertThat(logAt.apply(DdlLog.START)).isEmpty();
        assertThat(logAt.apply(first)).contains(1L);

        List<ZnodeOp> atFirst = List.of(ddl.endsAt(first).orElseThrow());
        initiator.znodes.multi(ddl.appendingAfter(first, revoke).orElseThrow());
        assertThatThrownBy(() -> initiator.znodes.multi(atFirst)).isInstanceOf(ConflictException.class);
        assertThat(logAt.apply(first)).isEmpty();
        assertThat(initiator.orders.numbers()).containsExactly(1L);
    }

    @Test
    void aBacklogHoldsRowsMovesAndLaterDdlButARestDoesNot() {
        long number = log("x", 5, false, "");
        Node node = new Node("b1", "b");
        node.runAll();
        assertThat(effects()).as("the DDL log comes first").isEmpty();
        assertThat(node.runner.backlog()).isPresent();
        assertThat(node.runner.lastDdlIndex()).isEqualTo(5);
        assertThat(node.orders.settled(Set.of("a", "b"))).isEmpty();

        node.ddlIndex = 5;
        node.step();
        node.step();
        assertThat(result(number)).isEmpty();
        assertThat(node.runner.backlog()).isEmpty();
        assertThat(node.runner.lastDdlIndex()).isEqualTo(Long.MAX_VALUE);
        List<ZnodeOp> check = List.of(node.orders.settled(Set.of("a", "b")).orElseThrow());
        node.znodes.multi(check);
        log("y");
        assertThatThrownBy(() -> node.znodes.multi(check)).isInstanceOf(ConflictException.class);

        node.znodes.disconnect();
        node.znodes.reconnect();
        assertThat(node.runner.backlog()).isPresent();
    }

    @Test
    void aBlockWaitsForAnOrderThatWasLoggedWhileItsNodeHadNoSession() {
        Node node = new Node("b1", "b");
        node.runAll();
        CommitGuard guard = node.runner.newBacklogGuard();
        List<ZnodeOp> check = guard.ops(Map.of());
        node.znodes.multi(check);

        node.znodes.expire();
        log("x");
        assertThatThrownBy(() -> node.znodes.multi(check)).isInstanceOf(ConflictException.class);
        guard.failed(QueueEntry.HEAD);
        assertThatThrownBy(() -> guard.ops(Map.of())).isInstanceOf(RetriableException.class);

        node.ephemerals.round();
        node.runAll();
        assertThat(effects()).containsExactly("x");
        assertThat(guard.ops(Map.of())).isEmpty();
        node.znodes.multi(node.runner.newBacklogGuard().ops(Map.of()));
    }

    @Test
    void aBlockOfTheOnlyShardWaitsForAnOrderOfAShardThatHasComeWhileItsNodeStoodStill() {
        initiator.runAll();
        List<ZnodeOp> check = initiator.runner.newBacklogGuard().ops(Map.of());

        initiator.znodes.expire();
        var _ = new Node("b1", "b").orders.log(
                new ClusterStatement("token", "b1", "x", 5, List.of("a"), false, "", Map.of()),
                Deadline.after(ticker, Duration.ofSeconds(5)));

        assertThatThrownBy(() -> initiator.znodes.multi(check)).isInstanceOf(ConflictException.class);
        assertThat(initiator.runner.lastDdlIndex()).isEqualTo(5);
    }

    @Test
    void aNodeWithoutABacklogTakesABlockBeforeItsFirstStep() {
        initiator.znodes.multi(initiator.runner.newBacklogGuard().ops(Map.of()));

        log("x");
        Node late = new Node("b1", "b");
        assertThatThrownBy(() -> late.znodes.multi(late.runner.newBacklogGuard().ops(Map.of())))
                .isInstanceOf(ConflictException.class);
    }

    @Test
    void aBlockDoesNotWaitForAnOrderWhoseInitiatorWaitsForTheShard() {
        Node node = new Node("b1", "b");
        node.runAll();
        log("x", 5, false, "");
        node.runAll();

        CommitGuard guard = node.runner.newBacklogGuard();
        guard.failed(QueueEntry.HEAD);
        assertThat(guard.ops(Map.of())).isEmpty();
        assertThat(effects()).isEmpty();
    }

    @Test
    void aFailureEndsOnlyItsOrder() {
        long failing = log("x fail y");
        log("z");
        Node node = new Node("b1", "b");
        node.runAll();
        assertThat(effects()).containsExactly("x", "z");
        assertThat(result(failing)).contains(new DdlResult(36, "as asked"));
        assertThat(node.runner.backlog()).isEmpty();
    }

    @Test
    void aMissedOrderOutlastsATableThatIsNotReadyYet() {
        long missed = log("x");
        Node node = new Node("b1", "b");
        node.atFailpoint = point -> {
            if (point.equals("commit")) {
                throw new RetriableException("the replica is cloning");
            }
        };
        node.runAll();
        assertThat(node.runner.backlog()).isPresent();

        node.atFailpoint = _ -> {};
        node.runAll();
        assertThat(effects()).containsExactly("x");
        assertThat(result(missed)).contains(DdlResult.OK);
    }

    @Test
    void restsOfOneLaneRunInOrder() {
        Node node = new Node("b1", "b");
        List.of("t", "t", "u").forEach(lane -> log("x", 0, false, lane));
        IntStream.range(0, 5).forEach(_ -> node.step());
        assertThat(node.rests).hasSize(2);
    }

    @Test
    void eachLiveReplicaHasItsTurn() {
        Node first = new Node("b1", "b");
        Node second = new Node("b2", "b");
        long number = log("x", 0, true, "");
        first.runAll();
        assertThat(result(number)).isEmpty();
        second.runAll();
        first.runAll();
        assertThat(effects()).containsExactly("x", "x");
        assertThat(result(number)).contains(DdlResult.OK);
    }

    @Test
    void aReplicaBeginsItsTurnAtTheFirstChange() {
        Node first = new Node("b1", "b");
        Node second = new Node("b2", "b");
        log("x y", 0, true, "");
        first.atFailpoint = point -> {
            if (point.equals(OnClusterFailpoints.AFTER_CHANGE)) {
                throw new Killed();
            }
        };
        assertThatThrownBy(first::runAll).isInstanceOf(Killed.class);
        first.kill();
        second.runAll();
        assertThat(effects()).containsExactly("x", "x", "y");
    }

    @Test
    void oldOrdersStayOnlyForAShardThatIsStillThereOrMayReturn() {
        IntStream.range(0, ClusterQueue.KEPT + 3).forEach(_ -> log("x"));
        initiator.orders.sweep(() -> Set.of("a", "b"), _ -> false);
        initiator.orders.sweep(() -> Set.of("a"), "b"::equals);
        assertThat(initiator.orders.numbers()).hasSize(ClusterQueue.KEPT + 3);
        assertThat(initiator.orders.openCount("b")).isEqualTo(ClusterQueue.KEPT + 3);
        initiator.orders.sweep(() -> Set.of("a"), _ -> false);
        assertThat(initiator.orders.numbers()).hasSize(ClusterQueue.KEPT).startsWith(4L);
        assertThat(initiator.orders.openCount("b")).isZero();
    }

    @Test
    void textsAreThoseOfTheGoldenFiles() throws IOException {
        ClusterStatement order = new ClusterStatement("tok", "n1", "TRUNCATE TABLE t", 7, List.of("01", "02"), false,
                "",
                Map.of("user", "u"));
        assertThat(ClusterStatement.CODEC.text(order)).isEqualTo(file("order"));
        assertThat(ClusterStatement.CODEC.parse(file("order"), "")).isEqualTo(order);
        ShardProgress progress = new ShardProgress(1, OptionalLong.of(9), List.of("n1"), Optional.of(DdlResult.OK));
        assertThat(ShardProgress.CODEC.text(progress)).isEqualTo(file("order-progress"));
        assertThat(ShardProgress.CODEC.parse(file("order-progress"), "")).isEqualTo(progress);
    }

    private static String file(String name) throws IOException {
        try (InputStream in = ClusterQueueRunnerTest.class.getResourceAsStream("/golden/" + name + "-v1.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
