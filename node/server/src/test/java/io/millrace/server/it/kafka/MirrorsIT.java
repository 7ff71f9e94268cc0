package io.millrace.server.it.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mirrors on two shards, with messages like Debezium's. Many steps of a schema change fail after their statement, as if their node
 * had died. {@code cluster-tests/mirrors} has the real connectors.
 */
final class MirrorsIT {
    private static final String PLACEHOLDER = "'__debezium_unavailable_value'";
    private static final int PARTITIONS = 3;

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static KafkaProducer<String, byte[]> producer;
    private static long place;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        producer = broker.producer(Map.of());
        cluster = ShardedCluster.of(dir, """
                test: {failpoints: true, arm: ['mirror.2.before=error@0.1/2', 'mirror.3.before=error@0.1/3',
                    'mirror.3.after=error@0.3/4', 'mirror.4.after=error@0.3/1', 'mirror.5.after=error@0.3/5']}
                users: {default: {access_management: 1}}
                """, 2, 1);
    }

    @AfterAll
    static void stop() {
        producer.close();
        cluster.close();
        broker.close();
    }

    private static TestNode node() {
        return cluster.node("s1r1");
    }

    /** @param headers names and values in turn */
    private static void send(String topic, String key, char operation, String row, String source, String... headers) {
        String value = "{'%s':%s,'source':{%s'ts_ms':%d,'lsn':%4$d},'op':'%s','ts_ms':%4$d}".formatted(
                operation == 'd' ? "before" : "after", row,
                source, source.contains("lsn") ? place : ++place, operation);
        ProducerRecord<String, byte[]> message = new ProducerRecord<>(topic,
                key.isEmpty() ? null : key.replace('\'', '"'),
                value.replace('\'', '"').getBytes(UTF_8));
        for (int i = 0; i < headers.length; i += 2) {
            message.headers().add(headers[i], headers[i + 1].replace('\'', '"').getBytes(UTF_8));
        }
        var _ = producer.send(message);
    }

    private static void send(String topic, char operation, int id, String fields) {
        send(topic, "{'id':" + id + "}", operation, "{'id':" + id + (fields.isEmpty() ? "" : "," + fields) + "}", "");
    }

    private static void pipe(String topic, String options) throws Exception {
        producer.flush();
        String statements = node()
                .ask("SELECT hex(value) FROM proposePipeline('" + broker.bootstrap() + "', '" + topic + "'" + options
                        + ") WHERE kind = 'statement'");
        assertThat(statements).doesNotContain("Code:");
        for (String statement : statements.lines().toList()) {
            node().run(new String(HexFormat.of().parseHex(statement), UTF_8));
        }
    }

    private static String status(String columns, String table) {
        return "SELECT " + columns + " FROM system.mirrors WHERE table = '" + table + "'";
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
            producer.flush();
            if (round == 0) {
                pipe("docs", "");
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
            send("docs", 'd', id, "");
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
            send("docs", "{'id':" + id + "}", 'd', "{'id':" + id + "}", "", "__debezium.newkey",
                    "{'id':" + other + "}");
            send("docs", "{'id':" + other + "}", 'c', "{'id':" + other + "," + fields + "}", "'same_lsn':1,",
                    "__debezium.oldkey", "{'id':" + id + "}");
            model.remove(id);
            left.add(id);
            model.put(other, row);
        } else {
            send("docs", old == null ? 'c' : 'u', id, fields);
            model.put(id, row);
        }
    }

    @Test
    void aValueWithoutAnEarlierVersionIsADeadLetterUntilThereIsOne() throws Exception {
        broker.createTopic("lost", 1);
        send("lost", 'c', 1, "'v':'a','total':'B88='");
        send("lost", 'u', 2, "'v':" + PLACEHOLDER + ",'total':'AQ=='");
        pipe("lost", ", structure = 'v String, total Decimal(9, 2)'");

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
        IntStream.range(0, 9).forEach(id -> send("shop.public.a", 'c', id, "'t':" + id % 2 + ",'x':" + id));
        pipe("shop.public.*", "");
        broker.createTopic("shop.public.b", PARTITIONS);
        IntStream.range(0, 9).forEach(id -> send("shop.public.b", 'c', id, ""));
        send("shop.public.a", 'u', 1, "'t':1,'y':100");
        send("shop.public.b", "", 't', "null", "");
        send("shop.public.b", 'c', 20, "'n':'new'");

        node().await("SELECT * EXCEPT (_cdc_version, _cdc_deleted) FROM shop.b", "20\tnew");
        node().await(status("state, answers[1]", "a"), "question\tSYSTEM ANSWER MIRROR shop.a \\'rename x to y\\'");
        assertThat(node().ask(
                "SELECT table, severity FROM system.kafka_pipelines WHERE database = 'shop' AND severity = 'error'"))
                .isEqualTo("_a_queue\terror");
        assertThat(node().ask("SYSTEM ANSWER MIRROR shop.a 'rename x to z'")).contains("Code: 36", "'drop x'");
        cluster.node("s2r1").run("SYSTEM ANSWER MIRROR shop.a 'rename x to y'");
        node().await("SELECT sum(y) FROM shop.a", "135");

        // The rows must change their shards, and old versions must not come back.
        send("shop.public.a", 'u', 2, "'t':0,'y':200");
        send("shop.public.a", 'd', 3, "");
        send("shop.public.a", "{'y':200}", 'u', "{'id':22,'t':0,'y':200}", "");
        send("shop.public.a", "{'y':200,'t':1}", 'c', "{'id':23,'t':1,'y':200}", "");
        node().await("SELECT groupArray(id) FROM (SELECT id FROM shop.a ORDER BY id)", "[0,1,4,5,6,7,8,22,23]");
        assertThat(node().ask(status("key, changes.text", "a"))).isEqualTo(
                "['y','t']\t['Renamed x to y','Converted y to Int64; the key is y','Converted t to Int64; the key is y, t']");
        assertThat(node().ask("SELECT kind FROM system.jobs WHERE table = '_a_local' AND status = 'done'"))
                .isEqualTo("rebuild");
        node().await("SELECT count() FROM system.tables WHERE startsWith(name, '_cdc')", "0");
    }

    @Test
    void onlyACompleteSnapshotOffersToRemoveRows() throws Exception {
        broker.createTopic("again", PARTITIONS);
        IntStream.range(0, 6).forEach(id -> send("again", 'c', id, ""));
        pipe("again", "");
        snapshot("again", "incremental", "incremental");
        snapshot("again", "first_in_data_collection", "true");
        node().await(status("snapshot, lag_messages, missing_rows", "again_all"), "running\t0\t0");
        assertThat(node().ask("SYSTEM PRUNE MIRROR again_all")).contains("no rows that a complete snapshot lacks");

        snapshot("again", "first_in_data_collection", "true", "true", "last");
        node().await(status("snapshot, missing_rows, answers", "again_all"),
                "complete\t2\t['SYSTEM PRUNE MIRROR default.again_all']");
        assertThat(node().ask("SELECT count() FROM again_all")).isEqualTo("6");
        node().run("SYSTEM PRUNE MIRROR again_all");
        node().await("SELECT count(), max(id) FROM again_all", "4\t3");
    }

    @Test
    void aMirrorThatBeginsAfterRetentionWarnsUntilAWholeSnapshot() throws Exception {
        broker.createTopic("late", 1);
        snapshot("late", "first", "true", "true", "last");
        producer.flush();
        broker.removeBefore(new TopicPartition("late", 0), 2);
        for (String topics : List.of("late", "lat*")) {
            assertThat(node().ask("SELECT reason FROM proposePipeline('" + broker.bootstrap() + "', '" + topics
                    + "') WHERE name = 'removed'")).startsWith("Kafka has removed the oldest messages of late.");
        }
        pipe("late", "");
        node().await("SELECT count() FROM late_all", "2");
        node().await(status("snapshot, startsWith(problem, 'The mirror may lack rows')", "late_all"), "missed\t1");

        snapshot("late", "first", "true", "true", "last");
        node().await("SELECT count() FROM late_all", "4");
        node().await(status("snapshot, problem = ''", "late_all"), "complete\t1");
    }

    private static void snapshot(String topic, String... marks) {
        place++;
        for (int id = 0; id < marks.length; id++) {
            send(topic, "{'id':" + id + "}", 'r', "{'id':" + id + "}",
                    "'same_lsn':1,'snapshot':'" + marks[id] + "',");
        }
    }

    @Test
    void aMirrorDoesNotLendTheRightsOfItsDefiner() throws Exception {
        broker.createTopic("lent", 1);
        send("lent", 'c', 1, "");
        pipe("lent", "");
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
