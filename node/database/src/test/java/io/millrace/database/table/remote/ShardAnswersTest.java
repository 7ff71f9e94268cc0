package io.millrace.database.table.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.InitialQuery;
import io.millrace.database.table.remote.FragmentReply.End;
import io.millrace.database.table.remote.FragmentReply.Opened;
import io.millrace.database.table.remote.FragmentReply.PlacementMark;
import io.millrace.database.table.remote.FragmentReply.Progress;
import io.millrace.database.table.remote.FragmentReply.Rows;
import io.millrace.database.table.remote.FragmentReply.Stale;
import io.millrace.database.table.remote.FragmentRequest.Work;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryOwner;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The asker, against replicas that say what the test wants. */
final class ShardAnswersTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final int LARGE_ROWS = 1 << 19;

    private final MemoryCalls network = new MemoryCalls();
    private final FragmentCaller initiator = new FragmentCaller(node("asker"), network.start("asker"), Threads.PLATFORM,
            Ticker.SYSTEM,
            new ReplicaHealth(Ticker.SYSTEM));
    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private final CountDownLatch go = new CountDownLatch(1);
    private QueryContext context = contextWith(Map.of());

    private QueryContext contextWith(Map<String, String> settings) {
        return QueryContext.builder(Principal.of("reader"))
                .settings(SettingValues.of(settings))
                .allowance(new Allowance(memory, 0, TimeUnit.MINUTES.toNanos(1), false))
                .build();
    }

    private static NodeInfo node(String name) {
        return NodeInfo.of(name, name, name, "test", 0, Map.of(), Map.of());
    }

    private NodeCalls replica(String name, BiConsumer<PeerCall, FragmentRequest> script) {
        Consumer<PeerCall> handler = call -> script.accept(call,
                FragmentRequest.receive(call, Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1))));
        NodeCalls calls = network.start(name);
        calls.serve(FragmentService.NAME, handler);
        calls.serve(FragmentService.OF_NODE, handler);
        return calls;
    }

    private static void say(PeerCall call, FragmentReply... replies) {
        Stream.of(replies).forEach(reply -> call.send(reply.encode()));
    }

    private static Opened opened(long moves) {
        return new Opened(Map.of(TABLE, new PlacementMark(0, moves)), List.of(), List.of());
    }

    private static Rows rows(long value, int count) {
        long[] values = new long[count];
        Arrays.fill(values, value);
        return new Rows(List.of(ColumnShapes.ofLongs(NumberType.UINT64, values, count)));
    }

    private static void answer(PeerCall call, long moves, long value) {
        say(call, opened(moves), rows(value, 1), new End(new Progress(1, 8, 1), List.of()));
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** @param shards each as its nodes with bars between them */
    private ShardAnswers open(String... shards) {
        List<AskedShard> asked = new ArrayList<>();
        for (String shard : shards) {
            asked.add(new AskedShard(asked.size() + 1, "shard " + (asked.size() + 1),
                    Stream.of(shard.split("\\|")).map(name -> new ShardNode(name, Optional.of(node(name)))).toList()));
        }
        ShardAnswers.Round round = new ShardAnswers.Round(asked,
                asked.stream().map(shard -> shard.nodes().stream().map(node -> node(node.name())).toList()).toList(),
                _ -> true);
        Work work = new Work(new byte[0], false,
                new InitialQuery("id", InetAddress.getLoopbackAddress(), Instant.EPOCH, "", false),
                QueryOwner.of(context), context.currentUser(), context.principal(),
                context.settings(), Map.of(), "default", Instant.EPOCH, ZoneId.of("UTC"), 1, true);
        return ShardAnswers.open(initiator, _ -> round, work,
                context.settings().get(QuerySettings.SKIP_UNAVAILABLE_SHARDS),
                context);
    }

    /** The value of each batch. */
    private static List<Long> read(ShardAnswers answers) {
        try (answers) {
            List<Long> values = new ArrayList<>();
            for (int stream = 0; stream < answers.count(); stream++) {
                for (List<Column> batch = answers.next(stream); batch != null; batch = answers.next(stream)) {
                    values.add(((LongColumn) batch.getFirst()).valueAt(0));
                }
            }
            return values;
        }
    }

    private static void assertFails(ThrowingCallable query, ErrorCode code, String... words) {
        assertThatThrownBy(query).isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContainingAll(words);
    }

    @Test
    void allShardsAreAskedAgainUntilTheyHaveSeenTheSameMoves() {
        AtomicLong moves = new AtomicLong();
        replica("a", (call, _) -> {
            long seen = moves.getAndIncrement();
            answer(call, seen, seen);
        });
        replica("b", (call, _) -> answer(call, 2, 20));
        assertThat(read(open("a", "b"))).containsExactly(2L, 20L);
    }

    @Test
    void whatAFailedReplicaHasSentIsDropped() {
        replica("a", (call, _) -> say(call, opened(0), rows(1, 1)));
        replica("b", (call, _) -> answer(call, 0, 2));
        assertThat(read(open("a|b"))).containsExactly(2L);
        assertThat(initiator.health().errors("a")).isEqualTo(1);
        assertThat(initiator.health().errors("b")).isZero();
    }

    @Test
    void aReplicaThatTakesOverAfterAMoveMakesAllAnswerAgain() {
        AtomicLong moves = new AtomicLong();
        replica("a", (call, _) -> {
            if (moves.get() == 0) {
                say(call, opened(0));
                awaitQuietly(go);
            }
        });
        replica("b", (call, _) -> answer(call, moves.get(), 1));
        replica("c", (call, _) -> answer(call, moves.get(), 30 + moves.get()));
        ShardAnswers answers = open("a|b", "c");
        moves.set(1);
        go.countDown();
        assertThat(read(answers)).containsExactly(1L, 31L);
    }

    @Test
    void noReplicaTakesOverOnceRowsWereHandedOn() {
        replica("a", (call, _) -> {
            say(call, opened(0), rows(1, LARGE_ROWS), rows(1, LARGE_ROWS));
            awaitQuietly(go);
        });
        replica("b", (call, _) -> answer(call, 0, 2));
        ShardAnswers answers = open("a|b");
        assertThat(answers.next(0)).isNotNull();
        go.countDown();
        assertFails(() -> read(answers), ErrorCode.NETWORK_ERROR, "Node a", "shard 1");
    }

    @Test
    void theBufferIsBoundedAndClosingStopsTheShard() {
        CountDownLatch stopped = new CountDownLatch(1);
        replica("a", (call, _) -> {
            call.onBroken(stopped::countDown);
            say(call, opened(0));
            while (true) {
                say(call, rows(1, LARGE_ROWS));
            }
        });
        try (ShardAnswers answers = open("a")) {
            for (int i = 0; i < 10; i++) {
                assertThat(answers.next(0)).isNotNull();
            }
        }
        awaitQuietly(stopped);
        assertThat(context.allowance().peakBytes()).isBetween(16L * LARGE_ROWS, 20L * LARGE_ROWS);
        assertThat(context.allowance().recentBytes()).isZero();
    }

    @Test
    void theLeastStaleReplicaAnswersIfNoneIsWhole() {
        for (long missing : List.of(7L, 3L)) {
            replica("lacks" + missing, (call, request) -> {
                if (request.acceptsStale()) {
                    say(call, new Opened(Map.of(), List.of(), List.of("lacks " + missing)), rows(missing, 1),
                            new End(Progress.NONE, List.of()));
                } else {
                    say(call, new Stale("lacks rows", missing));
                }
            });
        }
        assertThat(read(open("lacks7|lacks3"))).containsExactly(3L);
        assertThat(context.usage().notices()).containsExactly("lacks 3");
        context = contextWith(Map.of("fallback_to_stale_replicas_for_distributed_queries", "0"));
        assertFails(() -> open("lacks7|lacks3"), ErrorCode.ALL_REPLICAS_ARE_STALE, "lacks7", "lacks3");
    }

    @Test
    void aReplicaWithoutItsLogDoesNotAnswerBesideAShardThatKnowsOfAReprocess() {
        End end = new End(Progress.NONE, List.of());
        Opened reprocessed = new Opened(Map.of(TABLE, new PlacementMark(PlacementMark.REPROCESSED, 1)), List.of(),
                List.of());
        replica("stale",
                (call, _) -> say(call, new Opened(Map.of(), List.of(), List.of("no ZooKeeper")), rows(1, 1), end));
        replica("moved", (call, _) -> answer(call, 1, 2));
        replica("reprocessed", (call, _) -> say(call, reprocessed, rows(3, 1), end));
        assertThat(read(open("stale", "moved"))).containsExactly(1L, 2L);
        assertThat(read(open("moved", "reprocessed"))).containsExactly(2L, 3L);
        assertFails(() -> open("stale", "reprocessed"), ErrorCode.ALL_REPLICAS_ARE_STALE, "twice", "no ZooKeeper");
    }

    @Test
    void aReplicaThatIsBeingDrainedAnswersIfNoOtherDoes() {
        replica("drained", (call, _) -> answer(call, 0, 1))
                .addGate(service -> Optional.of("is drained").filter(_ -> service.equals(FragmentService.NAME)));
        replica("b", (call, _) -> answer(call, 0, 2));
        assertThat(read(open("drained|b"))).containsExactly(2L);
        network.cutOff("b");
        assertThat(read(open("drained|b"))).containsExactly(1L);
    }

    @Test
    void aShardThatGoesAwayWhileItWorksIsAnErrorOrANotice() {
        replica("a", (call, _) -> answer(call, 0, 1));
        replica("b", (call, _) -> say(call, opened(0), rows(2, 1)));
        assertFails(() -> read(open("a", "b")), ErrorCode.ALL_CONNECTION_TRIES_FAILED, "shard 2", "node b");
        context = contextWith(Map.of("skip_unavailable_shards", "1", "max_skip_unavailable_shards_num", "1"));
        assertThat(read(open("a", "b"))).containsExactly(1L);
        assertThat(context.usage().notices()).singleElement().asString().contains("shard 2");
        assertFails(() -> read(open("a", "b", "b")), ErrorCode.TOO_MANY_UNAVAILABLE_SHARDS, "2 of 3");
    }

    @Test
    void anErrorOfTheQueryIsNotTriedElsewhere() {
        replica("a", (_, _) -> {
            throw new UserException(ErrorCode.ILLEGAL_DIVISION, "Division by zero");
        });
        replica("b", (call, _) -> answer(call, 0, 2));
        assertFails(() -> read(open("a|b")), ErrorCode.ILLEGAL_DIVISION, "node a", "Division by zero");
    }

    @Test
    void theSumOfWhatShardsReadIsLimitedWhileTheyStillWork() {
        context = contextWith(Map.of("max_rows_to_read", "10", "max_rows_to_read_leaf", "7"));
        replica("a", (call, _) -> {
            say(call, opened(0), new Progress(6, 0, 0));
            awaitQuietly(go);
        });
        assertFails(() -> read(open("a", "a")), ErrorCode.TOO_MANY_ROWS, "max rows: 10, current rows: 12");
        go.countDown();
    }
}
