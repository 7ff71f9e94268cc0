package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.quorum.PrefixRead;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.StoreFailpoints;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Merges and drops with real threads, stores and transfers. Random faults are left to the cluster simulation. */
final class ReplicaMergesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final MergeSettings OFF = new MergeSettings(100, 0, 0, 0, 0);
    private static final MergeSettings EAGER = new MergeSettings(100, 1 << 30, 1, 0, 0);
    /** The memory is enough for three sources. */
    private static final MergeLimits LIMITS = new MergeLimits(2, 500 << 10, Duration.ZERO, TIMEOUT, Duration.ZERO);

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());

    @TempDir
    Path dir;

    private final class Node implements AutoCloseable {
        final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
        final TestNode node;
        final TableReplica replica;
        final Merges merges;
        final TableMerges table;
        volatile MergeSettings settings = OFF;

        Node(String name) throws IOException {
            this(name, LIMITS);
        }

        Node(String name, MergeLimits limits) throws IOException {
            node = new TestNode(zooKeeper, name, dir.resolve(name), point -> hooks.getOrDefault(point, () -> {}).run());
            replica = node.open();
            merges = new Merges(node.context, limits, new MemoryBudget(1 << 30));
            table = merges.register(replica, () -> new LayoutRecipe(TestNode.LAYOUT, settings));
        }

        /** Parts of one row each. */
        void insert(int partCount) {
            for (int i = 0; i < partCount; i++) {
                try (PreparedParts insert = node.prepare(replica, i, 1)) {
                    assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
                }
            }
        }

        boolean optimize(MergeRule rule) {
            return table.optimize(new OptimizeRequest(Optional.empty(), true, rule, TIMEOUT, false),
                    Allowance.unlimited());
        }

        void refuseFetches() {
            hooks.put(ReplicaFailpoints.BEFORE_FETCH, () -> {
                throw new RetriableException("refused by the test");
            });
        }

        List<String> shown() {
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                return snapshot.parts().stream().map(VisiblePart::name).toList();
            }
        }

        int fileCount(String folder) {
            return dir.resolve(node.name).resolve(folder).toFile().list((_, name) -> name.endsWith(".sst")).length;
        }

        @Override
        public void close() {
            merges.close();
            node.close();
            assertThat(node.faults).isEmpty();
        }
    }

    private static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(5)))
                    .as("the condition within %s", TIMEOUT)
                    .isTrue();
        }
    }

    private static void assertFails(ErrorCode code, Runnable statement) {
        assertThatThrownBy(statement::run).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void optimizeTakesSeveralRoundsAndAppliesTheExtraRuleInTheLast() throws IOException {
        try (Node a = new Node("a")) {
            assertThat(a.optimize(MergeRule.KEEP_ALL)).isFalse();
            a.insert(9);
            assertThat(a.table.mostPartsInPartition()).isEqualTo(9);
            AtomicInteger uses = new AtomicInteger();
            a.optimize(rows -> {
                uses.incrementAndGet();
                return rows;
            });
            assertThat(uses).hasValue(1);
            assertThat(a.shown()).containsExactly("all_0_8_2");
            assertThat(a.table.mostPartsInPartition()).isOne();
            a.optimize(MergeRule.KEEP_ALL);
            assertThat(a.shown()).containsExactly("all_0_8_3");
            assertThat(a.replica.storage().rowCount()).isEqualTo(9);
            a.optimize(_ -> SortedRows.of(List.of()));
            assertThat(a.shown()).isEmpty();
            await(() -> a.fileCount("parts") == 0 && a.fileCount("db") == 0);
        }
    }

    @Test
    void aPartThatFailsEveryMergeDoesNotHoldUpTheOthers() throws IOException {
        try (Node a = new Node("a")) {
            a.insert(3);
            a.hooks.put(MergeFailpoints.BEFORE_WRITE, () -> {
                if (a.merges.history().running().stream().anyMatch(merge -> merge.resultName().startsWith("all_0_"))) {
                    throw new UserException(ErrorCode.CANNOT_PARSE_TEXT, "a DEFAULT fails for a row of the first part");
                }
            });
            a.settings = EAGER;
            a.table.reconsider();

            await(() -> a.shown().equals(List.of("all_0_0_0", "all_1_2_1")));
        }
    }

    @Test
    void insertsGoOnWhileADeletionHangs() throws IOException {
        try (Node a = new Node("a")) {
            AtomicBoolean mayDelete = new AtomicBoolean();
            a.hooks.put(StoreFailpoints.DELETE_BEFORE, () -> await(mayDelete::get));
            a.insert(3);
            a.optimize(MergeRule.KEEP_ALL);
            a.insert(1);
            assertThat(a.shown()).hasSize(2);
            assertThat(a.fileCount("parts")).isEqualTo(5);
            mayDelete.set(true);
            await(() -> a.fileCount("parts") == 2);
        }
    }

    @Test
    void aDropOnAnotherReplicaBeatsAMergeThatHasCheckedItsSources() throws IOException {
        try (Node a = new Node("a"); Node b = new Node("b")) {
            a.insert(3);
            a.hooks.put(MergeFailpoints.AFTER_CHECK,
                    () -> b.table.drop(part -> part.minBlock() == 1, "test", TIMEOUT));
            a.optimize(MergeRule.KEEP_ALL);
            assertThat(a.replica.storage().rowCount()).isEqualTo(2);
            assertThat(a.merges.history().recent()).filteredOn(end -> end.failure().isPresent()).hasSize(1);
            await(() -> a.fileCount("parts") == 1);
        }
    }

    @Test
    void aChangeOfOtherPartsDoesNotRepeatTheMerge() throws IOException {
        try (Node a = new Node("a")) {
            a.insert(3);
            a.hooks.put(MergeFailpoints.AFTER_CHECK,
                    () -> a.table.drop(part -> part.minBlock() == 2, "test", TIMEOUT));
            List<PartId> sources = a.replica.storage().partSet().stream().limit(2).map(PartRecord::partId).toList();
            assertThat(a.table.merge(sources, MergeRule.KEEP_ALL, Allowance.unlimited())).isTrue();
            assertThat(a.shown()).containsExactly("all_0_1_1");
            assertThat(a.merges.history().recent()).hasSize(1);
        }
    }

    @Test
    void aMergeWaitsUntilAnotherReplicaHasItsSources() throws IOException {
        try (Node a = new Node("a"); Node b = new Node("b")) {
            b.refuseFetches();
            a.insert(2);
            await(() -> !a.replica.changes().livePeers().isEmpty());
            OptimizeRequest impatient = new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL,
                    Duration.ofMillis(500), false);
            assertFails(ErrorCode.TIMEOUT_EXCEEDED, () -> a.table.optimize(impatient, Allowance.unlimited()));
            b.hooks.clear();
            assertThat(a.optimize(MergeRule.KEEP_ALL)).isTrue();
        }
    }

    @Test
    void aReplicaRepairsAChainOfMergesWhoseExecutorIsGone() throws IOException {
        try (Node a = new Node("a")) {
            try (Node b = new Node("b")) {
                a.insert(7);
                await(() -> b.shown().size() == 7);
            }
            a.optimize(MergeRule.KEEP_ALL);
        }
        try (Node b = new Node("b")) {
            await(() -> {
                assertThat(b.replica.storage().rowCount()).isEqualTo(7);
                return b.shown().size() == 1 && b.fileCount("parts") == 1;
            });
            assertThat(b.replica.view().queueSize()).isZero();
        }
    }

    @Test
    void aPartIsNotLostWhileAnotherReplicaCanRepairIt() throws IOException {
        try (Node b = new Node("b")) {
            b.table.stop();
            try (Node a = new Node("a")) {
                a.insert(2);
                await(() -> b.shown().size() == 2);
                b.refuseFetches();
                a.optimize(MergeRule.KEEP_ALL);
            }
            await(() -> b.replica.view().queueSize() == 1);
            Files.move(dir.resolve("a"), dir.resolve("lost disk"));
            try (Node a = new Node("a")) {
                await(() -> a.node.replicas.fetches().stream().anyMatch(fetch -> fetch.tries() > 3));
                assertThat(a.node.replicas.fetches()).noneMatch(Fetch::isLost);
                b.hooks.clear();
                b.table.start();
                await(() -> a.replica.storage().rowCount() == 2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eitherReplicaMergesWhenTheOtherHasStopped(boolean isFirstStopped) throws IOException {
        try (Node a = new Node("a"); Node b = new Node("b")) {
            Node stopped = isFirstStopped ? a : b;
            stopped.table.stop();
            a.settings = EAGER;
            b.settings = EAGER;
            a.insert(2);
            assertFails(ErrorCode.ABORTED, () -> stopped.optimize(MergeRule.KEEP_ALL));
            await(() -> stopped.shown().equals(List.of("all_0_1_1")));
            assertThat(stopped.merges.history().recent()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {MergeFailpoints.BEFORE_WRITE, MergeFailpoints.AFTER_WRITE, MergeFailpoints.AFTER_CHECK})
    void aTableThatIsDroppedDuringAMergeLeavesNothing(String failpoint) throws IOException {
        try (Node a = new Node("a")) {
            a.insert(2);
            a.hooks.put(failpoint, () -> await(a.table::isStopped));
            CompletableFuture<Void> statement = CompletableFuture
                    .runAsync(() -> assertFails(ErrorCode.ABORTED, () -> a.optimize(MergeRule.KEEP_ALL)));
            await(() -> failpoint.equals(MergeFailpoints.BEFORE_WRITE) ? !a.merges.history().running().isEmpty()
                    : !a.replica.storage().prepared().isEmpty());
            a.table.close();
            a.node.replicas.drop(TestNode.TABLE, TestNode.PATH);
            statement.join();
            assertThat(a.node.store.records()).isEmpty();
            await(() -> a.fileCount("parts") + a.fileCount("tmp") == 0);
        }
    }

    @Test
    void aPartOfANewerSchemaIsNotMergedWithAnOlderRecipe() throws IOException {
        try (Node a = new Node("a")) {
            a.insert(2);
            a.replica.updateLayout(new TableLayout(1, TestNode.LAYOUT.columns(), TestNode.LAYOUT.sortingKey()));
            a.insert(1);
            a.settings = EAGER;
            a.table.reconsider();
            await(() -> a.shown().equals(List.of("all_0_1_1", "all_2_2_0")));
        }
    }

    @Test
    void aReadOfAPrefixNeverGoesBackWhileAMergedPartIsMissing() throws IOException {
        try (Node a = new Node("a");
                Node b = new Node("b", new MergeLimits(2, 1 << 20, Duration.ZERO, Duration.ZERO, Duration.ZERO))) {
            b.insert(2);
            await(() -> a.shown().size() == 2);
            a.refuseFetches();
            b.insert(1);
            await(() -> a.replica.storage().knownPartCount() == 1);
            a.insert(1);
            try (PartSnapshot prefix = PrefixRead.snapshot("t", a.replica)) {
                assertThat(prefix.rowCount()).isEqualTo(2);
            }
            await(() -> b.shown().size() == 4);
            b.settings = EAGER;
            b.table.reconsider();
            await(() -> a.replica.storage().partSet().size() == 1);

            assertThatThrownBy(() -> PrefixRead.snapshot("t", a.replica).close())
                    .hasMessageContaining("is still fetching");
            a.hooks.clear();
            await(() -> a.shown().size() == 1);
            try (PartSnapshot prefix = PrefixRead.snapshot("t", a.replica)) {
                assertThat(prefix.rowCount()).isEqualTo(4);
            }
        }
    }

    @Test
    void aCloneCorrectsTheBlockNumberThatAWriterOfThePreviousReleaseHasSent() throws IOException {
        try (Node a = new Node("a");
                TableStorage table = TableStorage.open(a.node.store, new UUID(1, 1), TestNode.LAYOUT)) {
            PartFact part = table.prepare("sent", TestNode.rows(0, 1)).getFirst();
            table.loggedAt(part.partId(), 7);
            table.change()
                    .reset(List.of(new PartRecord(table.tableId(), part.at(3), PartState.LOCAL, "", "b", 0)), 8, "a")
                    .commit();
            assertThat(table.partSet()).extracting(each -> each.fact().name()).containsExactly("all_3_3_0");
            assertThat(table.rowCount()).isOne();
        }
    }

    @Test
    void aCommittedPartThatACloneSkipsStandsInForItsMerge() throws IOException {
        try (Node a = new Node("a");
                TableStorage table = TableStorage.open(a.node.store, new UUID(1, 1), TestNode.LAYOUT)) {
            PartFact early = table.prepare("early", TestNode.rows(0, 1)).getFirst();
            PartFact late = table.prepare("late", TestNode.rows(0, 2)).getFirst();
            table.loggedAt(early.partId(), 3);
            table.loggedAt(late.partId(), 9);
            PartFact merged = new PartFact(new PartId(1, 1), "all", 5, 1, early.contentChecksum(), "", 1, 0, 4, 0,
                    List.of());
            table.change()
                    .reset(List.of(new PartRecord(table.tableId(), merged, PartState.LOCAL, "", "b", 0)), 8, "a")
                    .commit();
            assertThat(table.rowCount()).isOne();
            assertThat(table.prepared()).extracting(PartRecord::partId).containsExactly(late.partId());
            assertThat(table.index().wholeCover(merged.partId())).isEmpty();
        }
    }
}
