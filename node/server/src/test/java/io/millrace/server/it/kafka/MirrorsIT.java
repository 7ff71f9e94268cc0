package io.millrace.server.it.kafka;

import static io.millrace.server.it.kafka.ChangeTopics.status;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Mirrors on two shards, with messages like Debezium's. Many steps of a schema change fail after their statement, as if their node
 * had died. {@code cluster-tests/run mirrors} has the real connectors.
 */
final class MirrorsIT {
    private static final String PLACEHOLDER = "'__debezium_unavailable_value'";
    private static final int PARTITIONS = 3;

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static ChangeTopics changes;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        changes = new ChangeTopics(broker);
        cluster = ShardedCluster.of(dir, """
                test: {failpoints: true, arm: ['mirror.2.before=error@0.1/2', 'mirror.3.before=error@0.1/3',
                    'mirror.3.after=error@0.3/4', 'mirror.4.after=error@0.3/1', 'mirror.5.after=error@0.3/5']}
                users: {default: {access_management: 1}}
                """, 2, 1);
    }

    @AfterAll
    static void stop() {
        changes.close();
        cluster.close();
        broker.close();
    }

    private static TestNode node() {
        return cluster.node("s1r1");
    }

    @Test
    void omittedValuesEqualAModelThroughKeyChangesAndAnotherOwner() throws Exception {
        broker.createTopic("docs", PARTITIONS);
        SplittableRandom random = new SplittableRandom(1);
        Map<Integer, List<String>> model = new TreeMap<>();
        for (int round = 0; round < 4; round++) {
            Set<Integer> left = new HashSet<>();
            for (int i = 0; i < 300; i++) {
                change(model, left, random);
            }
            changes.flush();
            if (round == 0) {
                changes.pipe(node(), "docs", "");
            } else if (round == 2) {
                cluster.restart("s1r2");
            }
            node().await("SELECT id, a, b FROM docs_all ORDER BY id", model.entrySet()
                    .stream()
                    .map(row -> row.getKey() + "\t" + String.join("\t", row.getValue()))
                    .collect(Collectors.joining("\n")));
        }
        node().await(status("state, dead_letters_waiting", "docs_all"), "running\t0");
    }

    /** @param left keys that rows have moved away from, and that are not used again before the mirror has caught up */
    private static void change(Map<Integer, List<String>> model, Set<Integer> left, SplittableRandom random) {
        int id = random.nextInt(40);
        int other = random.nextInt(40);
        if (left.contains(id) || left.contains(other)) {
            return;
        }
        List<String> old = model.get(id);
        if (old != null && random.nextInt(8) == 0) {
            model.remove(id);
            changes.send("docs", 'd', id, "");
            return;
        }
        List<String> row = new ArrayList<>();
        List<String> sent = new ArrayList<>();
        for (int column = 0; column < 2; column++) {
            boolean isOmitted = old != null && random.nextInt(4) > 0;
            row.add(isOmitted ? old.get(column) : "v" + random.nextInt(1_000_000));
            sent.add(isOmitted ? PLACEHOLDER : "'" + row.getLast() + "'");
        }
        String fields = "'a':" + sent.getFirst() + ",'b':" + sent.getLast();
        if (old != null && !model.containsKey(other) && random.nextInt(6) == 0) {
            changes.send("docs", "{'id':" + id + "}", 'd', "{'id':" + id + "}", "", "__debezium.newkey",
                    "{'id':" + other + "}");
            changes.send("docs", "{'id':" + other + "}", 'c', "{'id':" + other + "," + fields + "}", "'same_lsn':1,",
                    "__debezium.oldkey", "{'id':" + id + "}");
            model.remove(id);
            left.add(id);
            model.put(other, row);
        } else {
            changes.send("docs", old == null ? 'c' : 'u', id, fields);
            model.put(id, row);
        }
    }

    @Test
    void aValueWithoutAnEarlierVersionIsADeadLetterUntilThereIsOne() throws Exception {
        broker.createTopic("lost", 1);
        changes.send("lost", 'c', 1, "'v':'a','total':'B88='");
        changes.send("lost", 'u', 2, "'v':" + PLACEHOLDER + ",'total':'AQ=='");
        changes.pipe(node(), "lost", ", structure = 'v String, total Decimal(9, 2)'");

        node().await(status("dead_letters_waiting", "lost_all"), "1");
        assertThat(
                node().ask("SELECT error FROM cluster(default, system.dead_letter_queue) WHERE table = 'lost_queue'"))
                .contains("REPLICA IDENTITY FULL");
        assertThat(node().ask("SELECT id, v, total FROM lost_all")).isEqualTo("1\ta\t19.99");

        node().run("INSERT INTO lost_all (id, v) VALUES (2, 'b')");
        for (String name : List.of("s1r1", "s2r1")) {
            assertThat(cluster.node(name).ask("SYSTEM REPLAY DEAD LETTERS lost_queue")).doesNotContain("Code:");
        }
        assertThat(node().ask("SELECT v, total FROM lost_all WHERE id = 2")).isEqualTo("b\t0.01");
    }

    @Test
    void aDatabaseFollowsItsTablesAndOnlyOneOfThemWaitsForAnAnswer() throws Exception {
        broker.createTopic("shop.public.a", PARTITIONS);
        IntStream.range(0, 9).forEach(id -> changes.send("shop.public.a", 'c', id, "'t':" + id % 2 + ",'x':" + id));
        changes.pipe(node(), "shop.public.*", "");
        broker.createTopic("shop.public.b", PARTITIONS);
        IntStream.range(0, 9).forEach(id -> changes.send("shop.public.b", 'c', id, ""));
        changes.send("shop.public.a", 'u', 1, "'t':1,'y':100");
        changes.send("shop.public.b", "", 't', "null", "");
        changes.send("shop.public.b", 'c', 20, "'n':'new'");

        node().await("SELECT * EXCEPT (_cdc_version, _cdc_deleted) FROM shop.b", "20\tnew");
        node().await(status("state, answers[1]", "a"), "question\tSYSTEM ANSWER MIRROR shop.a \\'rename x to y\\'");
        assertThat(node().ask(
                "SELECT table, severity FROM system.kafka_pipelines WHERE database = 'shop' AND severity = 'error'"))
                .isEqualTo("_a_queue\terror");
        assertThat(node().ask("SYSTEM ANSWER MIRROR shop.a 'rename x to z'")).contains("Code: 36", "'drop x'");
        cluster.node("s2r1").run("SYSTEM ANSWER MIRROR shop.a 'rename x to y'");
        node().await("SELECT sum(y) FROM shop.a", "135");

        // The rows must change their shards, and old versions must not come back.
        changes.send("shop.public.a", 'u', 2, "'t':0,'y':200");
        changes.send("shop.public.a", 'd', 3, "");
        changes.send("shop.public.a", "{'y':200}", 'u', "{'id':22,'t':0,'y':200}", "");
        changes.send("shop.public.a", "{'y':200,'t':1}", 'c', "{'id':23,'t':1,'y':200}", "");
        node().await("SELECT groupArray(id) FROM (SELECT id FROM shop.a ORDER BY id)", "[0,1,4,5,6,7,8,22,23]");
        assertThat(node().ask(status("key, changes.text", "a"))).isEqualTo(
                "['y','t']\t['Renamed x to y','Converted y to Int64; the key is y','Converted t to Int64; the key is y, t']");
        assertThat(node().ask("SELECT kind FROM system.jobs WHERE table = '_a_local' AND status = 'done'"))
                .isEqualTo("rebuild");
        node().await("SELECT count() FROM system.tables WHERE startsWith(name, '_cdc')", "0");

        // The table behind the Distributed one belongs to it.
        node().run("CREATE USER cleo", "GRANT SELECT ON shop.* TO cleo", "REVOKE SELECT(y) ON shop.a FROM cleo",
                "CREATE ROW POLICY few ON shop.a USING id < 2 TO cleo",
                "CREATE ROW POLICY others ON shop.a USING 1 TO ALL EXCEPT cleo");
        assertThat(node().ask("user=cleo", "SELECT y FROM shop._a_local")).contains("Code: 497");
        assertThat(node().ask("user=cleo", "SELECT count() FROM shop._a_local WHERE id > 1")).isEqualTo("0");
        assertThat(node().ask("user=cleo", "SELECT sum(id), count() FROM shop._a_mv")).isEqualTo("1\t2");
    }

    @Test
    void onlyACompleteSnapshotOffersToRemoveRows() throws Exception {
        broker.createTopic("again", PARTITIONS);
        IntStream.range(0, 6).forEach(id -> changes.send("again", 'c', id, ""));
        changes.pipe(node(), "again", "");
        changes.snapshot("again", "incremental", "incremental");
        changes.snapshot("again", "first_in_data_collection", "true");
        node().await(status("snapshot, lag_messages, missing_rows", "again_all"), "running\t0\t0");
        assertThat(node().ask("SYSTEM PRUNE MIRROR again_all")).contains("no rows that a complete snapshot lacks");

        changes.snapshot("again", "first_in_data_collection", "true", "true", "last");
        node().await(status("snapshot, missing_rows, answers", "again_all"),
                "complete\t2\t['SYSTEM PRUNE MIRROR default.again_all']");
        assertThat(node().ask("SELECT count() FROM again_all")).isEqualTo("6");
        node().run("SYSTEM PRUNE MIRROR ON CLUSTER default again_all");
        node().await("SELECT count(), max(id) FROM again_all", "4\t3");
        assertThat(node().send("", "SYSTEM SEEK again_queue TO LATEST").headers().allValues("X-Millrace-Notice"))
                .singleElement()
                .asString()
                .contains("do not prune");
        AdminRun.of(node(), "seek", "default.again_queue", "latest").expect(0, "do not prune");
    }

    @Test
    void aMirrorThatBeginsAfterRetentionWarnsUntilAWholeSnapshot() throws Exception {
        broker.createTopic("late", 1);
        changes.snapshot("late", "first", "true", "true", "last");
        changes.flush();
        broker.removeBefore(new TopicPartition("late", 0), 2);
        for (String topics : List.of("late", "lat*")) {
            assertThat(node().ask("SELECT reason FROM proposePipeline('" + broker.bootstrap() + "', '" + topics
                    + "') WHERE name = 'removed'")).startsWith("Kafka has removed the oldest messages of late.");
        }
        changes.pipe(node(), "late", "");
        node().await("SELECT count() FROM late_all", "2");
        node().await(status("snapshot, startsWith(problem, 'The mirror may lack rows')", "late_all"), "missed\t1");

        changes.snapshot("late", "first", "true", "true", "last");
        node().await("SELECT count() FROM late_all", "4");
        node().await(status("snapshot, problem = ''", "late_all"), "complete\t1");
    }

    @Test
    void theFirstRowOfASnapshotSaysNothingOfOtherTopicPartitions() throws Exception {
        broker.createTopic("uneven", 2);
        changes.snapshot("uneven", "first", "true", "true", "true", "true", "true", "true", "last");
        changes.flush();
        int ofFirstRow = BuiltInPartitioner.partitionForKey("{\"id\":0}".getBytes(UTF_8), 2);
        broker.removeBefore(new TopicPartition("uneven", 1 - ofFirstRow), 1);
        changes.pipe(node(), "uneven", "");
        node().await("SELECT count(), min(id) FROM uneven_all", "7\t0");
        node().await(status("snapshot, startsWith(problem, 'The mirror may lack rows')", "uneven_all"), "missed\t1");
    }

    @Test
    void aMirrorThatRetentionOvertakesWarnsUntilAWholeSnapshot() throws Exception {
        broker.createTopic("passed", 1);
        IntStream.range(0, 4).forEach(id -> changes.send("passed", 'c', id, ""));
        changes.pipe(node(), "passed", "");
        node().await("SELECT count() FROM passed_all", "4");
        node().run("DETACH TABLE passed_mv");
        changes.snapshot("passed", "first", "true", "true", "last");
        changes.send("passed", 'c', 9, "");
        changes.flush();
        broker.removeBefore(new TopicPartition("passed", 0), 6);
        node().run("ATTACH TABLE passed_mv");
        node().await("SELECT count() FROM passed_all", "5");
        assertThat(node().ask("SYSTEM PRUNE MIRROR passed_all")).contains("no rows that a complete snapshot lacks");
        node().await(status("snapshot, missing_rows, startsWith(problem, 'The mirror may lack rows')", "passed_all"),
                "missed\t0\t1");

        changes.setClock(System.currentTimeMillis()); // it is compared with the time of the gap
        changes.snapshot("passed", "first", "true", "true", "last");
        node().await(status("snapshot, missing_rows", "passed_all"), "complete\t1");
    }

    @Test
    void aTableIsRestoredOnlyWithWhatItsMirrorKnewThen() throws Exception {
        broker.createTopic("saved", 1);
        changes.send("saved", 'c', 1, "");
        changes.pipe(node(), "saved", "");
        node().await("SELECT id FROM saved_all", "1");
        assertThat(node().ask("BACKUP TABLE saved, TABLE saved_queue TO File('saved')")).contains("BACKUP_CREATED");
        changes.send("saved", "", 't', "null", "");
        changes.send("saved", 'c', 2, "");
        node().await("SELECT id FROM saved_all", "2");

        String replacing = " FROM File('saved') SETTINGS replace_existing_tables = 1";
        assertThat(node().ask("RESTORE TABLE saved" + replacing)).contains("Restore default.saved_queue too");
        assertThat(node().ask("RESTORE TABLE saved, TABLE saved_queue" + replacing)).contains("RESTORED");
        changes.send("saved", 'c', 3, "");
        node().await("SELECT id FROM saved_all ORDER BY id", "2\n3");
    }

    @Test
    void aJobDoesNotStoreAChangeThatLeavesAValueOut() throws Exception {
        broker.createTopic("partly", 1);
        changes.send("partly", 'c', 1, "'v':'a','n':1");
        changes.send("partly", 'u', 1, "'v':" + PLACEHOLDER + ",'n':2");
        changes.pipe(node(), "partly", "");
        node().await("SELECT v, n FROM partly_all", "a\t2");
        assertThat(
                node().ask("CREATE MATERIALIZED VIEW versions ORDER BY id POPULATE AS SELECT id, v FROM partly_queue"))
                .contains("Code: 48.", "the mirror's table");
    }

    @Test
    void aMirrorWaitsWhileARowPolicyHidesRowsFromItsDefiner() throws Exception {
        broker.createTopic("hidden", 1);
        changes.send("hidden", 'c', 1, "'u':1");
        changes.pipe(node(), "hidden", "");
        node().await("SELECT count() FROM hidden_all", "1");
        node().run("CREATE USER bob", "GRANT ALL ON default.* TO bob", "GRANT KAFKA, REMOTE, CLUSTER ON *.* TO bob",
                "ALTER TABLE hidden_mv MODIFY DEFINER = bob", "CREATE ROW POLICY nothing ON hidden_all USING 0 TO bob");
        changes.send("hidden", "{'u':2}", 'c', "{'id':2,'u':2}", "");
        node().await(status("state, startsWith(error, 'Code: 497')", "hidden_all"), "failing\t1");
        node().run("DROP ROW POLICY nothing ON hidden_all");
        node().await("SELECT count() FROM hidden_all", "2");
    }

    private static String mirrorOf(String database, String topics) {
        return "CREATE DATABASE " + database + " ENGINE = Debezium('" + broker.bootstrap() + "', '" + topics + "')";
    }

    @ParameterizedTest
    @CsvSource({"discover.1.before, CREATE TABLE", "mirror.3.after, ALTER TABLE"})
    void lateWorkOfADroppedMirrorLeavesTheNextDatabaseOfItsNameAlone(String failpoint, String statement,
            @TempDir Path own) throws Exception {
        for (String topic : List.of(failpoint + ".next.t", failpoint + ".first.a", failpoint + ".first.t")) {
            broker.createTopic(topic, 1);
            IntStream.range(0, 3).forEach(id -> changes.send(topic, 'c', id, ""));
        }
        changes.send(failpoint + ".first.t", "", 't', "null", "");
        changes.flush();
        try (ShardedCluster one = ShardedCluster.of(own,
                "test: {failpoints: true, arm: ['" + failpoint + "=pause:600000@1']}\n", 1)) {
            TestNode alone = one.node("s1r1");
            alone.run(mirrorOf("again", failpoint + ".first.*"));
            one.awaitPaused("s1r1", failpoint);
            alone.run("DROP DATABASE again", mirrorOf("again", failpoint + ".next.*"));
            alone.await("SELECT count() FROM again.t", "3");

            assertThat(one.admin("s1r1", "failpoint", "disarm", failpoint).status()).isZero();

            alone.await("SELECT count() FROM system.query_log WHERE exception_code = 236 AND startsWith(query, '"
                    + statement + "')", "1");
            assertThat(alone.ask("SELECT count() FROM again.t")).isEqualTo("3");
            assertThat(alone.ask("SELECT count() FROM system.mirrors")).isEqualTo("1");
        }
    }

    @Test
    void aReplayLeavesOutTheDeadLettersOfAnEarlierDatabaseOfThatName(@TempDir Path own) throws Exception {
        broker.createTopic("left.t", 1);
        changes.send("left.t", 'c', 1, "'v':'a'");
        changes.send("left.t", 'u', 2, "'v':" + PLACEHOLDER);
        changes.flush();
        try (ShardedCluster one = ShardedCluster.of(own, "", 1)) {
            TestNode alone = one.node("s1r1");
            alone.run(mirrorOf("again", "left.*"));
            alone.await("SELECT count() FROM system.dead_letter_queue", "1");
            alone.run("DROP DATABASE again", mirrorOf("again", "left.*"));
            alone.await("SELECT count() FROM system.dead_letter_queue", "2");
            String queue = alone.ask("SELECT DISTINCT table FROM system.dead_letter_queue");
            assertThat(alone.ask("SYSTEM REPLAY DEAD LETTERS again.`" + queue + "`")).startsWith("0\t1\t");
        }
    }

    @Test
    void aMirrorDoesNotLendTheRightsOfItsDefiner() throws Exception {
        broker.createTopic("lent", 1);
        changes.send("lent", 'c', 1, "");
        changes.pipe(node(), "lent", "");
        node().run("CREATE USER ann", "GRANT ALTER SETTINGS ON default.lent_queue TO ann");

        assertThat(node().ask("user=ann", "ALTER TABLE lent_queue MODIFY SETTING kafka_max_block_size = 9")).isEmpty();
        assertThat(node().ask("user=ann", "ALTER TABLE lent_queue RESET SETTING kafka_mirror_state"))
                .contains("Code: 497");
        assertThat(node().ask("user=ann", "SELECT count() FROM system.mirrors")).isEqualTo("0");
    }

    @Test
    void aDatabaseIsNotLeftBehindByAWrongStatement() throws Exception {
        assertThat(node().ask("CREATE DATABASE wrong ENGINE = Debezium('" + broker.bootstrap()
                + "', 'a.*') SETTINGS kafka_nonsense = 1"))
                .contains("Code: 115");
        assertThat(node().ask("CREATE DATABASE wrong ENGINE = Debezium('" + broker.bootstrap() + "', 'a,b')"))
                .contains("Code: 36");
        assertThat(node().ask("EXISTS DATABASE wrong")).isEqualTo("0");
    }
}
