package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.WindowLimits;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.memory.MemoryDisk;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who does the chores of which tables, and what a lost connection does to them. */
final class LogMaintenanceTest {
    private static final int KEPT = 2;
    private static final int ENTRIES = 3 * KEPT;
    private static final String PATH_LOG = ReplicaRig.PATH.log();

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));

    private ReplicaRig rig(String name, String shard) {
        ReplicaRig rig = new ReplicaRig(zooKeeper, name, new MemoryDisk(), TablePath.of(ReplicaRig.TABLE, shard));
        rig.follow();
        return rig;
    }

    private static void insertMany(ReplicaRig rig) {
        for (int i = 1; i <= ENTRIES; i++) {
            rig.insert(i);
        }
        rig.follow();
    }

    private static int logged(ReplicaRig rig) {
        return rig.table.log().entryCount();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void onlyANodeWithAllDefinitionsPrunesBlockHashes(boolean hasAllDefinitions, int hashesLeft) {
        ReplicaRig a = rig("a", "01");
        a.hasAllDefinitions = hasAllDefinitions;
        a.replicas.limitWindow(ReplicaRig.TABLE, new WindowLimits(OptionalInt.of(0), Optional.empty()));
        try (PreparedParts insert = a.prepare(List.of(a.table), new BlockHash(1, 2)); var _ = a.maintenance(KEPT)) {
            insert.commit(List.of());
            a.threads.run("chores", 1);
        }
        assertThat(a.znodes.children(ReplicaRig.PATH.blocks())).hasSize(hashesLeft);
    }

    @Test
    void eachShardHasALeaderOfItsOwnSoThatNoTablesAreLeftUntidied() {
        ReplicaRig first = rig("a", "01");
        ReplicaRig second = rig("b", "01");
        ReplicaRig other = rig("c", "02");
        insertMany(first);
        second.follow();
        insertMany(other);
        LogMaintenance ofFirst = first.maintenance(KEPT, "01");
        LogMaintenance ofSecond = second.maintenance(KEPT, "01");
        LogMaintenance ofOther = other.maintenance(KEPT, "02");
        Leases leases = new Leases(first.znodes, first.ephemerals);
        assertThat(leases.holder("chores-01")).contains("a");
        assertThat(leases.holder("chores-02")).contains("c");

        second.threads.run("chores", 1); // not the leader of its shard
        assertThat(second.clusterChores).isZero();
        assertThat(logged(first)).isEqualTo(ENTRIES);
        assertThat(logged(other)).isEqualTo(ENTRIES);
        other.threads.run("chores", 1);
        assertThat(logged(first)).isEqualTo(ENTRIES);
        assertThat(logged(other)).isLessThan(ENTRIES);
        first.threads.run("chores", 1);
        assertThat(logged(first)).isLessThan(ENTRIES);
        assertThat(first.clusterChores).isEqualTo(1);

        ofFirst.close();
        second.ephemerals.round();
        insertMany(first);
        second.follow();
        int before = logged(first);
        second.threads.run("chores", 1); // it is now
        assertThat(logged(first)).isLessThan(before);
        ofSecond.close();
        ofOther.close();
        assertThat(first.faults).isEmpty();
        assertThat(second.faults).isEmpty();
        assertThat(other.faults).isEmpty();
    }

    @Test
    void anUnknownOutcomeOfARollIsLookedAtAgainByTheNextChore() {
        ReplicaRig a = following(zooKeeper, "a");
        a.insert(10);
        a.follow();
        LogMaintenance maintenance = a.maintenance(1000);
        String head = PATH_LOG;
        zooKeeper.skipSequence(LogHead.CODEC.parse(zooKeeper.dump().get(head), head).directory(ReplicaRig.PATH),
                1 << 30);
        a.insert(10);
        a.breakAt(LogMaintenanceTest::isRoll);
        a.threads.run("chores", 1);
        assertThat(a.faults).isEmpty();
        assertThat(generation()).isZero();
        a.threads.run("chores", 1);
        assertThat(generation()).isEqualTo(1);
        maintenance.close();
    }

    private int generation() {
        return LogHead.CODEC.parse(zooKeeper.dump().get(PATH_LOG), PATH_LOG).generation();
    }

    private static boolean isRoll(ZnodeCall call) {
        return call.ops().stream().anyMatch(op -> op instanceof ZnodeOp.SetData set && set.path().equals(PATH_LOG));
    }

    @Test
    void choresThatCannotStartForWantOfAConnectionStartTheNextTime() {
        ReplicaRig a = following(zooKeeper, "a");
        a.breakAt(call -> call.path().startsWith("/leases"));
        assertThatThrownBy(() -> a.maintenance(1000)).isInstanceOf(RetriableException.class);
        LogMaintenance maintenance = a.maintenance(1000);
        a.threads.run("chores", 1);
        assertThat(a.faults).isEmpty();
        maintenance.close();
    }

    @Test
    void anIdleNodeStopsWhenAnotherProcessHasTakenItsName() {
        ReplicaRig a = following(zooKeeper, "a");
        LogMaintenance maintenance = a.maintenance(1000);
        WriterFence.open(zooKeeper.connect(), a.ticker, "a", a.fence.installationId(), "other", Duration.ofSeconds(5));
        a.threads.run("chores", 3);
        assertThat(a.faults).singleElement().isInstanceOf(SupersededException.class);
        maintenance.close();
    }
}
