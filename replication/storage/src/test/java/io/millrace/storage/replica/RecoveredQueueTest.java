package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a recovery of ZooKeeper, each shard runs an ON CLUSTER statement once, or a warning names the statement. */
final class RecoveredQueueTest {

    @TempDir
    static Path folder;

    private static final String STATEMENT = "/cluster/orders/log/0000000001";
    private static final String PENDING_IN_A = "/cluster/orders/queues/a/0000000001";
    private static final String PENDING_IN_B = "/cluster/orders/queues/b/0000000001";
    private static final String CHANGED = "changed";
    private static final String DOUBT = "whether shard b has run ON CLUSTER statement 1";

    private final DiskCluster cluster = new DiskCluster(List.of("a1", "a2", "b1", "b2"), folder);

    @BeforeEach
    void logAStatement() {
        cluster.settle();
        cluster.live.values().forEach(node -> node.keeper.doWork());
        log();
    }

    private long log() {
        DiskCluster.Node initiator = cluster.live.get("a1");
        return new ClusterQueue(initiator.znodes, initiator.context.fence()).log(
                new ClusterStatement(cluster.token(), "a1", "ALTER", 0, List.of("a", "b"), false, "", Map.of()),
                Deadline.after(cluster.ticker, Duration.ofSeconds(1)));
    }

    /** Node b2 logs the statement's mutation together with its shard's progress. */
    private void change() {
        cluster.ticker.advance(Duration.ofSeconds(1));
        DiskCluster.Node node = cluster.live.get("b2");
        LogEntry mutation = new LogEntry.MutationChanged(cluster.token(), node.name,
                new MutationEvent.Submitted(new MutationCommand(List.of("DELETE"), List.of(), 0, false, "0")));
        node.context.committer()
                .append(new TableChange(node.tables.getFirst().position(), mutation, Map.of(), OptionalInt.empty(),
                        List.of(), List.of(new ZnodeOp.SetData(STATEMENT + "/b", CHANGED, Znodes.ANY_VERSION))));
    }

    /** @param powerless these nodes have lost their intents, which are not synced */
    private ZkRecoveryPlan planAfterLoss(String... powerless) {
        cluster.killAll();
        cluster.restore(List.of());
        return cluster.plan(cluster.reports()
                .stream()
                .map(each -> new DiskReport(each.node(), each.installationId(), each.replicas(),
                        List.of(powerless).contains(each.node()) ? List.of() : each.intents(), each.floor(),
                        each.znodeCopy()))
                .toList());
    }

    private void recover(ZkRecoveryPlan plan) {
        cluster.recover(plan);
        for (String name : cluster.disks.keySet()) {
            cluster.ticker.advance(Duration.ofSeconds(1));
            cluster.start(name);
        }
    }

    private static List<String> warnings(ZkRecoveryPlan plan) {
        return plan.lines().stream().filter(ZkRecoveryPlan.Line::isWarning).map(ZkRecoveryPlan.Line::text).toList();
    }

    @Test
    void aStatementGoesOnFromItsLastChange() {
        change();
        cluster.live.get("b1").follow();
        cluster.live.get("a1").keeper.doWork();

        ZkRecoveryPlan plan = planAfterLoss();
        recover(plan);

        assertThat(plan.znodes()).containsKeys(PENDING_IN_A, PENDING_IN_B).containsEntry(STATEMENT + "/b", CHANGED);
        assertThat(warnings(plan)).isEmpty();
        assertThat(log()).isEqualTo(2);
    }

    @Test
    void anAbandonedStatementDoesNotReturnWhenTheNextRecoveryTakesTheZnodeCopyOfANewDisk() {
        change();
        cluster.live.get("b1").follow();
        cluster.kill("b2");
        cluster.replaceDisk("b2");
        ZkRecoveryPlan first = planAfterLoss();
        assertThat(warnings(first)).anyMatch(text -> text.contains(DOUBT));
        recover(first);
        cluster.settle();

        ZkRecoveryPlan second = planAfterLoss();

        assertThat(second.znodes()).containsKey(PENDING_IN_A).doesNotContainKey(PENDING_IN_B);
        assertThat(warnings(second)).isEmpty();
    }

