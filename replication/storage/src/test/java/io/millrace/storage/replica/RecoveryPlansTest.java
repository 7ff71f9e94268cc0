package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.GroupRestore;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.oncluster.QueueNumbers;
import io.millrace.coordination.shard.FirstPlacement;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.replica.DiskLoad.Ending;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.PendingSwap;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plan of a recovery in the cases that need a certain order of events. {@link RandomRecoveriesTest} has the others. */
final class RecoveryPlansTest {

    @TempDir
    static Path folder;

    private static final String LEDGER = DiskLoad.ledger(0).path();
    private static final String MOVE = ReplicaChanges.MOVE_TOKEN_PREFIX + 1;
    private static final Placement MOVED = Placement.allOn("a", "b").withMoves(1);

    private final DiskCluster cluster = new DiskCluster(List.of("a1", "a2", "b1", "b2"), folder);
    private final DiskLoad load = new DiskLoad(cluster);

    @BeforeEach
    void consumeABlock() {
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        cluster.settle();
        cluster.live.values().forEach(node -> node.keeper.doWork());
    }

    private DiskCluster.Node node(String name) {
        return cluster.live.get(name);
    }

    /** Two messages. */
    private void consume(String writer, Ending ending, String... holders) {
        load.consume(node(writer), Stream.of(holders).map(this::node).toList(), List.of(0), 2, ending);
    }

    /** As after a power failure, only a znode copy can tell of what they write. */
    private Ledgers withoutIntents() {
        return new Ledgers(node("a1").znodes, cluster.ticker, Duration.ofSeconds(1), cluster::token);
    }

    private ZkRecoveryPlan planAfterLoss(String... lostDisks) {
        cluster.killAll();
        cluster.restore(List.of());
        List.of(lostDisks).forEach(cluster::replaceDisk);
        return cluster.plan(cluster.reports());
    }

    private void recover(ZkRecoveryPlan plan) {
        cluster.recover(plan);
        cluster.disks.keySet().forEach(cluster::start);
        cluster.settle();
    }

    private void assertExactAfter(ZkRecoveryPlan plan, long nextOffset) {
        recover(plan);
        assertThat(load.nextOffset(0)).isEqualTo(nextOffset);
        assertThat(load.differences(false, _ -> false)).isEmpty();
    }

    private static List<String> warnings(ZkRecoveryPlan plan) {
        return plan.lines().stream().filter(ZkRecoveryPlan.Line::isWarning).map(ZkRecoveryPlan.Line::text).toList();
    }

    @Test
    void aMoveToAnotherDiskThatIsInDoubtIsNeitherAnInsertNorDetached() {
        TableStorage table = node("a1").tables.getFirst().storage();
        PartFact source = table.partSet().getFirst().fact();
        String token = PartRecord.RELOCATION_TOKEN_PREFIX + 1;
        try (PartSnapshot held = table.snapshot(); Preparation copy = node("a1").context.store().begin(token)) {
            copy.copy(new PartSpec(new PartId(9, 9), table.tableId(), "all", table.layout(), 0, source.sourceRanges()),
                    source, held.parts().getFirst().stored(), _ -> {});
            table.adopt(copy.ingest().getFirst(), token);
        }

        ZkRecoveryPlan plan = planAfterLoss("b2");

        assertThat(warnings(plan)).noneMatch(text -> text.contains("detaches"));
        assertExactAfter(plan, 2);
    }

    private static PartFact coldCopy(TableReplica table, PartFact source) {
        return PartFact
                .inserted(new PartId(9, 9), "all", source.rowCount(), source.sizeBytes(), source.contentChecksum(), "",
                        0, source.sourceRanges())
                .at(source.minBlock())
                .placed(Optional.of(ColdPlace.of("s3", "cluster", table.tableId())));
    }

