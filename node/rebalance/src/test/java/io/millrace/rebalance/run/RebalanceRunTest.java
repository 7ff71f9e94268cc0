package io.millrace.rebalance.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.rebalance.move.MoveRequest;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.rebalance.run.Rebalance.Progress;
import io.millrace.rebalance.run.Rebalance.RemovedShard;
import io.millrace.rebalance.run.Rebalance.State;
import io.millrace.storage.part.GoldenFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RebalanceRunTest {
    private static final int PIECES = 10;

    private final ManualTicker ticker = new ManualTicker();
    private final RebalanceZnode znode = new RebalanceZnode(
            WriterFence.open(new MemoryZooKeeper(() -> Instant.EPOCH).connect(), ticker, "n1",
                    "installation", "instance", Duration.ofSeconds(10)));
    private final List<ShardRoom> shards = new ArrayList<>(
            List.of(RebalancePlannerTest.shard("1", 1, false), RebalancePlannerTest.shard("2", 1, false)));
    /** By table and shard. */
    private final Map<String, Map<String, Long>> bytes = new TreeMap<>();
    private Consumer<RebalanceStep> midMove = _ -> {};
    private Runnable beforeSeal = () -> {};
    private Runnable afterSurvey = () -> {};
    private int statementCount;
    private boolean hasLease = true;

    private final RebalanceSite site = new RebalanceSite() {
        @Override
        public ZnodeOp checkOfCatalog() {
            return new ZnodeOp.Check("/ddl/log", statementCount);
        }

        @Override
        public RebalancePlan plan(List<UUID> tables, MoveWatch watch) {
            List<SurveyedTable> surveyed = new ArrayList<>();
            bytes.forEach((name, sizes) -> {
                Map<String, TableShare> shares = new HashMap<>();
                sizes.forEach((shard, size) -> shares.put(shard, new TableShare(size, size, 1, 1, false)));
                surveyed.add(new SurveyedTable(new UUID(0, name.hashCode()), name, new SurveyedTable.ByParts(), shares,
                        Optional.empty()));
            });
            afterSurvey.run();
            return RebalancePlanner.plan(shards, surveyed);
        }

        @Override
        public long take(RebalanceStep step, MoveWatch watch) {
            for (int piece = 0; piece < PIECES; piece++) {
                watch.sent(step.sizeBytes() / PIECES);
                if (piece == PIECES / 2) {
                    midMove.accept(step);
                }
            }
            add(step.tableName(), step.from(), -step.sizeBytes());
            add(step.tableName(), step.to(), step.sizeBytes());
            return step.sizeBytes();
        }

        @Override
        public void seal(String shard, MoveWatch watch) {
            beforeSeal.run();
        }

        @Override
        public RemovedShard remove(String shard, ZnodeOp... conditions) {
            if (List.of(conditions).contains(new ZnodeOp.Check("/ddl/log", statementCount - 1))) {
                throw new RetriableException("the topology was not written");
            }
            shards.removeIf(each -> each.name().equals(shard));
            return new RemovedShard(shard, List.of("n" + shard));
        }
    };

    private void add(String table, String shard, long size) {
        bytes.computeIfAbsent(table, _ -> new HashMap<>()).merge(shard, size, Long::sum);
    }

    private Rebalance run(long bytesPerSecond) {
        znode.update(
                _ -> Optional.of(new Rebalance("id", State.RUNNING, 0, bytesPerSecond, List.of(), Progress.NONE)));
        return runOn("n1");
    }

    private Rebalance runOn(String node) {
        new RebalanceRun(znode.read().orElseThrow(), znode, site, ticker, node, () -> hasLease).run();
        return znode.read().orElseThrow();
    }

    private Duration since(long startNs) {
        return Duration.ofNanos(ticker.nanoTime() - startNs);
    }

    @Test
    void keepsToTheRateAndFollowsANewOne() {
        add("a", "1", 20_000);
        midMove = _ -> znode.update(rebalance -> rebalance.map(it -> it.atRate(1000)));
        long startNs = ticker.nanoTime();
        Rebalance rebalance = run(100);
        assertThat(since(startNs)).isBetween(Duration.ofSeconds(64), Duration.ofSeconds(65));
        assertThat(rebalance.state()).isEqualTo(State.DONE);
        assertThat(rebalance.progress()).isEqualTo(new Progress("n1", 1, 10_000, 0, 0, "", "", List.of(), List.of()));
    }

    @Test
    void aStopEndsTheMoveUnderWayWithinASecond() {
        add("a", "1", 20_000);
        long[] stoppedNs = new long[1];
        midMove = _ -> {
            znode.update(rebalance -> rebalance.map(it -> it.with(State.STOPPED, it.progress())));
            stoppedNs[0] = ticker.nanoTime();
        };
        assertThat(run(100).state()).isEqualTo(State.STOPPED);
        assertThat(since(stoppedNs[0])).isLessThan(Duration.ofSeconds(1));
        assertThat(bytes.get("a")).isEqualTo(Map.of("1", 20_000L));
    }

    @Test
    void theNextRunnerGoesOnFromWhatIsThere() {
        add("a", "1", 2000);
        add("b", "1", 4000);
        midMove = step -> hasLease = step.tableName().equals("a");
        assertThat(run(100).state()).isEqualTo(State.RUNNING);
        hasLease = true;
        midMove = _ -> {};
        assertThat(runOn("n2").progress()).isEqualTo(new Progress("n2", 2, 3000, 0, 0, "", "", List.of(), List.of()));
        assertThat(bytes).isEqualTo(Map.of("a", Map.of("1", 1000L, "2", 1000L), "b", Map.of("1", 2000L, "2", 2000L)));
    }

    @Test
    void theRowsOfAJobThatBeginsAfterTheLastSurveyLeaveTheShardToo() {
        shards.set(1, RebalancePlannerTest.shard("2", 1, true));
        add("a", "1", 1000);
        beforeSeal = () -> afterSurvey = () -> {
            afterSurvey = () -> {};
            statementCount++;
            add("a", "2", 500);
        };

        assertThat(run(0).progress().removed()).hasSize(1);

        assertThat(bytes.get("a")).isEqualTo(Map.of("1", 1500L, "2", 0L));
    }

    @Test
    void aRefusedTableKeepsItsShardButNoOtherTable() {
        shards.set(1, RebalancePlannerTest.shard("2", 1, true));
        add("a", "2", 1000);
        add("b", "2", 1000);
        int[] outages = {3};
        midMove = step -> {
            if (step.tableName().equals("a")) {
                throw new UserException(ErrorCode.LIMIT_EXCEEDED, "Too many partitions");
            }
            if (outages[0]-- > 0) {
                throw new RetriableException("node n2 is lost");
            }
        };
        Rebalance rebalance = run(0);
        assertThat(rebalance.state()).isEqualTo(State.INCOMPLETE);
        assertThat(rebalance.progress().refusals()).containsExactly(new RefusedTable("a", "Too many partitions"));
        assertThat(rebalance.progress().removed()).isEmpty();
        assertThat(bytes.get("b")).containsEntry("1", 1000L);
    }

    @Test
    void aTableThatARefusedOneKeepsFillingLetsTheRunEnd() {
        shards.set(1, RebalancePlannerTest.shard("2", 1, true));
        add("source", "2", 1000);
        add("sums", "2", 1000);
        int[] moves = {0};
        midMove = step -> {
            if (step.tableName().equals("source")) {
                throw new UserException(ErrorCode.LIMIT_EXCEEDED, "Too many partitions");
            }
            add("sums", "2", 10);
            assertThat(++moves[0]).isLessThan(10);
        };

        Rebalance rebalance = run(0);

        assertThat(rebalance.state()).isEqualTo(State.INCOMPLETE);
        assertThat(rebalance.progress().refusals()).extracting(RefusedTable::table).containsExactly("source", "sums");
        assertThat(bytes.get("sums")).containsEntry("2", 10L);
    }

    @Test
    void aChosenTableThatShrinksIsMovedAgainAlthoughOneTargetGetsMoreThanBefore() {
        shards.add(RebalancePlannerTest.shard("3", 1, true));
        add("a", "3", 1000);
        midMove = _ -> {
            add("a", "1", 600);
            add("a", "3", 600);
            midMove = _ -> {};
        };
        List<UUID> chosen = List.of(new UUID(0, "a".hashCode()));
        znode.update(_ -> Optional.of(new Rebalance("id", State.RUNNING, 0, 0, chosen, Progress.NONE)));

        assertThat(runOn("n1").state()).isEqualTo(State.DONE);
        assertThat(bytes.get("a")).isEqualTo(Map.of("1", 1100L, "2", 1100L, "3", 0L));
    }

    @Test
    void rowsThatWereUnderWayMoveBeforeTheShardIsRemoved() {
        shards.set(1, RebalancePlannerTest.shard("2", 1, true));
        add("a", "2", 1000);
        beforeSeal = () -> add("a", "2", 50);
        Rebalance rebalance = run(0);
        assertThat(rebalance.state()).isEqualTo(State.DONE);
        assertThat(rebalance.progress().removed()).containsExactly(new RemovedShard("2", List.of("n2")));
        assertThat(bytes.get("a")).isEqualTo(Map.of("1", 1050L, "2", 0L));
    }

    @Test
    void aStoppedRebalanceRemovesNoShard() {
        shards.set(1, RebalancePlannerTest.shard("2", 1, true));
        beforeSeal = () -> znode.update(rebalance -> rebalance.map(it -> it.with(State.STOPPED, it.progress())));
        assertThat(run(0).state()).isEqualTo(State.STOPPED);
        assertThat(shards).hasSize(2);
    }

    @Test
    void endsAlthoughIngestionKeepsATableUneven() {
        add("a", "1", 2000);
        midMove = _ -> add("a", "1", 2000);
        assertThat(run(0).progress().moveCount()).isOne();
    }

    @Test
    void theRebalanceHasItsGoldenText() throws IOException {
        UUID table = new UUID(1, 2);
        Rebalance rebalance = new Rebalance("id", State.INCOMPLETE, 5, 100, List.of(table),
                new Progress("n1", 1, 2, 3, 4, "planning", "why",
                        List.of(new RefusedTable("t", "no key", List.of("CREATE"))),
                        List.of(new RemovedShard("2", List.of("n2")))));
        try (InputStream golden = getClass().getResourceAsStream("rebalance-1.txt")) {
            assertThat(Rebalance.CODEC.text(rebalance) + "\n")
                    .isEqualTo(new String(golden.readAllBytes(), StandardCharsets.UTF_8));
        }
        assertThat(Rebalance.CODEC.decode(Rebalance.CODEC.encode(rebalance))).isEqualTo(rebalance);
    }

    @Test
    void theMessagesHaveTheirGoldenText() throws IOException {
        UUID table = new UUID(1, 2);
        String questions = linesOf(RebalanceMessages.SERVICE.questions(), List.of(
                new RebalanceMessages.Move(new MoveRequest(table, "2", new MoveRequest.Slots(Set.of(3, 1)))),
                new RebalanceMessages.Move(new MoveRequest(table, "2", new MoveRequest.WholeParts(7))),
                new RebalanceMessages.SurveyTables(List.of(table)),
                new RebalanceMessages.CountSlots(table, "k", Placement.USUAL_SLOTS), new RebalanceMessages.Seal(),
                new RebalanceMessages.Proceed()));
        String answers = linesOf(RebalanceMessages.SERVICE.answers(), List.of(
                new RebalanceMessages.Survey(1, 2, Map.of(table, new TableShare(3, 4, 5, 6, true)),
                        Map.of(table, "no")),
                new RebalanceMessages.SlotCounts(Map.of(3, 9L), false), new RebalanceMessages.Sent(1),
                new RebalanceMessages.Moved(2), new RebalanceMessages.Sealed()));
        GoldenFile.check("rebalance-calls-2.txt", (questions + answers).getBytes(StandardCharsets.UTF_8));
    }

    private static <T> String linesOf(Codec<T> codec, List<T> messages) {
        assertThat(messages).allSatisfy(each -> assertThat(codec.decode(codec.encode(each))).isEqualTo(each));
        return messages.stream()
                .map(each -> new String(codec.encode(each), StandardCharsets.UTF_8) + "\n")
                .collect(Collectors.joining());
    }
}
