package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.JournalKeeper;
import io.millrace.storage.journal.JournalLimits;
import io.millrace.storage.journal.RollbackDetector;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.replica.DiskLoad.Ending;
import io.millrace.storage.store.PartStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the journal of a running node keeps, and what it lets the node notice. */
final class JournalKeepingTest {

    @TempDir
    static Path folder;

    private final DiskCluster cluster = new DiskCluster(List.of("a1", "b1"), folder);
    private final DiskLoad load = new DiskLoad(cluster);
    private final DiskCluster.Node writer = cluster.live.get("a1");
    private final DiskCluster.Node bystander = cluster.live.get("b1");
    private final Journal journal = new Journal(writer.context.store());

    @BeforeEach
    void consumeABlock() {
        consume();
        cluster.settle();
        cluster.live.values().forEach(node -> node.keeper.doWork());
    }

    private void consume() {
        load.consume(writer, List.of(writer), List.of(0), 2, Ending.ACKNOWLEDGED);
    }

    private void letPass(int minutes) {
        for (int i = 0; i <= minutes; i++) {
            writer.keeper.doWork();
            cluster.ticker.advance(Duration.ofMinutes(1));
        }
    }

    @Test
    void oldRecordsGoAndRaiseTheFloor() {
        letPass(7);
        assertThat(journal.records().intents()).hasSize(1);
        assertThat(journal.records().tails()).hasSize(2);

        letPass(4);

        assertThat(journal.records()).isEqualTo(new Journal.Records(List.of(), List.of()));
        assertThat(journal.floor().get(DiskLoad.ledger(0).path()).nextOffset()).isEqualTo(2);
    }

    @Test
    void nothingGoesUntilEveryShardHasHadALiveNodeForLong() {
        cluster.kill("b1");
        letPass(30);
        cluster.start("b1");
        letPass(9);
        assertThat(journal.records().intents()).hasSize(1);

        letPass(2);

        assertThat(journal.records().intents()).isEmpty();
    }

    @Test
    void nothingChangesWhenTheZnodesAreDeletedWithinTheSession() {
        Optional<ZnodeCopy> znodeCopy = journal.znodeCopy();
        writer.znodes.multi(Stream.of("/cluster/id", DiskLoad.ledger(0).path())
                .<ZnodeOp> map(path -> new ZnodeOp.Delete(path, Znodes.ANY_VERSION))
                .toList());

        letPass(30);

        assertThat(journal.records().intents()).hasSize(1);
        assertThat(journal.znodeCopy()).isEqualTo(znodeCopy);
    }

    @Test
    void aFullDiskDoesNotFailACommit() {
        cluster.disks.get("a1").setFull(true);

        load.delete(writer, 0, 0, Ending.ACKNOWLEDGED);

        cluster.disks.get("a1").setFull(false);
        writer.follow();
        assertThat(writer.tables.getFirst().storage().index().mutations().all()).hasSize(1);
    }

    @Test
    void aNodeWhoseTablesHaveNotChangedNoticesARollback() {
        List<List<ZnodeOp>> copy = cluster.copy();
        consume();
        bystander.keeper.doWork();
        cluster.killAll();

        cluster.restore(copy);

        assertThat(cluster.noticesRollback("b1")).isTrue();
    }

    @Test
    void aNodeNoticesThatItsPreparedInsertWasRolledBack() {
        List<List<ZnodeOp>> copy = cluster.copy();
        load.insert(writer, writer, Ending.ACKNOWLEDGED);
        cluster.killAll();

        cluster.restore(copy);

        assertThat(cluster.noticesRollback("a1")).isTrue();
    }

    @Test
    void aZooKeeperThatWasMovedWithItsDataRaisesNoAlarm() {
        consume();
        load.insert(writer, writer, Ending.ACKNOWLEDGED);
        List<List<ZnodeOp>> copy = cluster.copy();
        var _ = bystander.ledgers.takeOwnership(DiskLoad.ledger(0), "another", "id", 0);
        bystander.keeper.doWork();
        cluster.killAll();

        cluster.restore(copy);

        assertThat(cluster.disks.keySet()).noneMatch(cluster::noticesRollback);
    }

    @Test
    void aServerThatLagsRaisesNoAlarm() {
        MemoryZnodes lagging = cluster.zooKeeper.connect();
        lagging.lagBehind(100);
        consume();
        RollbackDetector witness = new RollbackDetector(journal, lagging);
        RescueMode rescue = new RescueMode();
        assertThat(witness.difference()).isPresent();

        rescue.enterIfFound(lagging, witness::difference);

        assertThat(rescue.isOn()).isFalse();
    }

    @Test
    void aRecoveredZooKeeperRaisesNoAlarmAlthoughItsLedgersAreBehind() {
        cluster.killAll();
        cluster.restore(List.of());
        MemoryZnodes recovered = cluster.zooKeeper.connect();
        var _ = new Members(recovered, writer.context.ephemerals()).clusterId("another");
        var _ = new Ledgers(recovered, cluster.ticker, Duration.ofSeconds(1), cluster::token)
                .takeOwnership(DiskLoad.ledger(0), "new", "id", 0);

        try (PartStore store = cluster.open("a1")) {
            assertThat(new RollbackDetector(new Journal(store), recovered).difference()).isEmpty();
        }
    }

    @Test
    void whatIsTrimmedForItsSizeIsInTheZnodeCopy() {
        String refresh = "/refreshes/view";
        JournalLimits usual = JournalLimits.DEFAULT;
        try (JournalKeeper small = new JournalKeeper(journal, writer.znodes, writer.context.fence(),
                journal.znodeCopy().orElseThrow().clusterId(), cluster.clock,
                new JournalLimits(usual.look(), usual.copyInterval(), usual.kept(), 1), Set::of)) {
            writer.znodes.ensurePath(refresh);
            small.doWork();
            writer.context.fence().writeOnce(List.of(new ZnodeOp.SetData(refresh, "done", 0)));
            cluster.ticker.advance(Duration.ofMinutes(1));
            small.doWork();
        }

        assertThat(journal.records().intents()).isEmpty();
        assertThat(journal.znodeCopy().orElseThrow().znodes().get(refresh).text()).isEqualTo("done");
    }

    @Test
    void theEndOfABackupIsCopiedAtOnce() {
        String history = "/cluster/backups/jobs";
        writer.znodes.ensurePath(history + "/one");
        writer.keeper.doWork();

        writer.znodes
                .multi(List.of(new ZnodeOp.SetData(history + "/one", "ended", 0), new ZnodeOp.SetData(history, "", 0)));
        writer.keeper.doWork();

        assertThat(journal.znodeCopy().orElseThrow().znodes().get(history + "/one").text()).isEqualTo("ended");
    }
}
