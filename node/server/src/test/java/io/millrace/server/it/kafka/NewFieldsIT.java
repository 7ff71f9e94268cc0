package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.mock.MockRegistry;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fields that no column takes, on two shards with a real broker. Each test has a database and a topic of one name. */
final class NewFieldsIT {
    private static final String ADD = "kafka_new_fields = 'add'";
    private static final String QUICK = ", kafka_flush_interval_ms = 50, kafka_poll_timeout_ms = 50,"
            + " kafka_consumer_reschedule_ms = 20";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static KafkaProducer<String, byte[]> producer;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        FutureTask<EmbeddedBroker> starting = new FutureTask<>(
                () -> new EmbeddedBroker(Map.of("group.min.session.timeout.ms", "100")));
        Thread.ofPlatform().name("broker-start").start(starting);
        cluster = ShardedCluster.of(dir, """
                test: {failpoints: true}
                kafka: {session_timeout_ms: 1500, heartbeat_interval_ms: 100}
                users: {default: {access_management: 1}}
                """, 1, 1);
        broker = starting.get();
        producer = broker.producer(Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        producer.close();
        broker.close();
    }

    private static TestNode first() {
        return cluster.node("s1r1");
    }

    /** The table {@code queue}, and {@code rows} for a view to write to. */
    private static void create(String name, int partitions, String moreColumns, String settings) throws Exception {
        broker.createTopic(name, partitions);
        first().run("CREATE DATABASE " + name,
                "CREATE TABLE %s.queue (id UInt32%s) ENGINE = Kafka('%s', '%s', '%s', 'JSONEachRow') SETTINGS %s"
                        .formatted(name, moreColumns, broker.bootstrap(), name, name, settings)
                        + QUICK,
                "CREATE TABLE %s.rows (id UInt32%s) ENGINE = MergeTree ORDER BY id".formatted(name, moreColumns));
    }

