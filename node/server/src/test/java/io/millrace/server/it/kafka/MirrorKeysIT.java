package io.millrace.server.it.kafka;

import static io.millrace.server.it.kafka.ChangeTopics.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source changes a primary key, so the mirror rebuilds or copies its table. Each test has its own cluster. */
final class MirrorKeysIT {
    private static EmbeddedBroker broker;
    private static ChangeTopics changes;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        changes = new ChangeTopics(broker);
    }

    @AfterAll
    static void stop() {
        changes.close();
        broker.close();
    }

    @Test
    void aMirrorOfOneShardCopiesNothingUntilItReadsAllShards(@TempDir Path own) throws Exception {
        broker.createTopic("grown", 1);
        IntStream.range(0, 9).forEach(id -> changes.send("grown", 'c', id, ""));
        try (ShardedCluster growing = ShardedCluster.of(own, "", 1)) {
            TestNode first = growing.node("s1r1");
            changes.pipe(first, "grown", "");
            first.await("SELECT count() FROM grown", "9");

            TestNode second = growing.add("s2r1", "02");
            second.await(status("problem", "grown"), "Queries of the mirror read only one of the shards.");
            changes.send("grown", "{'k':10}", 'c', "{'k':10}", "");
            first.await(status("state", "grown"), "question");
            assertThat(first.ask("max_execution_time=2", "SYSTEM ANSWER MIRROR grown 'rename id to k'"))
                    .contains("Code: 159.");
            first.await(status("state, error LIKE '%Distributed table%'", "grown"), "failing\t1");

            first.run(Pattern.compile("CREATE [^;]+")
                    .matcher(growing.admin("s1r1", "rebalance").text())
                    .results()
                    .map(MatchResult::group)
                    .toArray(String[]::new));
            second.await("SELECT count(), sum(k) FROM grown_all", "10\t46");
        }
    }

    @ParameterizedTest
    @CsvSource({"mirror.4.after, before_rebuild", "job.3.before, in_rebuild"})
    void aKeyChangesWhileAShardIsRemoved(String failpoint, String table, @TempDir Path own) throws Exception {
        broker.createTopic(table, 1);
        IntStream.range(0, 30).forEach(id -> changes.send(table, 'c', id, "'t':0,'v':1"));
        try (ShardedCluster three = ShardedCluster.of(own,
                "test: {failpoints: true, arm: ['" + failpoint + "=pause:600000@every']}\n", 1, 1, 1)) {
            TestNode first = three.node("s1r1");
            changes.pipe(first, table, "");
            first.await("SELECT count() FROM " + table + "_all", "30");
            // Neither the old versions nor the deleted row may come back under the new key.
            IntStream.range(0, 30).forEach(id -> changes.send(table, 'u', id, "'t':1,'v':1"));
            changes.send(table, 'd', 29, "");
            IntStream.range(0, 20)
                    .forEach(id -> changes.send(table, "{'id':" + id + ",'t':1}", 'u',
                            "{'id':" + id + ",'t':1,'v':2,'w':1}",
                            ""));
            first.await("SELECT count() FROM system.detached_tables", "1");
            if (failpoint.startsWith("job")) {
                three.awaitPaused("s3r1", failpoint);
            }

            three.node("s3r1").run("SYSTEM START SHARD REBALANCE REMOVE SHARD '03'");
            first.await("SELECT waiting_for LIKE '%its mirror%' FROM system.rebalance", "1");
            for (String name : List.of("s1r1", "s2r1", "s3r1")) {
                three.admin(name, "failpoint", "disarm", failpoint).expect(0);
            }

            first.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");
            first.await("SELECT count(), sum(v), count(w) FROM " + table + "_all", "29\t49\t20");
            assertThat(first.ask("SELECT sorting_key FROM system.tables WHERE name = '" + table + "'"))
                    .isEqualTo("id, t");
            assertThat(first.ask("SHOW CREATE " + table + "_all")).contains("cityHash64(id))");
            assertThat(first.ask("SELECT name FROM system.tables WHERE startsWith(name, '_cdc')")).isEmpty();
        }
    }

    @Test
    void aColumnMayChangeItsTypeAsItLeavesTheKey(@TempDir Path own) throws Exception {
        broker.createTopic("rekeyed", 1);
        for (boolean isLater : List.of(false, true)) {
            String value = ("{'schema':{'fields':[{'field':'after','fields':[{'field':'id','type':'int64','optional':%s},"
                    + "{'field':'u','type':'int64','optional':false}]}]},'payload':{'after':%s,'op':'c','ts_ms':%d}}")
                    .formatted(isLater, isLater ? "{'id':null,'u':2}" : "{'id':1,'u':1}", isLater ? 2 : 1);
            changes.sendJson("rekeyed", isLater ? "{'u':2}" : "{'id':1}", value);
        }
        try (ShardedCluster one = ShardedCluster.of(own, "", 1)) {
            changes.pipe(one.node("s1r1"), "rekeyed", "");
            one.node("s1r1").await("SELECT count(), count(id) FROM rekeyed", "2\t1");
        }
    }

    /** {@code MissingPartsIT} shows the same for a profile that skips unavailable parts. */
    @Test
    void aCopyDoesNotLeaveRowsOutForTheProfileOfItsDefiner(@TempDir Path own) throws Exception {
        broker.createTopic("capped", 1);
        IntStream.range(0, 3).forEach(id -> changes.send("capped", 'c', id, ""));
        try (ShardedCluster one = ShardedCluster.of(own, "", 1)) {
            TestNode alone = one.node("s1r1");
            changes.pipe(alone, "capped", "");
            changes.send("capped", "{'k':9}", 'c', "{'k':9}", "");
            alone.await(status("state", "capped"), "question");
            alone.run("CREATE USER bob SETTINGS max_rows_to_read = 1, read_overflow_mode = 'break'",
                    "GRANT ALL ON default.* TO bob", "GRANT KAFKA, REMOTE, CLUSTER ON *.* TO bob",
                    "ALTER TABLE capped_mv MODIFY DEFINER = bob");

            var _ = alone.ask("max_execution_time=1", "SYSTEM ANSWER MIRROR capped 'rename id to k'");

            alone.await(status("state, substring(error, 1, 9)", "capped"), "failing\tCode: 158");
            assertThat(alone.ask("SELECT count() FROM capped")).isEqualTo("3");
        }
    }

    /** As when a node that has taken over the lease begins the copy again. */
    @Test
    void onlyTheCopyThatANodeHasFilledReplacesTheTable(@TempDir Path own) throws Exception {
        broker.createTopic("copied", 1);
        IntStream.range(0, 9).forEach(id -> changes.send("copied", 'c', id, ""));
        try (ShardedCluster one = ShardedCluster.of(own,
                "test: {failpoints: true, arm: ['mirror.4.after=pause:600000@5']}\n", 1)) {
            TestNode alone = one.node("s1r1");
            changes.pipe(alone, "copied", "");
            changes.send("copied", "{'k':9}", 'c', "{'k':9}", "");
            alone.await(status("state", "copied"), "question");
            assertThat(alone.ask("max_execution_time=2", "SYSTEM ANSWER MIRROR copied 'rename id to k'"))
                    .contains("Code: 159.");
            alone.await("SELECT total_rows FROM system.tables WHERE endsWith(name, '_copy')", "9");
            assertThat(alone.ask("BACKUP DATABASE default TO File('halfway')")).contains("is changing its columns");
            String copy = "`" + alone.ask("SELECT name FROM system.tables WHERE endsWith(name, '_copy')") + "`";
            alone.run("CREATE TABLE other AS " + copy, "EXCHANGE TABLES other AND " + copy);
            assertThat(one.admin("s1r1", "failpoint", "disarm", "mirror.4.after").status()).isZero();
            alone.await("SELECT max(k) FROM copied", "9");
            assertThat(alone.ask("SELECT count() FROM copied")).isEqualTo("10");
        }
    }

    /** The INSERT stands for a move from another shard that comes between the mirror's OPTIMIZE and its REBUILD. */
    @Test
    void anOldVersionThatArrivesJustBeforeTheRebuildDoesNotBecomeARow(@TempDir Path own) throws Exception {
        broker.createTopic("late", 1);
        changes.send("late", 'c', 1, "'t':1");
        try (ShardedCluster one = ShardedCluster.of(own,
                "test: {failpoints: true, arm: ['mirror.4.after=pause:600000@3']}\n", 1)) {
            TestNode alone = one.node("s1r1");
            changes.pipe(alone, "late", "");
            changes.send("late", "{'id':2,'t':1}", 'c', "{'id':2,'t':1}", "");
            one.awaitPaused("s1r1", "mirror.4.after");
            alone.run("SYSTEM STOP MERGES late", "INSERT INTO late (id, t, _cdc_version) VALUES (1, 0, 0)");

            one.admin("s1r1", "failpoint", "disarm", "mirror.4.after").expect(0);

            alone.await("SELECT count() > 0 FROM system.jobs WHERE exception LIKE '%the number of rows%'", "1");
            alone.run("SYSTEM START MERGES late");
            alone.await("SELECT max(id) FROM late", "2");
            assertThat(alone.ask("SELECT id, t FROM late ORDER BY id, t")).isEqualTo("1\t1\n2\t1");
        }
    }
}
