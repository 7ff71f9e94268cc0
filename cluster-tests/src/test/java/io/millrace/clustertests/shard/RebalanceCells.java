package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.clustertests.fault.MultiFault;
import io.millrace.clustertests.monitoring.NodeMetrics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.shard.Pipelines.Target;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** Growing and shrinking, and faults at each step of a move. For these the shard 03 is emptied and filled again by turns. */
final class RebalanceCells {
    private static final String THIRD = "03";
    private static final String BEFORE_COMMIT = "move.5.before";
    private static final List<String> STEPS = List.of("move.1.before", "move.1.after", "move.2.before", "move.2.after",
            "move.3.after",
            "move.4.after", BEFORE_COMMIT, "move.5.after", "move.6.after", "receive.1.before", "receive.2.before",
            "receive.2.after", "receive.4.after", "receive.6.before");

    static final SeriesCell<ShardRig> GROW = new SeriesCell<>("S1",
            "one shard loses a replica for a moment, and grows to three", RebalanceCells::grow);
    static final SeriesCell<ShardRig> SHRINK = new SeriesCell<>("S9", "three shards shrink to two",
            RebalanceCells::shrink);

    private RebalanceCells() {}

    static List<SeriesCell<ShardRig>> faults() {
        List<SeriesCell<ShardRig>> cells = new ArrayList<>();
        for (MultiFault.Kind kind : MultiFault.Kind.values()) {
            cells.add(new SeriesCell<>("S4.move." + CommitCells.name(kind),
                    "the commit of a move meets " + CommitCells.name(kind), rig -> loseMulti(rig, kind)));
        }
        for (String step : STEPS) {
            cells.add(new SeriesCell<>("S5." + step, Blow.KILL.at(step), rig -> atStep(rig, Blow.KILL, step)));
            cells.add(new SeriesCell<>("S6." + step, Blow.CUT.at(step), rig -> atStep(rig, Blow.CUT, step)));
        }
        return cells;
    }

    private static void grow(ShardRig rig) throws Exception {
        rig.awaitNewRows();
        rig.killReplica();
        rig.addShards();
        rig.fired();
        rig.awaitProgress();
        // The views still write to each shard's own tables, so the keys must have stayed, and must not be moved.
        ChildProcess refused = rig.rebalance("--table", "versioned");
        assertThat(Files.readString(refused.output())).contains("CREATE OR REPLACE MATERIALIZED VIEW");
        assertThat(rig.shares(Pipelines.TARGETS.getLast())).containsExactly(1.0, 0.0, 0.0);

        Pipelines.routeViews(rig.first().sql());
        requireDone(rig.rebalance("start"));
        requireEven(rig, 3);
    }

    private static void shrink(ShardRig rig) throws Exception {
        if (hasThird(rig)) {
            requireDone(rig.rebalance("start", "--remove", THIRD));
        }
        rig.dismiss(THIRD);
        rig.fired();
        requireEven(rig, 2);
    }

    private static void atStep(ShardRig rig, Blow blow, String step) throws Exception {
        Blow.lieInWait(rig, step);
        int shardCount = begin(rig);
        blow.strike(rig, step);
        finish(rig, shardCount);
    }

    private static void loseMulti(ShardRig rig, MultiFault.Kind kind) throws Exception {
        Blow.lieInWait(rig, BEFORE_COMMIT);
        int shardCount = begin(rig);
        HeldSteps.awaitHeld(rig.nodes(), BEFORE_COMMIT);
        CommitCells.loseMulti(rig, MultiFault.of(kind, "/structure/_mutations"), _ -> rig.disarm(BEFORE_COMMIT));
        finish(rig, shardCount);
    }

    /** Returns how many shards there will be. */
    private static int begin(ShardRig rig) throws Exception {
        boolean hasThird = hasThird(rig);
        requireDone(rig.rebalance("start", "--detach", hasThird ? "--remove" : "--keep", THIRD));
        return hasThird ? 2 : 3;
    }

    /** Nobody starts it again: it must go on by itself. */
    private static void finish(ShardRig rig, int shardCount) throws Exception {
        Await.until("the rebalance ends", ShardRig.TIMEOUT,
                () -> NodeMetrics.page(rig.first())
                        .lines()
                        .anyMatch(line -> line.matches("millrace_rebalance_running.* 0([.]0)?")),
                () -> rig.first().explain(20));
        requireDone(rig.rebalance("status"));
        rig.awaitShards(shardCount);
        requireEven(rig, shardCount);
    }

    private static boolean hasThird(ShardRig rig) throws Exception {
        return rig.first().sql().number("SELECT uniqExact(shard_num) FROM system.clusters") == 3;
    }

    private static void requireDone(ChildProcess command) {
        assertThat(command.exitStatus()).as(command.tail(40)).isZero();
    }

    /** Whole parts are too few here to be even. */
    private static void requireEven(ShardRig rig, int shardCount) throws Exception {
        for (Target target : Pipelines.TARGETS) {
            List<Double> shares = rig.shares(target);
            assertThat(shares.subList(shardCount, shares.size())).as(target.name()).allMatch(share -> share == 0);
            if (target.isPlaced()) {
                assertThat(shares.subList(0, shardCount)).as(target.name())
                        .allSatisfy(share -> assertThat(share).isEqualTo(1.0 / shardCount, within(0.1)));
            }
        }
    }
}
