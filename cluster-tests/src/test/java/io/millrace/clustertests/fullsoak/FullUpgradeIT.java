package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Setup;
import io.millrace.storage.s3.SeaweedFs;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/run upgrade --full}: the cluster of {@link FullSoakIT} begins with the last release. */
@Tag("slow")
@EnabledIfSystemProperty(named = "upgrade.older", matches = ".+")
final class FullUpgradeIT {
    private static final String OLD_BACKUP = "Disk('archive', 'older')";

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(Site.spec("full-upgrade").in(Setup.SHIPPED));

    private final Cluster cluster = FIXTURE.cluster();
    private final Distribution older = Distribution.at(Path.of(System.getProperty("upgrade.older", "")));
    private final Distribution newer = Distribution.find();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    @Test
    @Timeout(3_600)
    void twoShardsAreUpgradedUnderLoadAndTheirOldBackupIsRestored() throws Exception {
        Path store = cluster.directory().resolve("s3");
        LakeReader lake = new LakeReader(cluster.directory().resolve("logs"));
        cluster.nodes().forEach(node -> cluster.with(older, node));
        try (SeaweedFs s3 = new SeaweedFs(store);
                Site site = new Site(cluster, s3);
                Load load = new Load(site, 1, violations::add)) {
            Inspection inspection = new Inspection(site, load, lake);
            load.mutate();
            say("the older release has made the scheduled backup " + site.awaitScheduledBackup());
            pauseAndCompare(load, inspection);
            inspection.compareStorage();
            Dashboards.Floor saved = load.ends();
            site.sql().run("BACKUP ALL TO " + OLD_BACKUP + " SETTINGS password = '" + Site.BACKUP_PASSWORD + "'");
            try (Dashboards dashboards = new Dashboards(site::nodes, load.history(), saved, violations::add)) {
                upgrade(site, load, inspection, dashboards);
                load.startJobs();
                ShopJobs.awaitDone(site.sql());
                say("this release has run jobs, and made the scheduled backup " + site.awaitScheduledBackup());
                pauseAndCompare(load, inspection);
                inspection.compareStorage();
                assertThat(dashboards.answerCount()).isPositive();
                say("dashboards got " + dashboards.answerCount() + " answers, and these errors by code: "
                        + dashboards.refusals());
            }
            site.replaceCluster();
            site.restore(OLD_BACKUP, saved);
            inspection.compareStreams();
            load.source().expectQuestionsAgain();
            inspection.compareMirrorAndRepeats();
            assertThat(violations).isEmpty();
            say("the older release's backup is restored into an empty cluster");
        }
        Cluster.deleteTree(store);
    }

    /**
     * The releases meet within each shard, and then as whole shards. Jobs are under way when the first node is upgraded, when it
     * goes back, and when the last node is upgraded.
     */
    private void upgrade(Site site, Load load, Inspection inspection, Dashboards dashboards) throws Exception {
        resume(site, load);
        restart(0, newer, load, dashboards);
        restart(2, newer, load, dashboards);
        ShopJobs.awaitDone(site.sql());
        pauseAndCompare(load, inspection);
        load.source().changeSchemas();
        resume(site, load);
        restart(0, older, load, dashboards);
        restart(3, newer, load, dashboards);
        ShopJobs.awaitDone(site.sql());
        pauseAndCompare(load, inspection);
        restart(0, newer, load, dashboards);
        resume(site, load);
        restart(1, newer, load, dashboards);
        ShopJobs.awaitDone(site.sql());
    }

    private void restart(int number, Distribution with, Load load, Dashboards dashboards) throws Exception {
        dashboards.expect(Excuses.Kind.NODE_AWAY, List.of(cluster.nodes().get(number)));
        cluster.nodes().get(number).process().stop(Site.TIMEOUT);
        load.source().changeRows(1);
        Node node = cluster.with(with, cluster.nodes().get(number));
        node.process().start();
        node.awaitReady(Site.TIMEOUT);
        dashboards.awaitRecovery();
        say(node + (with.equals(newer) ? " is upgraded" : " is back at the older release"));
    }

    private static void resume(Site site, Load load) throws Exception {
        load.resumeStreams();
        load.clerk().resume();
        load.startJobs();
        assertThat(site.sql().number("SELECT count() FROM system.jobs WHERE status = 'running'")).isPositive();
    }

    private void pauseAndCompare(Load load, Inspection inspection) throws Exception {
        load.clerk().awaitWork();
        load.clerk().pause();
        load.pauseStreams();
        inspection.compareTables();
        inspection.compareOutputs();
        assertThat(violations).isEmpty();
        say("all targets equal the " + load.messageCount() + " messages");
    }

    private static void say(String what) {
        System.out.println("upgrade: " + what);
    }
}