    @Test
    void aColdPartCountsAsKeptAlthoughNoDiskHasItsTail() {
        TableReplica table = node("a1").tables.getFirst();
        PartFact source = table.storage().partSet().getFirst().fact();
        PartFact cold = coldCopy(table, source);
        var _ = node("a1").context.committer()
                .append(new TableChange(table.position(),
                        new LogEntry.PartsReplaced(PartRecord.RELOCATION_TOKEN_PREFIX + 1, "a1",
                                List.of(source.partId()),
                                cold),
                        Map.of(), OptionalInt.empty(), List.of()));
        node("a2").follow();

        assertThat(planAfterLoss("a1").lines()).extracting(ZkRecoveryPlan.Line::text)
                .anyMatch(text -> text.contains("goes on from node a2 with 1 part") && !text.contains("1 parts"))
                .noneMatch(text -> text.contains("on no disk"));
    }

    private void growThePartOfShardAToThreeRows() {
        consume("a1", Ending.ACKNOWLEDGED, "a1");
        cluster.settle();
        load.merge(node("a1"), 0, node("a1").tables.getFirst()
                .storage()
                .partSet()
                .stream()
                .map(PartRecord::fact)
                .sorted(Comparator.comparingLong(PartFact::minBlock))
                .toList(), Ending.ACKNOWLEDGED);
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverwriteThatOnlyALostDiskHadIsUndoneWithAWarning(boolean hasSeveralParts) {
        if (hasSeveralParts) {
            growThePartOfShardAToThreeRows();
        }
        PartId old = node("a1").tables.getFirst().storage().partSet().getFirst().partId();
        cluster.kill("a2");
        load.overwrite(node("a1"), 0);
        cluster.killAll();
        cluster.restore(cluster.copy());
        cluster.replaceDisk("a1");

        ZkRecoveryPlan plan = cluster.plan(cluster.reports());

        assertThat(warnings(plan)).anyMatch(text -> text.contains("changes that only they had are lost"));
        assertExactAfter(plan, hasSeveralParts ? 4 : 2);
        assertThat(node("a1").tables.getFirst().storage().partSet()).extracting(PartRecord::partId)
                .containsExactly(old);
    }

    @Test
    void aColdOverwriteAfterAMutationThatOnlyALostDiskHadAppliedIsUndoneWithAWarning() {
        TableReplica table = node("a1").tables.getFirst();
        PartFact old = table.storage().partSet().getFirst().fact();
        cluster.kill("a2");
        var _ = node("a1").context.committer()
                .append(new TableChange(table.position(), new LogEntry.PartsReplaced(cluster.token(), "a1",
                        List.of(old.partId()), List.of(coldCopy(table, old).advancedTo(old.maxBlock() + 100)), true),
                        Map.of(), OptionalInt.empty(), List.of()));
        cluster.killAll();
        cluster.restore(cluster.copy());
        cluster.replaceDisk("a1");

        ZkRecoveryPlan plan = cluster.plan(cluster.reports());

        assertThat(warnings(plan)).anyMatch(text -> text.contains("has its rows from before"));
        assertExactAfter(plan, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverwriteBySeveralPartsIsKept(boolean isApplied) {
        growThePartOfShardAToThreeRows();
        load.overwrite(node("a1"), 0);
        if (isApplied) {
            node("a1").follow();
        }
        ZkRecoveryPlan plan = planAfterLoss();
        assertThat(warnings(plan)).isEmpty();
        assertExactAfter(plan, 4);
        TableReplica table = node("a2").tables.getFirst();
        assertThat(table.storage().partSet()).hasSize(3);
        assertThat(plan.znodes()).containsKey(table.path().structure(PendingSwap.STRUCTURE));
    }

    @Test
    void aBlockOfUnknownOutcomeCountsIfTheNextOwnerWentOnAfterIt() {
        cluster.kill("b2");
        consume("b1", Ending.KILLED_UNTOLD, "b1");
        consume("a1", Ending.ACKNOWLEDGED, "a1");

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(warnings(plan)).isEmpty();
        assertExactAfter(plan, 6);
    }

    @Test
    void aBlockOfUnknownOutcomeDoesNotCountIfItsMessagesWereReadAgainAndTheJournalsHaveForgottenThat() {
        consume("b1", Ending.KILLED_IN_VAIN, "b1");
        consume("a1", Ending.ACKNOWLEDGED, "a1");
        cluster.settle();
        for (int round = 0; round < 3; round++) {
            cluster.live.values().forEach(node -> node.keeper.doWork());
            cluster.ticker.advance(Duration.ofDays(1));
        }
        assertThat(new Journal(node("a1").context.store()).records().intents()).isEmpty();
        consume("a1", Ending.ACKNOWLEDGED, "a1");

        assertExactAfter(planAfterLoss(), 6);
    }

    @Test
    void theLastBlockIsTakenBackIfItsWriterIsLostAndOneShardLacksIt() {
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        node("b1").follow();
        node("b1").keeper.doWork();

        ZkRecoveryPlan plan = planAfterLoss("a1");

        assertThat(plan.lines()).extracting(ZkRecoveryPlan.Line::text)
                .contains(
                        "The messages 2 to 3 of events-0 (group g) did not reach all their tables, and are read again from Kafka.");
        assertExactAfter(plan, 2);
    }

    @Test
    void aBlockIsTakenBackAgainIfZooKeeperIsLostBeforeAllItsTablesHaveDroppedIt() {
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        node("b1").follow();
        cluster.recover(planAfterLoss("a1"));
        cluster.disks.keySet().forEach(cluster::start);
        ReplicaRig.follow(node("b1").tables.getFirst());

        assertExactAfter(planAfterLoss(), 2);
    }

    @Test
    void anEarlierBlockThatOneShardLacksIsNamed() {
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        consume("b1", Ending.ACKNOWLEDGED, "b1");
        node("b1").follow();

        assertThat(warnings(planAfterLoss("a1"))).anySatisfy(text -> assertThat(text)
                .startsWith("The messages 2 to 3 of events-0 (group g) are in t1")
                .contains("may be missing from other tables or shards"));
    }

    @Test
    void preparedPartsCompleteTheBlockOfALostWriter() {
        consume("a1", Ending.ACKNOWLEDGED, "a2", "b1");
        node("b1").follow();

        assertExactAfter(planAfterLoss("a1"), 4);
    }

    @Test
    void preparedPartsThatFillAHoleInTheLedgerAreKept() {
        consume("a1", Ending.ACKNOWLEDGED, "b1");
        consume("a2", Ending.ACKNOWLEDGED, "a2");

        assertExactAfter(planAfterLoss("a1"), 6);
    }

    @Test
    void aZnodeCopyThatIsAheadByLostRowsDoesNotMoveTheLedger() {
        consume("a1", Ending.ACKNOWLEDGED, "a1");
        cluster.ticker.advance(Duration.ofMinutes(4));
        node("b1").keeper.doWork();

        assertExactAfter(planAfterLoss("a1"), 2);
    }

    @Test
    void aSeekAndAPinAfterTheLastBlockAreKept() {
        Gap gap = new Gap(2, 100, "seek", 0);
        var _ = withoutIntents().move(DiskLoad.ledger(0),
                found -> found.orElseThrow().takenBy("seek", "s").skippedTo("s", gap).withShard("b"), _ -> false);
        node("b2").keeper.doWork();

        LedgerState planned = LedgerState.decode(planAfterLoss().znodes().get(LEDGER), LEDGER);

        assertThat(planned)
                .extracting(LedgerState::nextOffset, LedgerState::gaps, LedgerState::shard, LedgerState::epoch)
                .containsExactly(100L, List.of(gap), "b", 3L);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void aSeekThatNoZnodeCopyHasComesFromItsIntent(long offset) {
        var _ = node("a1").ledgers.move(DiskLoad.ledger(0), found -> {
            LedgerState taken = found.orElseThrow().takenBy("seek", "s");
            return taken.skippedTo("s", new Gap(Math.min(offset, taken.nextOffset()), offset, "seek", 0));
        }, _ -> false);

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(warnings(plan)).isEmpty();
        assertThat(LedgerState.decode(plan.znodes().get(LEDGER), LEDGER).nextOffset()).isEqualTo(offset);
    }

    /** As a large RESTORE publishes its positions: it stores them as pieces, and makes these due. */
    private void restoreToTheStartInPieces() {
        LedgerState start = new LedgerState("id", 0, -1, LedgerState.RESTORE, 1, Counters.ZERO, List.of(), "r");
        List<ZnodeOp> due = node("a1").ledgers.restores()
                .ops(List.of(new GroupRestore(DiskCluster.GROUP, List.of("events"), cluster.clock.instant(),
                        Map.of(DiskLoad.ledger(0), start))), 0);
        node("a1").context.fence().writeOnce(due);
        cluster.ticker.advance(Duration.ofMillis(10));
    }

    private long nextOffsetForAConsumerAfterLoss() {
        recover(planAfterLoss());
        node("b1").ledgers.restores().finish();
        return load.nextOffset(0);
    }

    @Test
    void thePiecesOfARestoreThatNoZnodeCopyHasAreStillApplied() {
        restoreToTheStartInPieces();

        assertThat(nextOffsetForAConsumerAfterLoss()).isZero();
    }

    @Test
    void thePiecesOfARestoreThatAMirrorStillHasAreNotAppliedAgain() {
        restoreToTheStartInPieces();
        node("b2").keeper.doWork();
        node("b1").ledgers.restores().finish();
        consume("b1", Ending.ACKNOWLEDGED, "b1");

        assertThat(nextOffsetForAConsumerAfterLoss()).isEqualTo(2);
    }

    /** Both shards read the messages 2 and 3, one of them after a rollback. The nodes adopt the plan, and apply nothing yet. */
    private void recoverAfterTwoHistories() {
        Stream.of("b1", "b2").forEach(cluster::kill);
        List<List<ZnodeOp>> copy = cluster.copy();
        consume("a1", Ending.ACKNOWLEDGED, "a1");
        cluster.settle();
        cluster.killAll();
        cluster.restore(copy);
        Stream.of("b1", "b2").forEach(cluster::start);
        consume("b1", Ending.ACKNOWLEDGED, "b1");
        cluster.settle();
        cluster.killAll();
        ZkRecoveryPlan plan = cluster.plan(cluster.reports());
        assertThat(plan.forkedNodes()).containsExactly("a1", "a2");
        cluster.recover(plan);
        cluster.disks.keySet().forEach(cluster::start);
    }

    @Test
    void aTableOfTheOtherHistoryIsNamedIfZooKeeperIsLostAgainBeforeItHasAppliedThePlan() {
        recoverAfterTwoHistories();
        ReplicaRig.follow(node("a2").tables.getFirst());

        ZkRecoveryPlan second = planAfterLoss();

        recover(second);
        assertThat(load.differences(false, _ -> false)).isNotEmpty()
                .allMatch(text -> text.contains("table=1") && text.contains("2 times"));
        assertThat(warnings(second)).singleElement().asString().contains("Table t2", "may have messages twice");
    }

    @Test
    void aNodeOfTheOtherHistoryThatHasAppliedThePlanOutlastsTheNextLoss() {
        recoverAfterTwoHistories();
        cluster.settle();

        ZkRecoveryPlan second = planAfterLoss();

        assertThat(warnings(second)).isEmpty();
        assertExactAfter(second, 4);
    }

    @Test
    void aRestoreThatSetsTheLedgerBackIsKept() {
        var _ = withoutIntents().move(DiskLoad.ledger(0), _ -> new LedgerState("id", 1, -1, LedgerState.RESTORE, 2,
                new Counters(1, 1, 0, 0, 0, 0), List.of(), "r"), _ -> false);
        node("b2").keeper.doWork();
        consume("b1", Ending.ACKNOWLEDGED, "b1");
        cluster.settle();

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(plan.forkedNodes()).isEmpty();
        assertThat(LedgerState.decode(plan.znodes().get(LEDGER), LEDGER).nextOffset()).isEqualTo(3);
    }

    @Test
    void disksWithoutAJournalGoOnAfterTheirSourceRanges() {
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        cluster.settle();
        cluster.killAll();
        cluster.restore(List.of());
        DiskReport none = new DiskReport("", "", List.of(), List.of(), new TreeMap<>(), Optional.empty());
        List<DiskReport> bare = cluster.reports().stream().map(report -> withJournalOf(none, report)).toList();

        ZkRecoveryPlan plan = cluster.plan(bare);

        assertThat(warnings(plan)).singleElement()
                .asString()
                .startsWith("No journal tells how far events-0 (group g) was read");
        assertExactAfter(plan, 4);
    }

    @Test
    void anOrderAndAPlacementThatNoZnodeCopyHasComeFromTheIntents() {
        DiskCluster.Node writer = node("a1");
        UUID table = DiskCluster.TABLES.getFirst();
        Placement placement = Placement.allOn("a", "b").withMoves(1);
        writer.context.fence().writeOnce(List.of(writer.replicas.placements().create(table, placement.frozen("a1"))));
        long number = new ClusterQueue(writer.znodes, writer.context.fence()).log(
                new ClusterStatement("o", "a1", "TRUNCATE t", 0, List.of("a", "b"), false, "", Map.of()),
                Deadline.after(cluster.ticker, Duration.ofSeconds(1)));
        cluster.killAll();
        cluster.restore(List.of());

        ZkRecoveryPlan whole = cluster.plan(cluster.reports());
        cluster.replaceDisk("b2");
        ZkRecoveryPlan inDoubt = cluster.plan(cluster.reports());

        assertThat(QueueNumbers.versionFor(whole.znodes().keySet())).isEqualTo(number);
        assertThat(whole.znodes()).containsEntry(Placements.path(table), placement.encode())
                .containsKeys("/cluster/orders/log/0000000001/b", "/cluster/orders/queues/a/0000000001",
                        "/cluster/orders/queues/b/0000000001");
        assertThat(inDoubt.znodes()).containsEntry(Placements.path(table), placement.withEnforced(false).encode())
                .containsKey("/cluster/orders/queues/a/0000000001")
                .doesNotContainKey("/cluster/orders/queues/b/0000000001");
        assertThat(warnings(inDoubt)).anyMatch(text -> text.contains("whether shard b has run ON CLUSTER statement 1"));
    }

    @Test
    void aFirstPlacementThatNoZnodeCopyHasComesFromItsIntent() {
        DiskCluster.Node writer = node("a1");
        UUID table = DiskCluster.TABLES.getFirst();
        Placement placement = new FirstPlacement(writer.znodes, cluster.ticker, writer.context.fence(),
                writer.replicas.placements(), Topologies.of(writer.znodes, cluster.ticker, writer.context.fence(), "a"))
                .ensure(table, "a", Map::of, _ -> {})
                .value();

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(placement.isEnforced()).isTrue();
        assertThat(plan.znodes()).containsEntry(Placements.path(table), placement.encode());
    }

    /** Moves the first table's part from shard a to shard b, whose node b1 holds the copy. */
    private void move() {
        DiskCluster.Node mover = node("a1");
        UUID table = DiskCluster.TABLES.getFirst();
        PartId source = mover.tables.getFirst().storage().partSet().getFirst().partId();
        TableReplica target = node("b1").tables.getFirst();
        List<PartFact> copies = target.storage().prepare(MOVE, DiskCluster.rows(load.content.get(source), List.of()));
        load.content.put(copies.getFirst().partId(), load.content.get(source));
        List<JointCommit.Entries> entries = List.of(
                new JointCommit.Entries(TablePath.of(table, "a"), table, Map.of(),
                        List.of(new LogEntry.PartsDropped(MOVE, "a1", List.of(source), "moved"))),
                new JointCommit.Entries(target.path(), table, Map.of(),
                        List.of(new LogEntry.PartsAdded(MOVE, "b1", "", 0, Optional.empty(), copies))));
        assertThat(new JointCommit(mover.znodes, mover.context.fence(), TablePath.of(table, "a"), MOVE)
                .commit(entries, List.of(mover.replicas.placements().create(table, MOVED)),
                        Deadline.after(cluster.ticker, Duration.ofSeconds(1))))
                .isTrue();
    }

    @Test
    void aMoveThatOnlyItsSourceHasAppliedIsCompletedWithItsPlacementAndReceipt() {
        move();
        node("a2").follow();

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(plan.znodes()).containsEntry(Placements.path(DiskCluster.TABLES.getFirst()), MOVED.encode())
                .containsKey(TablePath.of(DiskCluster.TABLES.getFirst(), "a").receipts() + "/a1");
        assertExactAfter(plan, 2);
        assertThat(node("b2").tables.getFirst().storage().rowCount()).isEqualTo(2);
    }

    @Test
    void aMoveIsCompletedFromItsCopiesIfTheMoverIsLost() {
        move();
        node("a2").follow();

        assertExactAfter(planAfterLoss("a1"), 2);
    }

    @Test
    void aMoveWhoseCopiesAreLostLeavesTheRowsInItsSource() {
        move();
        node("a1").keeper.doWork();

        ZkRecoveryPlan plan = planAfterLoss("b1");

        assertThat(plan.znodes()).containsEntry(Placements.path(DiskCluster.TABLES.getFirst()),
                MOVED.withEnforced(false).encode());
        assertExactAfter(plan, 2);
        assertThat(node("a2").tables.getFirst().storage().rowCount()).isEqualTo(1);
    }

    @Test
    void aNodeThatWasLeftOutAndReportsLaterHasItsInsertsDetached() {
        load.insert(node("a1"), node("a1"), Ending.ACKNOWLEDGED);
        consume("a1", Ending.ACKNOWLEDGED, "a1");
        node("a1").follow();
        cluster.killAll();
        cluster.restore(List.of());
        cluster.recover(
                cluster.plan(cluster.reports().stream().filter(report -> !report.node().equals("a1")).toList()), "a1");
        Stream.of("a2", "b1", "b2").forEach(cluster::start);
        consume("b1", Ending.ACKNOWLEDGED, "b1");
        cluster.settle();

        ZkRecoveryPlan second = planAfterLoss();

        assertThat(second.forkedNodes()).containsExactly("a1");
        assertThat(second.logs().getFirst().detached().get("a1")).map(load.content::get)
                .containsExactly(List.of(2_000_000L));
        load.doubtAcknowledgements();
        assertExactAfter(second, 4);
    }

    @Test
    void aDamagedZooKeeperIsLeftAside() {
        node("a1").znodes.multi(List.of(new ZnodeOp.SetData(LEDGER, "torn", Znodes.ANY_VERSION)));
        cluster.killAll();

        ZkRecoveryPlan plan = cluster.plan(cluster.reports());

        assertThat(warnings(plan)).singleElement().asString().contains("damaged", LEDGER);
        assertExactAfter(plan, 2);
    }

    @Test
    void theHashOfDroppedRowsIsNotWrittenAgain() {
        load.insert(node("a1"), node("a1"), Ending.ACKNOWLEDGED);
        node("a1").follow();
        load.drop(node("a1"), 0, node("a1").tables.getFirst()
                .storage()
                .partSet()
                .stream()
                .map(PartRecord::fact)
                .max(Comparator.comparingLong(PartFact::minBlock))
                .orElseThrow(), Ending.ACKNOWLEDGED);

        assertThat(planAfterLoss().logs()).filteredOn(log -> !log.blockHashes().isEmpty())
                .extracting(ZkRecoveryPlan.Log::path)
                .containsExactly(TablePath.of(DiskCluster.TABLES.getLast(), "a"));
    }

    private void letJournalsBeTrimmed() {
        for (int round = 0; round < 3; round++) {
            cluster.live.values().forEach(node -> node.keeper.doWork());
            cluster.ticker.advance(Duration.ofMinutes(15));
        }
    }

    /** No intent tells of it, and a consumer takes the ledger before any znode copy is read. */
    private void restoreToTheStart() {
        LedgerState start = new LedgerState("id", 0, -1, LedgerState.RESTORE, 1, Counters.ZERO, List.of(), "r");
        node("a1").znodes.multi(node("a1").ledgers.restores()
                .ops(List.of(new GroupRestore(DiskCluster.GROUP, List.of("events"), cluster.clock.instant(),
                        Map.of(DiskLoad.ledger(0), start))), 100_000));
        var _ = node("a1").ledgers.takeOwnership(DiskLoad.ledger(0), "next", "id", 0);
        cluster.live.values().forEach(node -> node.keeper.doWork());
    }

    @Test
    void aRestoreThatNoIntentTellsOfCountsAboveTheFloor() {
        letJournalsBeTrimmed();
        restoreToTheStart();

        assertThat(LedgerState.decode(planAfterLoss().znodes().get(LEDGER), LEDGER).nextOffset()).isZero();
    }

    @Test
    void aNodeThatWasStoppedBeforeARestoreHasNotForked() {
        cluster.kill("a2");
        letJournalsBeTrimmed();
        restoreToTheStart();
        consume("b1", Ending.ACKNOWLEDGED, "b1");
        cluster.settle();

        assertThat(planAfterLoss().forkedNodes()).isEmpty();
    }

    @Test
    void aJournalThatTheEarlierReleaseHasNotKeptDoesNotSetTheLedgerBack() {
        letJournalsBeTrimmed();
        Map<String, DiskReport> beforeDowngrade = new HashMap<>();
        cluster.killAll();
        cluster.reports().forEach(report -> beforeDowngrade.put(report.node(), report));
        cluster.disks.keySet().forEach(cluster::start);
        cluster.settle();
        consume("a1", Ending.ACKNOWLEDGED, "a1", "b1");
        cluster.settle();
        cluster.killAll();
        cluster.restore(List.of());

        ZkRecoveryPlan plan = cluster.plan(cluster.reports()
                .stream()
                .map(report -> withJournalOf(beforeDowngrade.get(report.node()), report))
                .toList());

        assertExactAfter(plan, 4);
        assertThat(warnings(plan)).singleElement()
                .asString()
                .startsWith("No journal tells how far events-0 (group g) was read");
    }

    /** Without tails and intents. */
    private static DiskReport withJournalOf(DiskReport earlier, DiskReport now) {
        return new DiskReport(now.node(), now.installationId(), now.replicas()
                .stream()
                .map(each -> new ReplicaReport(each.tableId(), each.path(), each.replica(), each.appliedIndex(),
                        each.stateHash(), each.publishedIndex(), each.parts(), List.of()))
                .toList(), List.of(), earlier.floor(), earlier.znodeCopy());
    }

    @Test
    void preparedPartsThatHaveOutlastedTheirIntentAreDetached() {
        load.insert(node("a1"), node("b1"), Ending.ACKNOWLEDGED);
        letJournalsBeTrimmed(); // as if the table were detached, no replica applies its log

        ZkRecoveryPlan plan = planAfterLoss();

        assertThat(plan.logs()).flatMap(log -> log.detached().getOrDefault("b1", List.of()))
                .map(load.content::get)
                .containsExactly(List.of(2_000_000L), List.of(2_000_000L));
    }
}
