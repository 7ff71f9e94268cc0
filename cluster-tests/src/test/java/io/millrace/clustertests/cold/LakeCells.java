package io.millrace.clustertests.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.fault.S3Proxy.Fate;
import io.millrace.clustertests.fault.S3Proxy.Request;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import java.util.ArrayList;
import java.util.List;

/** The sender of the Iceberg table fails, or its commit goes astray. */
final class LakeCells {
    private static final String FILES_ARE_WRITTEN = "iceberg.2.after";
    private static final List<String> STEPS = List.of("iceberg.1.before", "iceberg.1.after", FILES_ARE_WRITTEN,
            "iceberg.3.after", "iceberg.4.before", "iceberg.4.after");

    private LakeCells() {}

    static List<SeriesCell<ColdRig>> all() {
        List<SeriesCell<ColdRig>> cells = new ArrayList<>();
        for (String step : STEPS) {
            cells.add(new SeriesCell<>("I1." + step, "kill -9 of the sender at " + step,
                    rig -> rig.killAt(rig.nodes(), step)));
        }
        cells.addAll(List.of(
                new SeriesCell<>("I2.files", "a zombie sender wakes with its files written",
                        LakeCells::zombieWithFiles),
                new SeriesCell<>("I2.commit", "a zombie sender wakes with its commit under way",
                        LakeCells::zombieWithCommit),
                new SeriesCell<>("I3", "S3 applies the last commit, and the reply is lost", LakeCells::lostReply),
                new SeriesCell<>("I4", "S3 applies the last commit after the sender has given it up",
                        LakeCells::lateCommit)));
        return cells;
    }

    private static boolean isCommit(Request request) {
        return request.isPut() && request.isConditional() && request.target().endsWith(".metadata.json");
    }

    private static void zombieWithFiles(ColdRig rig) throws Exception {
        HeldSteps.hold(rig.nodes(), FILES_ARE_WRITTEN);
        Node zombie = HeldSteps.awaitHeld(rig.nodes(), FILES_ARE_WRITTEN);
        HeldSteps.release(List.of(rig.other(zombie)), FILES_ARE_WRITTEN);
        overtake(rig, zombie);
        HeldSteps.awaitHeld(List.of(zombie), FILES_ARE_WRITTEN);
        HeldSteps.release(List.of(zombie), FILES_ARE_WRITTEN);
    }

    /** The zombie is past all its checks, so only the condition of its PUT stops it. Its request arrives when the proxy is healed. */
    private static void zombieWithCommit(ColdRig rig) throws Exception {
        rig.treat(LakeCells::isCommit, Fate.HOLD);
        Node zombie = rig.awaitHit();
        rig.proxy(rig.other(zombie)).heal();
        overtake(rig, zombie);
    }

    /** Stops the sender's process until the other node has committed all rows, and so also those that the sender is about to commit. */
    private static void overtake(ColdRig rig, Node zombie) throws Exception {
        Node other = rig.other(zombie);
        String lastSnapshot = "SELECT last_snapshot_id FROM system.iceberg_outboxes";
        String before = other.sql().value(lastSnapshot);
        rig.pauseStream();
        rig.awaitFetched();
        zombie.process().suspend();
        rig.flushLake(other);
        assertThat(other.sql().value(lastSnapshot)).as("the last commit of " + other).isNotEqualTo(before);
        zombie.process().resume();
        rig.resumeStream();
        rig.fired();
    }

    private static void lostReply(ColdRig rig) throws Exception {
        awaitLastCommit(rig, Fate.LOSE_REPLY, true);
        rig.flushLake(rig.nodes().getFirst());
    }

    /** A PUT with other bytes shows that the sender has given up all tries of the first one. */
    private static void lateCommit(ColdRig rig) throws Exception {
        S3Proxy proxy = rig.proxy(awaitLastCommit(rig, Fate.RESET, false));
        Request first = proxy.hits().getFirst();
        Await.until("the sender begins another commit", ColdRig.TIMEOUT,
                () -> rig.nodes()
                        .stream()
                        .flatMap(node -> rig.proxy(node).hits().stream())
                        .anyMatch(request -> !request.bodyHash().equals(first.bodyHash())));
        assertThat(proxy.deliver(first)).as("the status of the late commit").isEqualTo(200);
    }

    /** Hits a commit that no other follows, so none mends what this one leaves behind. Returns the sender. */
    private static Node awaitLastCommit(ColdRig rig, Fate fate, boolean isOnce) throws Exception {
        rig.pauseStream();
        rig.flushLake(rig.nodes().getFirst());
        rig.treat(isOnce ? S3Proxy.first(LakeCells::isCommit) : LakeCells::isCommit, fate);
        rig.sendOneMessage();
        Node sender = rig.awaitHit();
        rig.fired();
        return sender;
    }
}
