package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.detached.PartLabel;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.partition.HandoverFailpoints;
import io.millrace.storage.partition.PartChoice;
import io.millrace.storage.partition.PartitionChanges;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.storage.partition.Partitions;
import io.millrace.storage.partition.RowAdapter;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Partition commands with a fault at each step, on real stores. */
final class HandoversIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final UUID OTHER = new UUID(8, 8);
    private static final MergeRecipe RECIPE = new LayoutRecipe(TestNode.LAYOUT, new MergeSettings(100, 0, 0, 0, 0));
    private static final RowAdapter ADAPTER = new RowAdapter() {
        @Override
        public InsertRows adapt(Block rows) {
            return new InsertRows(rows, RowPartitions.single("all"), SortKey.of(rows, List.of("a")), List.of());
        }

        @Override
        public Block upgrade(Block rows, int schemaVersion) {
            return rows;
        }
    };

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    @TempDir
    Path dir;

    private final class Node implements AutoCloseable {
        final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
        final TestNode node;
        final Merges merges;
        final PartitionTable table;
        final PartitionTable other;

        Node(String name) throws IOException {
            node = new TestNode(zooKeeper, name, dir.resolve(name), point -> hooks.getOrDefault(point, () -> {}).run());
            merges = new Merges(node.context, new MergeLimits(1, 1 << 24, Duration.ZERO, TIMEOUT, Duration.ZERO),
                    new MemoryBudget(1 << 30));
            table = open(TestNode.TABLE);
            other = open(OTHER);
        }

        private PartitionTable open(UUID id) {
            TableReplica replica = node.replicas
                    .open(new ReplicaSpec(id, TablePath.of(id, "01"), node.name, TestNode.LAYOUT, "a UInt64"));
            TableMerges changes = merges.register(replica, () -> RECIPE);
            changes.sync(TIMEOUT);
            return new PartitionTable(id.toString(), replica, changes, RECIPE, ADAPTER, TargetDisk.LOCAL);
        }

        /** A part for each value. */
        void insert(PartitionTable into, long... values) {
            for (long value : values) {
                try (PreparedParts insert = node.prepare(into.replica(), value, 1)) {
                    assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
                }
            }
        }

        void run(Consumer<PartitionChanges> command) {
            new Partitions(node.context).run(table, Allowance.unlimited(), TIMEOUT, command);
        }

        /** The store closes first, so nothing is cleaned up. */
        void crashAt(String failpoint, Consumer<PartitionChanges> command) {
            hooks.put(failpoint, () -> {
                node.store.close();
                throw new IllegalStateException("crash");
            });
            assertThatThrownBy(() -> run(command)).hasMessage("crash");
        }

        List<PartFolder> detached() {
            return new DetachedParts(node.store.looseFiles().orElseThrow(), TestNode.TABLE).list();
        }

        void awaitNoLeftovers() {
            await(() -> table.replica().storage().prepared().isEmpty()
                    && other.replica().storage().prepared().isEmpty());
        }

        @Override
        public void close() {
            merges.close();
            node.close();
            assertThat(node.faults).isEmpty();
        }
    }

    /** In the order of the parts. */
    private static List<Long> rows(PartitionTable table) {
        table.merges().sync(TIMEOUT);
        List<Long> rows = new ArrayList<>();
        try (PartSnapshot snapshot = table.replica().storage().snapshot()) {
            TableScan scan = snapshot.scan(new ReadRequest(TestNode.LAYOUT.columns()));
            for (Block block = scan.next(); block != null; block = scan.next()) {
                LongColumn values = (LongColumn) Columns.full(block.column(0));
                IntStream.range(0, values.rowCount()).forEach(row -> rows.add(values.valueAt(row)));
            }
        }
        return rows;
    }

    private static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(5)))
                    .as("the condition within %s", TIMEOUT)
                    .isTrue();
        }
    }

    private static void assertFails(ErrorCode code, Runnable command) {
        assertThatThrownBy(command::run).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @ValueSource(strings = {HandoverFailpoints.BEFORE_COPY, HandoverFailpoints.AFTER_COPY,
        HandoverFailpoints.AFTER_CHOICE, HandoverFailpoints.AFTER_COMMIT, HandoverFailpoints.AFTER_APPLY})
    void aCrashLeavesEachRowInOnePlace(String failpoint) throws IOException {
        boolean isCommitted = failpoint.compareTo(HandoverFailpoints.AFTER_COMMIT) >= 0;
        try (Node a = new Node("a")) {
            a.insert(a.table, 3, 1, 2);
            a.run(changes -> changes.detach(PartChoice.ALL));
            a.crashAt(failpoint, changes -> changes.attach(PartChoice.ALL));
        }
        try (Node a = new Node("a")) {
            assertThat(rows(a.table)).hasSize(isCommitted ? 3 : 0);
            a.run(changes -> changes.attach(PartChoice.ALL));
            assertThat(rows(a.table)).containsExactly(3L, 1L, 2L);
            assertThat(a.detached()).isEmpty();
            a.crashAt(failpoint, changes -> changes.moveTo(a.other, "all"));
        }
        try (Node a = new Node("a")) {
            assertThat(rows(isCommitted ? a.other : a.table)).containsExactly(3L, 1L, 2L);
            assertThat(rows(isCommitted ? a.table : a.other)).isEmpty();
            a.awaitNoLeftovers();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {HandoverFailpoints.AFTER_CHOICE, HandoverFailpoints.AFTER_COMMIT})
    void attachingAfterACrashInDetachGivesEachRowOnce(String failpoint) throws IOException {
        try (Node a = new Node("a")) {
            a.insert(a.table, 2, 1);
            a.crashAt(failpoint, changes -> changes.detach(PartChoice.ALL));
        }
        try (Node a = new Node("a")) {
            a.run(changes -> changes.attach(PartChoice.ALL));
            assertThat(rows(a.table)).containsExactly(2L, 1L);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_SENT", "LOST_BEFORE_APPLY", "LOST_AFTER_APPLY", "DELAYED"})
    void aLostTransactionCountsOnce(MultiFault fault) throws IOException {
        try (Node a = new Node("a")) {
            AtomicBoolean isDue = new AtomicBoolean();
            a.hooks.put(HandoverFailpoints.AFTER_CHOICE, () -> isDue.set(true));
            a.node.znodes
                    .injectFaults(ops -> ops.getLast().path().contains("/receipts/") && isDue.getAndSet(false) ? fault
                            : MultiFault.NONE);
            a.insert(a.table, 2, 1);
            a.run(changes -> changes.detach(PartChoice.ALL));
            a.run(changes -> changes.attach(PartChoice.ALL));
            a.run(changes -> changes.moveTo(a.other, "all"));
            a.run(changes -> changes.attachFrom(a.other, PartChoice.ALL));
            zooKeeper.deliverDelayed();
            assertThat(isDue).isFalse();
            assertThat(rows(a.table)).isEqualTo(rows(a.other)).containsExactly(2L, 1L);
            assertThat(a.table.replica().view().appliedIndex()).as("eight entries").isEqualTo(7);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {HandoverFailpoints.AFTER_COPY, HandoverFailpoints.AFTER_CHOICE})
    void aMoveFollowsAMergeAndADropThatComeFirst(String failpoint) throws IOException {
        try (Node a = new Node("a")) {
            a.insert(a.table, 3, 1, 2);
            a.hooks.put(failpoint, () -> {
                a.hooks.clear();
                a.table.merges().drop(part -> part.minBlock() == 2, "test", TIMEOUT);
                a.table.merges()
                        .optimize(new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, TIMEOUT, false),
                                Allowance.unlimited());
            });
            a.run(changes -> changes.moveTo(a.other, "all"));
            assertThat(rows(a.table)).isEmpty();
            assertThat(rows(a.other)).containsExactly(1L, 3L);
            a.awaitNoLeftovers();
        }
    }

    @Test
    void aReplicaShowsTheOldRowsUntilItHasAllNewOnes() throws IOException {
        try (Node a = new Node("a"); Node b = new Node("b")) {
            a.insert(a.table, 1, 2);
            a.insert(a.other, 8, 7, 9);
            await(() -> rows(b.table).size() == 2);
            b.hooks.put(ReplicaFailpoints.BEFORE_FETCH, () -> {
                throw new RetriableException("refused by the test");
            });
            a.run(changes -> changes.replaceFrom(a.other, "all"));
            assertThat(rows(b.table)).containsExactly(1L, 2L);
            TableStorage behind = b.table.replica().storage();
            assertThat(behind.index().wholeCover(behind.partSet().getFirst().partId()))
                    .as("what a repair would bring back")
                    .isEmpty();
            b.hooks.clear();
            await(() -> !rows(b.table).equals(List.of(1L, 2L)));
            assertThat(rows(b.table)).containsExactly(7L, 8L, 9L);
        }
    }

    @Test
    void aMoveIsAcknowledgedOnlyWithASecondCopy() throws IOException {
        try (Node a = new Node("a"); Node b = new Node("b")) {
            a.insert(a.table, 1);
            await(() -> !rows(b.table).isEmpty() && !a.other.replica().changes().livePeers().isEmpty());
            b.hooks.put(ReplicaFailpoints.BEFORE_FETCH, () -> {
                throw new RetriableException("refused by the test");
            });
            assertFails(ErrorCode.UNFINISHED, () -> new Partitions(a.node.context).run(a.table, Allowance.unlimited(),
                    Duration.ofSeconds(1), changes -> changes.moveTo(a.other, "all")));
            b.hooks.clear();
            a.insert(a.table, 2);
            a.run(changes -> changes.moveTo(a.other, "all"));
            assertThat(rows(b.other)).contains(2L);
        }
    }

    @Test
    void replacesInRoundsWhenMemoryIsShortAndKeepsALaterInsert() throws IOException {
        try (Node a = new Node("a"); Allowance small = new Allowance(new MemoryBudget(2 << 20), 0, 0, false)) {
            a.insert(a.table, 100);
            a.insert(a.other, 7, 6, 5, 4, 3, 2, 1);
            AtomicInteger copyCount = new AtomicInteger();
            a.hooks.put(HandoverFailpoints.AFTER_COPY, copyCount::incrementAndGet);
            a.hooks.put(HandoverFailpoints.AFTER_CHOICE, () -> a.insert(a.table, 0));
            new Partitions(a.node.context).run(a.table, small, TIMEOUT,
                    changes -> changes.replaceFrom(a.other, "all"));
            assertThat(copyCount).hasValueGreaterThan(1);
            assertThat(rows(a.table)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 0L);
            a.awaitNoLeftovers();
        }
    }

    @Test
    void partsStayWhileTheyWaitForAMutation() throws IOException {
        try (Node a = new Node("a")) {
            a.insert(a.table, 1);
            a.table.merges().stop();
            a.hooks.put(HandoverFailpoints.AFTER_CHOICE,
                    () -> a.table.merges()
                            .mutations()
                            .submit(MutationCommand.rewrite("test", Optional.empty(), 0), TIMEOUT));
            List<Consumer<PartitionChanges>> commands = List.of(changes -> changes.moveTo(a.other, "all"),
                    changes -> changes.detach(PartChoice.ALL),
                    changes -> changes.freeze(PartChoice.ALL, "", "", Optional.empty()));
            for (Consumer<PartitionChanges> command : commands) {
                assertThatThrownBy(() -> new Partitions(a.node.context).run(a.table, Allowance.unlimited(),
                        Duration.ofMillis(500), command)).hasMessageContaining("Gave up");
            }
            assertThat(rows(a.other)).isEmpty();
            assertThat(a.detached()).isEmpty();
        }
    }

    @Test
    void aBackupWithoutANameIsNumbered() throws IOException {
        try (Node a = new Node("a")) {
            a.insert(a.table, 1);
            a.run(changes -> changes.freeze(PartChoice.ALL, "", "", Optional.empty()));
            assertThat(dir.resolve("a/shadow/1/" + TestNode.TABLE + "/all_0_0_0/data.sst")).exists();
        }
    }

    @Test
    void readsTheFirstFormatsOfLabelAndReceipt() throws IOException {
        PartLabel label = new PartLabel("t/1/2", new PartId(1, 2), "f", Map.of("a", 3, "b", 0));
        assertThat(label.encode()).isEqualTo(golden("part-label-v1.txt"));
        assertThat(PartLabel.decode(golden("part-label-v1.txt"), "test")).isEqualTo(label);
        try (Node a = new Node("a")) {
            JointCommit commit = new JointCommit(a.node.znodes, a.node.context.fence(), TestNode.PATH, "tok");
            assertThat(commit.commit(List.of(), Deadline.after(Ticker.SYSTEM, TIMEOUT))).isTrue();
            assertThat(a.node.znodes.read(TestNode.PATH.receipts() + "/a").orElseThrow().text())
                    .isEqualTo(golden("receipt-v1.txt"));
        }
    }

    private static String golden(String name) throws IOException {
        try (InputStream in = HandoversIT.class.getResourceAsStream("/golden/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
