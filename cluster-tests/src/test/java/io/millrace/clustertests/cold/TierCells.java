package io.millrace.clustertests.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.FaultProxy;
import io.millrace.clustertests.fault.S3Proxy.Fate;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.LostZooKeeper;
import io.millrace.clustertests.series.SeriesCell;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Nodes fail while parts move to S3 and objects are deleted there. */
final class TierCells {
    private static final String MOVE_BEGINS = "relocate.1.before";
    private static final String MOVE_IS_READY = "relocate.2.after";
    private static final List<String> MOVE_STEPS = List.of("upload.1.before", "upload.1.after", "upload.2.after",
            "upload.3.after", "tail.1.before", "tail.1.after", "tail.2.after", "relocate.1.after", MOVE_IS_READY,
            "relocate.3.after", "relocate.4.after");
    private static final List<String> TAIL_STEPS = List.of("tail.1.before", "tail.1.after", "tail.2.after");
    private static final List<String> SWEEP_STEPS = List.of("sweep.1.before", "sweep.1.after", "sweep.2.after",
            "sweep.3.after");

    private TierCells() {}

    static List<SeriesCell<ColdRig>> all() {
        List<SeriesCell<ColdRig>> cells = new ArrayList<>();
        cells.add(new SeriesCell<>("T1." + MOVE_BEGINS, "kill -9 of the mover at " + MOVE_BEGINS,
                rig -> rig.killAt(rig.nodes(), MOVE_BEGINS)));
        for (String step : MOVE_STEPS) {
            cells.add(new SeriesCell<>("T1." + step, "kill -9 of the mover at " + step, rig -> killMover(rig, step)));
        }
        cells.add(new SeriesCell<>("T1.pieces", "kill -9 of the mover between the pieces of an upload",
                TierCells::betweenPieces));
        for (String step : TAIL_STEPS) {
            cells.add(new SeriesCell<>("T2." + step, "kill -9 of the other replica at " + step,
                    rig -> killFollower(rig, step)));
        }
        for (String step : SWEEP_STEPS) {
            cells.add(new SeriesCell<>("T3." + step, "kill -9 of the sweeper at " + step,
                    rig -> rig.killAt(rig.nodes(), step)));
        }
        for (String step : List.of("sweep.1.after", "sweep.2.after")) {
            cells.add(new SeriesCell<>("T4." + step,
                    "the sweeper stands still at " + step + " until another has its lease",
                    rig -> zombieSweeper(rig, step)));
        }
        cells.add(new SeriesCell<>("T5", "a replica comes back with a wiped disk, and fetches no cold part",
                TierCells::wipedDisk));
        cells.add(new SeriesCell<>("T6", "ZooKeeper is emptied and recovered", TierCells::lostZooKeeper));
        return cells;
    }

    /** Merges and mutations reach some of these steps too, so the trap is set when a move begins. */
    private static void killMover(ColdRig rig, String step) throws Exception {
        HeldSteps.hold(rig.nodes(), MOVE_BEGINS);
        List<Node> mover = List.of(HeldSteps.awaitHeld(rig.nodes(), MOVE_BEGINS));
        HeldSteps.hold(mover, step);
        HeldSteps.release(rig.nodes(), MOVE_BEGINS);
        rig.killHeld(mover, step);
    }

    private static void killFollower(ColdRig rig, String step) throws Exception {
        HeldSteps.hold(rig.nodes(), MOVE_IS_READY);
        List<Node> follower = List.of(rig.other(HeldSteps.awaitHeld(rig.nodes(), MOVE_IS_READY)));
        HeldSteps.hold(follower, step);
        HeldSteps.release(rig.nodes(), MOVE_IS_READY);
        rig.killHeld(follower, step);
    }

    private static void betweenPieces(ColdRig rig) throws Exception {
        rig.treat(request -> request.target().contains("partNumber=2"), Fate.HOLD);
        BulkPart.insert(rig.nodes().getFirst().sql());
        rig.awaitHit().process().kill();
        assertThat(rig.bucket().s3().openUploads(Warehouse.DISK_FOLDER)).as("unfinished uploads").isNotEmpty();
        rig.fired();
        rig.heal();
        BulkPart.checkAndDrop(rig.nodes());
    }

    /** The zombie wakes with an old list, when the bucket has objects that it has never heard of. */
    private static void zombieSweeper(ColdRig rig, String step) throws Exception {
        HeldSteps.hold(rig.nodes(), step);
        Node zombie = HeldSteps.awaitHeld(rig.nodes(), step);
        Node other = rig.other(zombie);
        HeldSteps.release(List.of(other), step);
        zombie.process().suspend();
        Await.until(other + " is the sweeper", ColdRig.TIMEOUT,
                () -> other.sql().number("SELECT count() FROM system.disks WHERE is_sweeper") > 0);
        rig.awaitNewColdPart(other);
        zombie.process().resume();
        HeldSteps.awaitHeld(List.of(zombie), step);
        HeldSteps.release(List.of(zombie), step);
        rig.fired();
    }

    /** The bulk is far larger than all else, so a copy of it would show in the traffic. */
    private static void wipedDisk(ColdRig rig) throws Exception {
        Node wiped = rig.nodes().getLast();
        Node other = rig.other(wiped);
        rig.churn().pause();
        BulkPart.insert(other.sql());
        String object = BulkPart.awaitCold(wiped);
        rig.pauseStream();
        IdenticalReplicas.check(rig.nodes(), "default", "events");
        wiped.process().kill();
        Cluster.deleteTree(wiped.data());
        rig.fired();
        rig.resumeStream();

        FaultProxy peer = rig.cluster().network(other.name()).parts();
        long fromPeer = peer.byteCount();
        long fromS3 = rig.proxy(wiped).replyBytes(object);
        rig.heal();
        assertThat(BulkPart.awaitCold(wiped)).isEqualTo(object);
        rig.awaitIngestion();
        assertThat(peer.byteCount() - fromPeer).as("bytes from " + other).isBetween(1L, BulkPart.BYTES / 2);
        assertThat(rig.proxy(wiped).replyBytes(object) - fromS3).as("bytes of the bulk from S3")
                .isBetween(1L, BulkPart.BYTES / 20);
        BulkPart.checkAndDrop(rig.nodes());
    }

    /** The cluster gets a new id. The former one's folder is swept only when its marker is deleted, as the manual says. */
    private static void lostZooKeeper(ColdRig rig) throws Exception {
        Node first = rig.nodes().getFirst();
        rig.awaitNewColdPart(first);
        Await.until("the cluster has a marker", ColdRig.TIMEOUT, () -> !rig.bucket().markers().isEmpty());
        List<String> formerMarkers = rig.bucket().markers();
        LostZooKeeper.empty(rig.cluster());
        rig.fired();
        LostZooKeeper.recover(rig.cluster());
        rig.heal();
        Set<String> kept = rig.bucket().objects();
        rig.churn().awaitWork();
        rig.awaitIngestion();
        Await.until("the former id holds deletions back", ColdRig.TIMEOUT, () -> first.sql()
                .number("SELECT count() FROM clusterAllReplicas(default, system.disks) WHERE deletion_held_by != ''") > 0);
        String formerFolder = formerMarkers.getFirst().replaceFirst("users/.*", "");
        assertThat(rig.bucket().objects())
                .containsAll(kept.stream().filter(key -> key.startsWith(formerFolder)).toList());
        formerMarkers.forEach(rig.bucket().s3()::delete);
    }
}
