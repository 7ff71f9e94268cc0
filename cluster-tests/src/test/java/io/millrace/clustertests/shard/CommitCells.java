package io.millrace.clustertests.shard;

import io.millrace.clustertests.fault.MultiFault;
import io.millrace.clustertests.fault.NodeNetwork;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Faults at each step of a commit over shards. */
final class CommitCells {
    private static final String AFTER_BROKEN_CALL = "hold.6.before";
    private static final String PLEDGED = "hold.3.before";
    private static final List<String> STEPS = List.of("hold.1.before", "hold.1.after", "hold.2.before", "hold.2.after",
            PLEDGED, "hold.3.after", "hold.4.before", "hold.4.after", "hold.5.before", "hold.5.after",
            AFTER_BROKEN_CALL);

    private CommitCells() {}

    static List<SeriesCell<ShardRig>> all() {
        List<SeriesCell<ShardRig>> cells = new ArrayList<>();
        for (String step : STEPS) {
            cells.add(new SeriesCell<>("S2." + step, Blow.KILL.at(step), rig -> atStep(rig, Blow.KILL, step)));
            cells.add(new SeriesCell<>("S3." + step, Blow.CUT.at(step), rig -> atStep(rig, Blow.CUT, step)));
        }
        for (MultiFault.Kind kind : MultiFault.Kind.values()) {
            cells.add(new SeriesCell<>("S4.commit." + name(kind), "a commit over shards meets " + name(kind),
                    rig -> loseMulti(rig, MultiFault.of(kind, "/kafka/"))));
        }
        return cells;
    }

    static String name(MultiFault.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void atStep(ShardRig rig, Blow blow, String step) throws Exception {
        Blow.lieInWait(rig, step);
        if (step.equals(AFTER_BROKEN_CALL)) {
            Blow.lieInWait(rig, PLEDGED);
            HeldSteps.awaitHeld(rig.nodes(), PLEDGED);
            rig.cluster().networks().forEach(network -> network.parts().cutOnce());
            rig.disarm(PLEDGED);
        }
        blow.strike(rig, step);
    }

    /** Plans the fault on all nodes, and waits until it has hit one. */
    @SafeVarargs
    static void loseMulti(ShardRig rig, MultiFault fault, SeriesCell.Fault<ShardRig>... meanwhile) throws Exception {
        List<NodeNetwork> networks = rig.cluster().networks();
        long before = networks.stream().mapToLong(NodeNetwork::zooKeeperFiredCount).sum();
        networks.forEach(network -> network.planMulti(fault));
        for (SeriesCell.Fault<ShardRig> action : meanwhile) {
            action.fire(rig);
        }
        Await.until(fault + " happens", ShardRig.TIMEOUT,
                () -> networks.stream().mapToLong(NodeNetwork::zooKeeperFiredCount).sum() > before);
        networks.forEach(NodeNetwork::forgetMulti);
        rig.fired();
    }
}
