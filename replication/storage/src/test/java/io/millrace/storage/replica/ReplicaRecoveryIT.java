package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.partrepair.BlockReplay;
import io.millrace.storage.partrepair.LostPartRepair;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the simulation does not have: damaged last copies, empty disks everywhere, changed schemas, dropped replicas. */
@Timeout(120)
final class ReplicaRecoveryIT {
    private static final List<SourceRange> RANGES = List.of(new SourceRange("id", "t", 0, 0, 10));
    private static final TableColumn A = TestNode.LAYOUT.columns().getFirst();

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    Path dir;

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private TestNode node(String name, String disk) throws IOException {
        TestNode node = new TestNode(zooKeeper, name, dir.resolve(disk), Failpoints.NONE);
        opened.push(node);
        return node;
    }

    /** The block in Kafka, as views with a further column make it. */
    private static InsertRows block() {
        return blockOf(RANGES);
    }

    private static InsertRows blockOf(List<SourceRange> ranges) {
        InsertRows rows = TestNode.rows(0, 10);
        Column values = rows.block().column(0);
        Schema schema = new Schema(List.of(new Field("a", A.type()), new Field("b", A.type())));
        return new InsertRows(new Block(schema, List.of(values, values), 10), rows.partitions(), rows.sortKey(),
                ranges);
    }

    private static void insert(TestNode node, TableReplica table) {
        insert(node, table, block());
    }