    @Test
    void anAbandonedStatementDoesNotReturnWhenOnlyANewDiskHasCopiedTheRecoveredTree() {
        change();
        cluster.live.get("b1").follow();
        cluster.kill("b2");
        cluster.replaceDisk("b2");
        cluster.recover(planAfterLoss());
        cluster.ticker.advance(Duration.ofSeconds(1));
        cluster.start("b2").follow();

        ZkRecoveryPlan second = planAfterLoss();

        assertThat(second.znodes()).doesNotContainKey(PENDING_IN_B);
        assertThat(warnings(second)).anyMatch(text -> text.contains(DOUBT));
    }

    @Test
    void anEarlierChangeDoesNotSetTheProgressBackWhenTheLaterIntentIsGone() {
        cluster.live.get("b1").context.fence()
                .writeOnce(List.of(new ZnodeOp.SetData(STATEMENT + "/b", "begun", Znodes.ANY_VERSION)));
        change();
        cluster.live.get("b2").follow();
        cluster.live.get("a1").keeper.doWork();

        ZkRecoveryPlan plan = planAfterLoss("b2");

        assertThat(plan.znodes()).containsKey(PENDING_IN_A).doesNotContainKey(PENDING_IN_B);
        assertThat(warnings(plan)).singleElement().asString().contains(DOUBT);
    }

    @Test
    void aChangeOfALostStatementDoesNotCountForTheNextOneWithItsNumber() {
        change();
        recover(planAfterLoss("a1"));
        assertThat(log()).isEqualTo(1);
        cluster.live.get("b1").context.fence()
                .writeOnce(List.of(new ZnodeOp.SetData(STATEMENT + "/b", CHANGED, Znodes.ANY_VERSION)));
        cluster.live.get("a1").keeper.doWork();

        assertThat(warnings(planAfterLoss("b1"))).singleElement().asString().contains(DOUBT);
    }

    @Test
    void aChangeThatOnlyALogHasIsNotMadeAgain() {
        change();
        cluster.live.get("b1").follow();

        ZkRecoveryPlan plan = planAfterLoss("b2");

        assertThat(plan.znodes()).containsKey(PENDING_IN_A).doesNotContainKey(PENDING_IN_B);
        assertThat(warnings(plan)).singleElement().asString().contains(DOUBT);
    }

    @Test
    void aStatementInDoubtRunsFromItsStartIfTheOperatorSaysSo() {
        change();
        cluster.live.get("a1").keeper.doWork();
        cluster.rerun.add("1@b");
        ZkRecoveryPlan plan = planAfterLoss("b2");
        assertThat(plan.doubts().statements()).containsExactly(Map.entry("1@b", "ALTER"));
        assertThat(plan.znodes()).containsEntry(PENDING_IN_B, "")
                .containsEntry(STATEMENT + "/b", plan.znodes().get(STATEMENT + "/a"));
    }

    @Test
    void aChangeThatOnlyAMirrorHasIsNotTakenAsMade() {
        change();
        cluster.live.get("a1").keeper.doWork();

        ZkRecoveryPlan plan = planAfterLoss("b2");

        assertThat(plan.znodes()).containsKey(PENDING_IN_A).doesNotContainKey(PENDING_IN_B);
        assertThat(warnings(plan)).singleElement().asString().contains(DOUBT);
    }

    @Test
    void aStatementThatAShardHasRunAndNoDiskHasIsNamedAndLeavesNoZnodes() {
        cluster.live.get("b2").context.fence().writeOnce(List.of(new ZnodeOp.SetData(PENDING_IN_B, "claim", 0)));
        change();

        ZkRecoveryPlan plan = planAfterLoss("a1");

        assertThat(plan.znodes().keySet()).noneMatch(path -> path.contains("/0000000001"));
        assertThat(warnings(plan)).singleElement().asString().startsWith("Shard b has begun an ON CLUSTER statement");
    }
}
