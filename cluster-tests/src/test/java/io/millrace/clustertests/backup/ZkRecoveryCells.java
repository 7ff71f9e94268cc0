package io.millrace.clustertests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.FailpointClient;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.LostZooKeeper;
import io.millrace.clustertests.series.SeriesCell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** ZooKeeper is emptied or rolled back under load, and {@code millrace admin recover} recovers it. */
final class ZkRecoveryCells {
    /** Exit statuses of the command. */
    private static final int DONE = 0;
    private static final int NOTHING_TO_DO = 4;
    /** A commit is in ZooKeeper, and on no disk or on only some. */
    private static final List<String> COMMIT_STEPS = List.of("hold.3.before", "hold.3.after", "hold.4.before",
            "follow.2.before");
    private static final List<String> RECOVERY_STEPS = List.of("rebuild.1.after", "rebuild.2.after", "rebuild.3.after",
            "rebuild.4.after",
            "rebuild.5.after", "rebuild.6.before", "rebuild.6.after", "rebuild.7.after");
    private static final List<String> ADOPTION_STEPS = List.of("rebuild.8.before", "rebuild.8.after");

    private ZkRecoveryCells() {}

    static List<SeriesCell<BackupRig>> all() {
        List<SeriesCell<BackupRig>> cells = new ArrayList<>(List.of(
                new SeriesCell<>("W1", "ZooKeeper is emptied under running nodes", ZkRecoveryCells::emptied),
                new SeriesCell<>("W2", "ZooKeeper is rolled back under running nodes", ZkRecoveryCells::rolledBack),
                new SeriesCell<>("W3", "ZooKeeper is lost together with the disk of a replica",
                        ZkRecoveryCells::withADisk)));
        for (String step : COMMIT_STEPS) {
            cells.add(new SeriesCell<>("W4." + step, "kill -9 of all nodes at " + step + ", and ZooKeeper is emptied",
                    rig -> duringCommit(rig, step)));
        }
        for (String step : RECOVERY_STEPS) {
            cells.add(new SeriesCell<>("W5." + step, "kill -9 at " + step + " of the recovery from a rollback",
                    rig -> duringRecovery(rig, step)));
        }
        for (String step : ADOPTION_STEPS) {
            cells.add(new SeriesCell<>("W5." + step,
                    "kill -9 at " + step + "; the node's next start finishes the recovery",
                    rig -> duringAdoption(rig, step)));
        }
        return cells;
    }

    private static void emptied(BackupRig rig) throws Exception {
        rig.awaitWork();
        empty(rig);
        LostZooKeeper.recover(rig.cluster());
    }

    private static void rolledBack(BackupRig rig) throws Exception {
        rollBack(rig);
        LostZooKeeper.recover(rig.cluster());
    }

    /** What only the lost disk had is lost, unless Kafka has it. So the clerk's last INSERT has reached the other replica. */
    private static void withADisk(BackupRig rig) throws Exception {
        rig.awaitWork();
        rig.clerk().pause();
        for (String table : List.of("inserted", "counters")) {
            IdenticalReplicas.check(rig.nodes().subList(0, 2), Shop.NAME, table);
        }
        Node lost = rig.nodes().get(1);
        lost.process().kill();
        Cluster.deleteTree(lost.data());
        empty(rig);
        LostZooKeeper.recover(rig.cluster(), "--without", lost.name());
        rig.clerk().resume();
    }

    private static void duringCommit(BackupRig rig, String step) throws Exception {
        rig.awaitWork();
        HeldSteps.hold(rig.nodes(), step);
        HeldSteps.awaitHeld(rig.nodes(), step);
        rig.killNodes();
        empty(rig);
        rig.heal();
        LostZooKeeper.recover(rig.cluster());
    }

    private static void duringRecovery(BackupRig rig, String step) throws Exception {
        rollBack(rig);
        LostZooKeeper.awaitRescueMode(rig.cluster());
        List<ChildProcess> interrupted = new ArrayList<>();
        rig.killAt(step, _ -> interrupted.add(rig.cluster().admin("recover", "--apply")));
        interrupted.getFirst().awaitExit(BackupRig.TIMEOUT);
        ChildProcess again = rig.cluster().admin("recover", "--apply");
        assertThat(again.awaitExit(BackupRig.TIMEOUT)).as(again.tail(60)).isIn(DONE, NOTHING_TO_DO);
    }

    /** The admin RPC is closed at these steps, so it cannot tell that a thread is held. The node halts itself. */
    private static void duringAdoption(BackupRig rig, String step) throws Exception {
        rollBack(rig);
        LostZooKeeper.awaitRescueMode(rig.cluster());
        Node victim = rig.nodes().getLast();
        try (FailpointClient client = new FailpointClient(victim.ports().rpc())) {
            client.arm(step + "=halt");
        }
        ChildProcess command = rig.cluster().admin("recover", "--apply");
        victim.process().awaitExit(BackupRig.TIMEOUT);
        rig.fired();
        rig.heal();
        assertThat(command.awaitExit(BackupRig.TIMEOUT)).as(command.tail(60)).isEqualTo(DONE);
    }

    static void empty(BackupRig rig) throws Exception {
        LostZooKeeper.empty(rig.cluster());
        rig.fired();
    }

    private static void rollBack(BackupRig rig) throws Exception {
        rig.awaitWork();
        Path copy = LostZooKeeper.copy(rig.cluster());
        rig.awaitWork();
        rig.awaitWork();
        LostZooKeeper.replace(rig.cluster(), copy);
        rig.fired();
    }
}