    private static void insert(TestNode node, TableReplica table, InsertRows rows) {
        try (PreparedParts insert = node.inserter.prepare(UUID.randomUUID().toString(),
                List.of(new InsertTarget(table, rows, "view", 0, Optional.empty())))) {
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
    }

    private static void damageOnlyPart(TableReplica table) throws IOException {
        try (PartSnapshot snapshot = table.storage().snapshot()) {
            StoredPart part = snapshot.parts().getFirst().stored();
            Files.write(part.file().orElseThrow(), new byte[] {-1, -1}, StandardOpenOption.WRITE);
            assertThatThrownBy(part::verifyFile).isInstanceOf(CorruptionException.class);
        }
    }

    private void recover(TestNode node, boolean isInKafka) {
        recover(node, (_, _, _, taker) -> isInKafka && taker.test(block()));
    }

    private void recover(TestNode node, BlockReplay kafka) {
        Merges merges = new Merges(node.context, MergeLimits.of(1, 64 << 20), new MemoryBudget(1 << 30));
        opened.push(merges);
        for (TableReplica table : node.replicas.all()) {
            merges.register(table, () -> new LayoutRecipe(table.storage().layout(), MergeSettings.DEFAULT));
        }
        opened.push(new LostPartRepair(node.context, node.replicas, merges, kafka, Duration.ZERO, Meters.NONE));
    }

    /** A replica that stops afterwards writes one part for each list of ranges, before any other replica runs. */
    private void insertAndStop(List<List<SourceRange>> blocks) throws Exception {
        TestNode node = node("stopped", "stopped");
        TableReplica table = node.open();
        for (List<SourceRange> ranges : blocks) {
            insert(node, table, blockOf(ranges));
        }
        close();
    }

    private static List<SourceRange> rangesFrom(long offset) {
        return List.of(new SourceRange("id", "t", 0, offset, offset + 10));
    }

    private static void awaitUnavailable(TestNode node, int partCount) throws InterruptedException {
        await(() -> node.replicas.fetches().stream().filter(Fetch::isUnavailable).count() == partCount);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }

    private static void awaitPostponed(TestNode node, String reason) throws InterruptedException {
        await(() -> node.replicas.fetches().stream().anyMatch(fetch -> fetch.postponement().reason().contains(reason)));
    }

    private static TableLayout withB(int schemaVersion, int id) {
        return new TableLayout(schemaVersion, List.of(A, new TableColumn(id, "b", A.type())), List.of("a"));
    }

    @Test
    void aDamagedLastCopyIsRepairedWithTheColumnsThatItHad() throws Exception {
        TestNode node = node("a", "a");
        TableReplica table = node.open();
        insert(node, table);
        PartFact before = table.storage().partSet().getFirst().fact();
        table.updateLayout(withB(1, 2));
        damageOnlyPart(table);
        recover(node, true);
        await(() -> table.storage().index().find(before.partId()).isEmpty());
        assertThat(table.storage().rowCount()).isEqualTo(10);
        assertThat(table.storage().partSet().getFirst().fact())
                .extracting(PartFact::name, PartFact::contentChecksum, PartFact::schemaVersion)
                .containsExactly(before.name(), before.contentChecksum(), 0);
    }

    @Test
    void twoReplicasDoNotBeginWithTheSamePart() throws Exception {
        insertAndStop(List.of(rangesFrom(0), rangesFrom(10), rangesFrom(20)));
        Map<TestNode, TableReplica> replicas = new LinkedHashMap<>();
        for (String name : List.of("a", "b")) {
            TestNode node = node(name, name);
            replicas.put(node, node.open());
        }
        for (var replica : replicas.entrySet()) {
            await(() -> replica.getValue().changes().livePeers().size() == 1);
            awaitUnavailable(replica.getKey(), 3);
        }
        Map<TestNode, Long> firstOffsets = new ConcurrentHashMap<>();

        replicas.keySet().forEach(node -> recover(node, (_, ranges, _, taker) -> {
            firstOffsets.putIfAbsent(node, ranges.getFirst().firstOffset());
            if (firstOffsets.size() < replicas.size()) {
                throw new RetriableException("the other replica has not begun");
            }
            return taker.test(block());
        }));

        await(() -> replicas.values().stream().allMatch(table -> table.storage().rowCount() == 30));
        assertThat(firstOffsets.values()).containsExactlyInAnyOrder(0L, 20L);
    }

    @ParameterizedTest
    @CsvSource({"1000, 2", "1001, 1"})
    void twoTablesGetAThreadEachOnlyForSmallBlocks(long messageCount, int threadCount) throws Exception {
        List<UUID> ids = List.of(TestNode.TABLE, new UUID(7, 8)); // Their hashes choose different threads.
        TestNode stopped = node("stopped", "stopped");
        for (UUID id : ids) {
            insert(stopped, stopped.open(id), blockOf(List.of(new SourceRange("id", "t", 0, 0, messageCount))));
        }
        close();
        TestNode node = node("a", "a");
        List<TableReplica> tables = ids.stream().map(node::open).toList();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();

        recover(node, (_, _, _, taker) -> {
            threads.add(Thread.currentThread());
            return taker.test(block());
        });

        await(() -> tables.stream().allMatch(table -> table.storage().rowCount() == 10));
        assertThat(threads).hasSize(threadCount);
    }

    @Test
    void aBlockFromKafkaDoesNotWaitForAnOlderInsertThatCannotBeRepaired() throws Exception {
        insertAndStop(List.of(List.of(), RANGES));
        TestNode node = node("a", "a");
        node.open();
        awaitUnavailable(node, 2);
        Fetch ofInsert = node.replicas.fetches().getFirst();
        CompletableFuture<Integer> earlierTries = new CompletableFuture<>();

        recover(node, (_, _, _, taker) -> {
            earlierTries.complete(ofInsert.postponement().count());
            return taker.test(block());
        });

        assertThat(earlierTries.get()).isZero();
        awaitPostponed(node, "it has no Kafka offsets");
    }

    @Test
    void aDroppedColumnDoesNotComeBackAndTheDamagedFileIsKept() throws Exception {
        TestNode node = node("a", "a");
        TableReplica table = node.open();
        table.updateLayout(withB(1, 2));
        insert(node, table);
        table.updateLayout(new TableLayout(2, List.of(A), List.of("a")));
        table.updateLayout(withB(3, 3));
        damageOnlyPart(table);
        recover(node, true);
        awaitPostponed(node, "had the part, or may have a good or damaged copy: a");
        assertThat(node.store.quarantine().has(table.storage().partSet().getFirst().partId())).isTrue();
    }

    @Test
    void rowsThatAReplicaHasShownAreNotDeclaredLostEvenWithoutTheirFile() throws Exception {
        TestNode node = node("a", "a");
        TableReplica table = node.open();
        insert(node, table);
        PartFact part = table.storage().partSet().getFirst().fact();
        damageOnlyPart(table);
        await(() -> node.store.quarantine().has(part.partId()));
        node.store.quarantine().delete(part.partId());
        recover(node, false);
        awaitPostponed(node, "had the part, or may have a good or damaged copy: a");
        assertThat(table.storage().index().absent()).containsExactly(part);
        assertThat(table.storage().wholeRowCount()).isEmpty();
    }

    @Test
    void aStartOnAnEmptyDiskByMistakeLosesNothing() throws Exception {
        TestNode first = node("a", "right");
        insert(first, first.open());
        close();
        node("a", "empty").open();
        close();
        TestNode mistaken = node("a", "empty");
        TableReplica empty = mistaken.open();
        assertThat(empty.firstFill().isReadable()).isFalse();
        recover(mistaken, false);
        awaitPostponed(mistaken, "this replica is new");
        assertThat(empty.log().lastIndex()).hasValue(0);
    }

    @Test
    void aTableThatIsDroppedWhileClosedLeavesNothingToTheNextWithItsId() throws Exception {
        TestNode first = node("a", "a");
        insert(first, first.open());
        close();
        TestNode filling = node("b", "b");
        assertThat(filling.open().firstFill().isReadable()).isFalse();
        filling.replicas.close(TestNode.TABLE);
        filling.replicas.drop(TestNode.TABLE, TestNode.PATH);
        assertThat(filling.open().firstFill().isReadable()).isTrue();
    }

    @Test
    void aRunningReplicaThatWasDroppedRegistersAgain() throws Exception {
        TestNode node = node("a", "a");
        TableReplica table = node.open();
        await(() -> table.registry().find("a").filter(ReplicaStatus::isAlive).isPresent());
        assertThatThrownBy(() -> table.registry().removeStopped("a")).isInstanceOf(ConflictException.class);
        String path = table.path().replicas() + "/a";
        node.znodes.multi(List.of(new ZnodeOp.Delete(path + "/alive", Znodes.ANY_VERSION),
                new ZnodeOp.Delete(path, Znodes.ANY_VERSION)));
        insert(node, table);
        await(() -> table.registry()
                .find("a")
                .filter(again -> again.isAlive() && again.state().appliedIndex() == 0)
                .isPresent());
    }
}