    private static void send(String topic, int partition, String... messages) {
        for (String message : messages) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, null,
                    message.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        }
        producer.flush();
    }

    private static String everywhere(String columns, String table) {
        return "SELECT " + columns + " FROM clusterAllReplicas(default, " + table + ") ORDER BY id";
    }

    private static void failpoint(String node, String... arguments) {
        assertThat(
                cluster.admin(node, Stream.concat(Stream.of("failpoint"), Stream.of(arguments)).toArray(String[]::new))
                        .status())
                .isZero();
    }

    private static String typesOf(String database, String column) {
        return "SELECT table, type FROM system.columns WHERE database = '%s' AND name = '%s' AND table NOT LIKE '%%view%%' ORDER BY table"
                .formatted(database, column);
    }

    @Test
    void twoNodesAgreeOnOneTypeAndAStopBetweenTheAltersLosesNothing() throws Exception {
        create("race", 2, "", ADD);
        first().run("CREATE TABLE race.spread AS race.rows ENGINE = Distributed(default, race, rows, id)",
                "CREATE TABLE race.copy AS race.rows",
                "CREATE MATERIALIZED VIEW race.copy_view TO race.copy AS SELECT * FROM race.rows",
                "CREATE MATERIALIZED VIEW race.view TO race.spread AS SELECT * FROM race.queue");
        String partition = "SELECT assignments.partition_id FROM system.kafka_consumers WHERE database = 'race'";
        for (TestNode node : cluster.nodes()) {
            node.await(partition.replace("assignments.partition_id", "assignments.state"), "['RUNNING']");
        }
        int ofSecond = cluster.node("s2r1").ask(partition).equals("[0]") ? 0 : 1;

        // The second node gets as far as the farthest table. The first one has a number for the same field.
        failpoint("s2r1", "arm", "columns.2.after=pause:600000");
        send("race", ofSecond, "{'id':1}", "{'id':2,'x':'two'}");
        first().await(typesOf("race", "x"), "copy\tNullable(String)");
        send("race", 1 - ofSecond, "{'id':3,'x':3}", "{'id':4,'y':4.5}");
        for (TestNode node : cluster.nodes()) {
            node.await(
                    "SELECT state, inferred_type FROM system.kafka_new_fields WHERE database = 'race' AND field = 'x'",
                    "adding\tNullable(String)");
        }
        assertThat(first().ask(everywhere("id", "race.rows"))).isIn("", "1");

        // It stops there. The other one goes on, and fails once after an ALTER and once before its commit.
        failpoint("s1r1", "arm", "columns.2.after=error");
        failpoint("s1r1", "arm", "commit.3.before=error");
        cluster.stop("s2r1");
        first().await(typesOf("race", "x"), Stream.of("copy", "queue", "rows", "spread")
                .map(table -> table + "\tNullable(String)")
                .collect(Collectors.joining("\n")));
        cluster.start("s2r1");

        for (String table : List.of("race.rows", "race.copy")) {
            first().await(everywhere("id, x, y", table), "1\t\\N\t\\N\n2\ttwo\t\\N\n3\t3\t\\N\n4\t\\N\t4.5");
        }
        assertThat(first().ask("SELECT sum(consumed), sum(inserted) FROM system.kafka_ledger WHERE database = 'race'"))
                .isEqualTo("4\t4");
        first().run("DROP DATABASE race");
    }

    @Test
    void fieldsBeyondTheLimitAreKeptAndAReplayAddsItsOwn() throws Exception {
        create("odd", 1, ", rest JSON", ADD + ", kafka_new_fields_column = 'rest', kafka_max_added_columns = 3,"
                + " kafka_handle_error_mode = 'dead_letter_queue'");
        first().run("CREATE MATERIALIZED VIEW odd.view TO odd.rows AS SELECT * EXCEPT (secret) FROM odd.queue");
        send("odd", 0, "{'id':1,'n':1,'later':null,'_offset':7,'secret':'s','user-agent':{'v':1}}");
        first().await(everywhere("id, n, `user-agent`, rest", "odd.rows"),
                "1\t1\t{\"v\":1}\t{\"_offset\":7,\"secret\":\"s\"}");

        send("odd", 0, "{'id':2,'n':'many','tags':['a']}");
        first().await(
                "SELECT count() FROM clusterAllReplicas(default, system.dead_letter_queue) WHERE database = 'odd'",
                "1");
        assertThat(first().ask(typesOf("odd", "tags"))).as("a broken message adds nothing").isEmpty();
        first().run("ALTER TABLE odd.rows MODIFY COLUMN n Nullable(String)",
                "ALTER TABLE odd.queue MODIFY COLUMN n Nullable(String)");
        assertThat(first().ask("SYSTEM REPLAY DEAD LETTERS ON CLUSTER default odd.queue")).contains("1\t0");

        send("odd", 0, "{'id':3,'fourth':true}");
        first().await(everywhere("id, n, tags, rest", "odd.rows"),
                "1\t1\t[]\t{\"_offset\":7,\"secret\":\"s\"}\n2\tmany\t['a']\t{}\n3\t\\N\t[]\t{\"fourth\":true}");
        first().await("SELECT field, state FROM clusterAllReplicas(default, system.kafka_new_fields)"
                + " WHERE database = 'odd' GROUP BY ALL ORDER BY ALL", """
                _offset\trefused
                fourth\tover_limit
                later\tno_type
                n\tadded
                secret\trefused
                tags\tadded
                user-agent\tadded""");
        assertThat(first().ask("SELECT message FROM clusterAllReplicas(default, system.warnings)"))
                .contains("Messages of odd.queue have", "kafka_max_added_columns");
        first().run("DROP DATABASE odd");
    }

    @Test
    void columnsReachInnerAndBufferTablesAndAnOlderPartIsRepaired() throws Exception {
        create("deep", 1, ", s String", ADD);
        first().run("CREATE TABLE deep.buffer AS deep.rows ENGINE = Buffer(deep, rows, 1, 0, 1, 1, 1, 1, 1)",
                "CREATE MATERIALIZED VIEW deep.inner ENGINE = MergeTree ORDER BY id"
                        + " AS SELECT * REPLACE (lower(s) AS s) FROM deep.rows",
                "CREATE MATERIALIZED VIEW deep.view TO deep.buffer AS SELECT * FROM deep.queue");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM STOP MERGES deep.rows");
        }
        String marker = "Qz7kWp3xLm9v";
        send("deep", 0, "{'id':1,'s':'" + marker + "','NULL':null}");
        first().await(everywhere("id", "deep.inner"), "1");
        send("deep", 0, "{'id':2,'s':'b','S':2,'NULL':true,'INDEX':1,'1':{'a':1},'-':[1]}");
        String columns = "id, s, S, `NULL`, `INDEX`, `1`, `-`";
        String rows = "1\t" + marker + "\t\\N\t\\N\t\\N\t{}\t[]\n2\tb\t2\ttrue\t1\t{\"a\":1}\t[1]";
        first().await(everywhere(columns, "deep.inner"), rows.replace(marker, marker.toLowerCase(Locale.ROOT)));

        assertThat(damageFilesWith(marker)).isOne();
        assertThat(first().ask("CHECK TABLE deep.rows") + cluster.node("s2r1").ask("CHECK TABLE deep.rows"))
                .contains("checksum");
        first().await(everywhere(columns, "deep.rows"), rows);

        first().run("ALTER TABLE deep.queue DROP COLUMN `INDEX`");
        send("deep", 0, "{'id':3,'INDEX':'7'}");
        first().await(everywhere("`INDEX`", "deep.inner"), "\\N\n1\n7");
        StringBuilder metrics = new StringBuilder();
        for (TestNode node : cluster.nodes()) {
            metrics.append(node.client()
                    .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics"))
                            .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body());
        }
        assertThat(metrics.toString().lines().filter(line -> line.contains("new_fields")))
                .anyMatch(line -> line.matches("millrace_kafka_new_fields.*deep.*added.* [1-5](.0)?"));
        first().run("DROP DATABASE deep");
    }

    /** Changes one letter of the text, in place, in each part that has it. */
    private static int damageFilesWith(String text) throws IOException {
        int count = 0;
        for (String node : List.of("s1r1", "s2r1")) {
            try (Stream<Path> files = Files.list(dir.resolve(node).resolve("store/parts"))) {
                for (Path file : files.toList()) {
                    int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
                    if (at >= 0) {
                        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                            out.seek(at);
                            out.write('!');
                        }
                        count++;
                    }
                }
            }
        }
        return count;
    }

    @Test
    void avroOfOlderAndNewerSchemasFillsOneTable() throws Exception {
        broker.createTopic("avro", 1);
        first().run("CREATE DATABASE avro",
                "CREATE TABLE avro.queue (id Int32) ENGINE = Kafka('%s', 'avro', 'avro', 'Avro') SETTINGS %s"
                        .formatted(broker.bootstrap(), ADD + QUICK),
                "CREATE MATERIALIZED VIEW avro.view ENGINE = MergeTree ORDER BY id AS SELECT * FROM avro.queue");
        for (String columns : List.of("toInt32(1) AS id, 'a' AS x", "toInt32(2) AS id")) {
            HttpRequest select = first().request("")
                    .POST(HttpRequest.BodyPublishers.ofString("SELECT " + columns + " FORMAT Avro"))
                    .build();
            byte[] container = first().client().send(select, HttpResponse.BodyHandlers.ofByteArray()).body();
            var _ = producer.send(new ProducerRecord<>("avro", container)).get();
        }
        first().await(everywhere("id, x", "avro.view"), "1\ta\n2\t\\N");
        first().run("DROP DATABASE avro");
    }

    @Test
    void aRegistrysNewSchemaAddsColumnsAndAnErrorRowAddsNone() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            broker.createTopic("framed", 1);
            first().run("CREATE DATABASE framed", """
                    CREATE TABLE framed.queue (id Int32, at Tuple(x Int32)) ENGINE = Kafka('%s', 'framed', 'framed', 'AvroConfluent')
                    SETTINGS format_avro_schema_registry_url = '%s', kafka_handle_error_mode = 'stream', %s"""
                    .formatted(broker.bootstrap(), registry.url(), ADD + QUICK),
                    "CREATE MATERIALIZED VIEW framed.view ENGINE = MergeTree ORDER BY id"
                            + " AS SELECT *, _error != '' AS failed FROM framed.queue");
            String schema = """
                    {"type":"record","name":"r","fields":[{"name":"id","type":"int"},{"name":"%s","type":"int"},{"name":"at",
                     "type":{"type":"record","name":"p","fields":[{"name":"x","type":"int"},{"name":"y","type":"int"}]}}]}""";
            byte cut = (byte) registry.add("framed-value", "AVRO", schema.formatted("never"));
            byte whole = (byte) registry.add("framed-value", "AVRO", schema.formatted("n"));
            for (byte[] message : List.of(new byte[] {0, 0, 0, 0, cut, 2, 2, 2},
                    new byte[] {0, 0, 0, 0, whole, 4, 6, 8, 10})) {
                var _ = producer.send(new ProducerRecord<>("framed", message)).get();
            }
            first().await(everywhere("id, n, at, failed", "framed.view"), "0\t\\N\t(0)\t1\n2\t3\t(4)\t0");
            String states = "SELECT field, state FROM clusterAllReplicas(default, system.kafka_new_fields)"
                    + " WHERE database = 'framed' GROUP BY ALL ORDER BY ALL";
            first().await(states, "at.y\trefused\nn\tadded");
            first().run("ALTER TABLE framed.queue MODIFY COLUMN at Tuple(x Int32, y Int32)");
            first().await(states, "at.y\tadded\nn\tadded");
            assertThat(first()
                    .ask("CREATE TABLE framed.other AS framed.queue ENGINE = Kafka('%s', 't', 'g', 'JSONEachRow')"
                            .formatted(broker.bootstrap()) + " SETTINGS kafka_new_fields_in = 'at.x'"))
                    .contains("Code: 36", "no named Tuple");
            first().run("DROP DATABASE framed");
        }
    }

    @Test
    void countingShowsExamplesToReadersAndAddingNeedsTheRight() throws Exception {
        create("shop", 1, "", "kafka_new_fields = 'count'");
        first().run("CREATE USER feeder, owner IDENTIFIED WITH plaintext_password BY 'p'",
                "GRANT SELECT, INSERT, FEED VIEW ON shop.* TO feeder",
                "GRANT ALTER ON shop.queue TO owner", "GRANT SELECT ON system.kafka_new_fields TO owner",
                "CREATE MATERIALIZED VIEW shop.view TO shop.rows DEFINER = feeder AS SELECT * FROM shop.queue");
        send("shop", 0, "{'id':1}", "{'id':2,'card':'4111'}", "{'id':3,'card':'5500'}");
        String shown = "SELECT field, sum(messages), min(first_offset), min(example), min(inferred_type) FROM %s"
                + " WHERE database = 'shop' GROUP BY field";
        first().await(shown.formatted("clusterAllReplicas(default, system.kafka_new_fields)"),
                "card\t2\t1\t\"4111\"\tNullable(String)");
        String owner = "user=owner&password=p";
        StringBuilder seen = new StringBuilder();
        for (TestNode node : cluster.nodes()) {
            seen.append(node.ask(owner, shown.formatted("system.kafka_new_fields")));
        }
        assertThat(seen.toString()).contains("1").doesNotContain("card", "4111", "5500", "Code");

        String adding = "ALTER TABLE shop.queue MODIFY SETTING " + ADD;
        assertThat(first().ask(owner, adding)).contains("Code: 497", "would add columns there")
                .doesNotContain("shop.rows");
        first().run(adding);
        assertThat(first().ask("SELECT message FROM system.warnings"))
                .contains("feeder needs the grant ALTER ADD COLUMN ON shop.rows");
        send("shop", 0, "{'id':4,'card':'3400'}");
        first().await("SELECT max(arrayExists(text -> text LIKE '%needs the grant ALTER ADD COLUMN%', exceptions.text))"
                + " FROM clusterAllReplicas(default, system.kafka_consumers) WHERE database = 'shop'", "1");
        assertThat(first().ask(everywhere("id", "shop.rows"))).isEqualTo("1\n2\n3");

        first().run("GRANT ALTER ADD COLUMN ON shop.* TO feeder");
        first().await(everywhere("id, card", "shop.rows"), "1\t\\N\n2\t\\N\n3\t\\N\n4\t3400");
        first().await("SELECT count() FROM clusterAllReplicas(default, system.audit_log)"
                + " WHERE user = 'feeder' AND type = 'Change' AND action LIKE '%ADD COLUMN%card%'", "2");
        first().run("DROP DATABASE shop");
    }
}
