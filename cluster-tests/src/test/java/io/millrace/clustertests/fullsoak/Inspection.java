package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.backup.Shop;
import io.millrace.clustertests.oracle.ColdBucket;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Compares all targets with what the {@link Load} has sent. The load must have paused. Owned by the test's thread. */
final class Inspection {
    private final Site site;
    private final Load load;
    private final LakeReader lake;
    private long comparedRowCount;

    Inspection(Site site, Load load, LakeReader lake) {
        this.site = site;
        this.load = load;
        this.lake = lake;
    }

    long comparedRowCount() {
        return comparedRowCount;
    }

    /** As each node shows them. */
    void compareTables() throws IOException, InterruptedException {
        compareStreams();
        for (Node node : site.nodes()) {
            SqlClient sql = node.sql(Shop.NAME);
            await(node + " has each INSERT and mutation once", () -> load.clerk().judge(sql));
            if (load.hasRunJobs()) {
                await(node + " has each change once in the populated view", () -> ShopJobs.judge(sql));
            }
        }
        compareMirrorAndRepeats();
    }

    void compareMirrorAndRepeats() throws IOException, InterruptedException {
        for (Node node : site.nodes()) {
            load.source().awaitEqual(node.sql(), "on " + node);
            comparedRowCount += load.repeats().compare(node.sql());
        }
    }

    /** Only the changes, the clicks and the rights on them. */
    void compareStreams() throws InterruptedException {
        for (Node node : site.nodes()) {
            SqlClient sql = node.sql(Shop.NAME);
            await(node + " has each change once", () -> Shop.judgeStream(sql, load.history()));
            await(node + " has each click once", () -> {
                sql.run("SYSTEM DROP FILESYSTEM CACHE");
                return Clicks.judge(sql, load.registry(), load.mutationCount());
            });
            await(node + " keeps the rights", () -> Team.judge(node, load.registry()));
            comparedRowCount += load.messageCount();
        }
    }

    /** As readers other than Millrace find them. */
    void compareOutputs() throws IOException, InterruptedException {
        await("the topic has each click once",
                () -> judge(Topics.compare(site.cluster().bootstrap(), Clicks.OUT_TOPIC, load.registry())));
        site.sql().run("SYSTEM FLUSH OUTBOX shop.lake ON CLUSTER default");
        assertThat(judge(lake.compare(site.s3(), Clicks.LAKE_FOLDER, Clicks.COLUMNS, load.registry()))).as("the lake")
                .isEmpty();
        comparedRowCount += 2 * load.registry().count();
    }

    /** After a restore, the topic and the lake get the clicks again that came after the backup. They must not get older ones, or lack any. */
    void compareRestoredOutputs(Dashboards.Floor beforeBackup) throws IOException, InterruptedException {
        site.sql().run("SYSTEM FLUSH OUTBOX shop.clicks_out ON CLUSTER default");
        site.sql().run("SYSTEM FLUSH OUTBOX shop.lake ON CLUSTER default");
        for (TableComparison rows : List.of(
                Topics.compare(site.cluster().bootstrap(), Clicks.OUT_TOPIC, load.registry()),
                lake.compare(site.s3(), Clicks.LAKE_FOLDER, Clicks.COLUMNS, load.registry()))) {
            assertThat(rows.isEqualButRepeatedFrom(beforeBackup.clicks()))
                    .as(() -> rows + "; the backup has at least " + beforeBackup)
                    .isTrue();
            comparedRowCount += rows.rowCount();
        }
    }

    private static Optional<String> judge(TableComparison rows) {
        assertThat(rows.isOnlyBehind()).as(rows::toString).isTrue();
        return rows.isEqual() ? Optional.empty() : Optional.of(rows.toString());
    }

    /** Replicas have the same bytes, all clicks are in S3, and neither the disks nor the bucket hold anything else. */
    void compareStorage() throws IOException, InterruptedException {
        for (Node node : site.nodes()) {
            awaitNone(node, "SELECT table, mutation_id, latest_fail_reason FROM system.mutations WHERE NOT is_done");
            awaitNone(node,
                    "SELECT name FROM system.parts WHERE active AND table = 'clicks' AND disk_name = 'default'");
        }
        for (List<Node> replicas : site.shards()) {
            IdenticalReplicas.check(replicas, Shop.NAME, "clicks");
            for (String table : Shop.TABLES) {
                IdenticalReplicas.check(replicas, Shop.NAME, table);
            }
        }
        new ColdBucket(site.s3(), Site.COLD_FOLDER).awaitExact(site.nodes());
        for (Node node : site.nodes()) {
            IdenticalReplicas.checkNothingElse(node);
        }
    }

    private static void awaitNone(Node node, String query) throws InterruptedException {
        await(node + " has no rows for " + query,
                () -> Optional.of(node.sql().run(query)).filter(rows -> !rows.isEmpty()));
    }

    private static void await(String what, Await.Judge judge) throws InterruptedException {
        Await.nothingWrong(what, Site.TIMEOUT, judge);
    }
}
