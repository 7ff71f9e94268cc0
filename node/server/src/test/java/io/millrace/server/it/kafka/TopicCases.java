package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.pipe.PipeCommand;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.mock.MockRegistry;
import io.millrace.server.main.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Looking into topics, and the pipelines that are proposed for them, with the node and the broker of {@link KafkaPipelinesIT}. */
record TopicCases(TestNode node, EmbeddedBroker broker, String database) {
    private static final String ID_KEY = """
            {"type":"record","name":"Key","fields":[{"name":"id","type":"int"}]}""";

    void aSampleHasTheNewestCommittedMessagesAndLeavesNoTrace() throws Exception {
        long startMs = Instant.now().minusSeconds(3600).getEpochSecond() * 1000;
        broker.createTopic("peeked", 3);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of("transactional.id", "peeked"))) {
            producer.initTransactions();
            for (boolean commits : List.of(true, false)) {
                producer.beginTransaction();
                for (int i = 0; i < 202; i++) {
                    var _ = producer.send(new ProducerRecord<>("peeked", i < 2 ? 2 : i % 2, startMs + i * 1000L, "k",
                            bytes(commits ? i + ",x" : "aborted")));
                }
                producer.flush();
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        node.await("SELECT partitions, messages, is_compacted FROM kafkaTopics(local) WHERE topic = 'peeked'",
                "3\t410\t0");
        assertThat(ask("SELECT partition, count(), max(offset), max(offset) - min(offset) + 1 = count() FROM"
                + " kafkaMessages(local, 'peeked', limit = 42) GROUP BY 1 ORDER BY 1"))
                .isEqualTo("0\t20\t99\t1\n1\t20\t99\t1\n2\t2\t1\t1");
        assertThat(ask("SELECT groupArray(c1) FROM kafkaSample(local, 'peeked', limit = 4, since = toDateTime("
                + (startMs / 1000 + 50) + "))")).isEqualTo("[50,51,52,53]");
        assertThat(ask("SELECT count() FROM kafkaMessages(local, 'peeked', limit = 1000)")).isEqualTo("202");
        assertThat(ask("SELECT * FROM kafkaMessages(local, 'peeker')")).contains("Code: 36",
                "Maybe you meant 'peeked'");
        try (Admin admin = admin()) {
            assertThat(admin.listTopics().names().get()).doesNotContain("peeker");
            assertThat(admin.listGroups().all().get()).noneMatch(group -> group.groupId().equals(database));
        }
        assertThat(ask("CREATE TABLE q ENGINE = Kafka(local, kafka_topic_list = '^peeke.')")).isEmpty();
        assertThat(ask("SELECT name, type FROM system.columns WHERE database = currentDatabase()"))
                .isEqualTo("c1\tNullable(Int64)\nc2\tNullable(String)");
    }

    void whatCannotBeLookedIntoFailsWithItsCause() throws Exception {
        broker.createTopic("void", 1);
        assertThat(ask("SELECT count() FROM kafkaMessages(local, 'void')")).isEqualTo("0");
        assertThat(ask("DESCRIBE kafkaSample(local, 'void')")).contains("Code: 636", "has no messages");
        assertThat(ask("CREATE TABLE q ENGINE = Kafka(local, kafka_topic_list = 'void')")).contains("Code: 636");
        assertThat(ask(
                "SELECT count() FROM proposePipeline(local, 'void', structure = 'a UInt8') WHERE kind = 'statement'"))
                .isEqualTo("3");
        assertThat(ask("SELECT * FROM kafkaMessages(local, 'void', limits = 1)")).contains("has no option limits");
        assertThat(ask("SELECT * FROM kafkaTopics(local) SETTINGS readonly = 1")).contains("Code: 164");
        assertThat(ask("CREATE VIEW v (topic String) AS SELECT topic FROM kafkaTopics(local)"))
                .contains("cannot be stored");
        String login = "'" + broker.bootstrap()
                + "', kafka_security_protocol = 'sasl_plaintext', kafka_sasl_mechanism = 'PLAIN',"
                + " kafka_sasl_username = 'ann', kafka_sasl_password = 'hush-hush'";
        assertThat(ask("SELECT * FROM kafkaTopics(" + login + ")")).contains("Code: 516").doesNotContain("hush");
        String address;
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + silent.getLocalPort();
            assertThat(ask("SELECT * FROM kafkaTopics('" + address + "') SETTINGS max_execution_time = 0.2"))
                    .contains("Code: 159");
        }
        assertThat(ask("SELECT * FROM kafkaTopics('" + address + "')")).contains("Code: 210",
                "no connection to broker " + address);
    }

    void theCommandGoesFromATopicToRows() throws Exception {
        long startMs = Instant.now().toEpochMilli();
        broker.createTopic("web.clicks", 2);
        send("web.clicks", IntStream.range(0, 60)
                .mapToObj(i -> Map.entry(bytes("k" + i), bytes(i == 30 ? "{broken\nDROP TABLE x;"
                        : "{\"ts\":" + (startMs + i) + ",\"the kind\":\"k" + i % 2 + "\",\"geo\":{\"city\":\"Zoë\"}}")))
                .toList());
        assertThat(pipe(broker.bootstrap())).containsPattern("web.clicks +2 +60");
        assertThat(pipe(broker.bootstrap(), "web.clicks")).contains("rejected 1 of 60", "Nothing was created");
        assertThat(ask("SHOW TABLES")).isEmpty();
        assertThat(pipe(broker.bootstrap(), "web.clicks", "--create", "--set", "kafka_flush_interval_ms=50"))
                .contains("rows have arrived", "http://127.0.0.1:" + node.httpPort() + "/ui");
        await("SELECT count(), toUnixTimestamp64Milli(min(ts)), any(geo.city) FROM $.web_clicks",
                "59\t" + startMs + "\tZoë");
        await("SELECT count() FROM system.dead_letter_queue WHERE database = '$'", "1");
    }

    void theCommandFillsALakeBesideATableAndNewFieldsFollow() throws Exception {
        broker.createTopic("laked", 1);
        send("laked", 0, bytes("k"), bytes("{\"id\":1,\"big\":5}"));
        assertThat(pipe(broker.bootstrap(), "laked", "--create", "--lake", "lake/", "--beside-table", "--structure",
                "id Int64, big Int128", "--set", "kafka_flush_interval_ms=50", "--set", "kafka_new_fields=add"))
                .contains("1 rows have arrived", "The lake has its first rows");
        send("laked", 0, bytes("k"), bytes("{\"id\":2,\"big\":6,\"city\":\"Oslo\"}"));
        await("SELECT count() FROM $.laked", "2");
        assertThat(ask("SYSTEM FLUSH OUTBOX laked_lake")).isEmpty();
        await("SELECT * FROM file('lake/$/laked/data/**/*.parquet', Parquet, 'id Int64, big String, city Nullable(String)')"
                + " ORDER BY id", "1\t5\t\\N\n2\t6\tOslo");
        aSecondPipelineIsRefusedWithAdviceThatWorks();
    }

    private void aSecondPipelineIsRefusedWithAdviceThatWorks() throws Exception {
        for (String name : ask(
                "SELECT name FROM system.tables WHERE database = currentDatabase() ORDER BY engine LIKE 'Iceberg%'")
                .lines()
                .toList()) {
            assertThat(ask("DROP TABLE " + name + " SYNC")).isEmpty();
        }
        List<String> again = List.of(broker.bootstrap(), "laked", "--create", "--wait", "0", "--lake", "lake/",
                "--beside-table",
                "--structure", "id Int64, big Int128");
        Matcher refusal = Pattern.compile("(?s).*consumer group '([^']+)'.*remove its tables first: (.*)")
                .matcher(pipe(1, again.toArray(String[]::new)));
        assertThat(refusal.matches()).isTrue();
        node.run(refusal.group(2).strip().split("; ", -1));
        assertThat(pipe(Stream.concat(again.stream(), Stream.of("--group", refusal.group(1))).toArray(String[]::new)))
                .contains("Created " + database + ".laked_lake\n");
    }

    void aCompactedTopicBecomesItsLatestValues() throws Exception {
        createCompacted("stock", 1);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : List.of("a1,x", "b2,x", "a3,y", "b")) {
                producer.send(new ProducerRecord<>("stock", message.substring(0, 1),
                        message.length() == 1 ? null : bytes(message.substring(1)))).get();
            }
        }
        create("local, 'stock', structure = 'n UInt8, s String'");
        await("SELECT kafka_key, n, s FROM $.stock FINAL", "a\t3\ty");
    }

    void debeziumsJsonWithItsSchemaBecomesACopy() throws Exception {
        String schema = """
                {"type":"struct","fields":[{"field":"after","type":"struct","optional":true,"fields":[
                {"field":"id","type":"int32","optional":false},
                {"field":"total","type":"bytes","optional":true,"name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}},
                {"field":"day","type":"int32","optional":false,"name":"io.debezium.time.Date"},
                {"field":"op","type":"int64","optional":true,"name":"io.debezium.time.MicroTimestamp"}]}]}""";
        broker.createTopic("pg.orders", 2);
        send("pg.orders", Stream.of("1 c B88=", "2 c AA==", "1 u z8c=", "2 d -", "3 r -").map(change -> {
            String[] words = change.split(" ", -1);
            String row = "{\"id\":" + words[0] + ",\"total\":"
                    + (words[2].equals("-") ? "null" : "\"" + words[2] + "\"")
                    + ",\"day\":-1,\"op\":1767000000000001}";
            return Map.entry(bytes("{\"schema\":{\"type\":\"struct\"},\"payload\":{\"id\":" + words[0] + "}}"),
                    bytes("{\"schema\":" + schema + ",\"payload\":{\"op\":\"" + words[1] + "\","
                            + (words[1].equals("d") ? "\"after\":null,\"before\":" : "\"before\":null,\"after\":") + row
                            + "}}"));
        }).toList());
        create("'" + broker.bootstrap() + "', 'pg.orders', format = 'JSONEachRow'");
        await("SELECT id, total, day, op FROM $.pg_orders FINAL ORDER BY id",
                "1\t-123.45\t1969-12-31\t2025-12-29 09:20:00.000001\n3\t\\N\t1969-12-31\t2025-12-29 09:20:00.000001");
        send("pg.orders", 0, bytes("{}"), bytes("{\"schema\":" + schema
                + ",\"payload\":{\"op\":\"c\",\"source\":{},\"after\":{\"id\":4,\"email\":\"e\"}}}"));
        await("SELECT new_fields.email FROM $.pg_orders FINAL WHERE id = 4", "e");
        await("SELECT field, example, state, reason LIKE '%MODIFY COLUMN%' FROM system.kafka_new_fields"
                + " WHERE database = '$'", "payload.after.email\t\"e\"\tkept\t1");
    }

    void debeziumsAvroBecomesACopy() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            int key = registry.add("my.users-key", "AVRO", ID_KEY);
            String envelope = """
                    {"type":"record","name":"Envelope","fields":[
                     {"name":"before","type":["null",{"type":"record","name":"Value","fields":[{"name":"id","type":"int"},
                      {"name":"born","type":["null",{"type":"int","connect.name":"io.debezium.time.Date"}]},
                      {"name":"due","type":["null",{"type":"bytes","logicalType":"decimal","precision":9,"scale":%d}]}%s]}]},
                     {"name":"after","type":["null","Value"]},{"name":"op","type":"string"},{"name":"ts_ms","type":["null","long"]},
                     {"name":"source","type":{"type":"record","name":"Source","fields":[{"name":"lsn","type":["null","long"]}]}}]}""";
            int value = registry.add("my.users-value", "AVRO", envelope.formatted(1, ""));
            broker.createTopic("my.users", 2);
            create("'" + broker.bootstrap()
                    + "', 'my.users', format = 'AvroConfluent', format_avro_schema_registry_url = '" + registry.url()
                    + "'");
            create("'" + broker.bootstrap() + "', 'my.users', table = 'mirrored', format_avro_schema_registry_url = '"
                    + registry.url()
                    + "'");
            // Avro writes a small number, a length and the branch of a union as its double.
            send("my.users", 0, avro(key, 2), avro(value, 0, 2, 2, 2, 20, 2, 2, 15, 2, 'r', 2, 2, 0));
            send("my.users", 0, avro(key, 6), avro(value, 0, 2, 6, 0, 0, 2, 'c', 2, 4, 2, 2));
            send("my.users", 0, avro(key, 4), avro(value, 0, 2, 4, 0, 0, 2, 'c', 2, 4, 2, 4));
            // The keys move to another topic partition, and the source gets a column and another scale.
            send("my.users", 1, avro(key, 4), avro(value, 2, 4, 0, 0, 0, 2, 'd', 2, 4, 2, 6));
            send("my.users", 1, avro(key, 4), null);
            int wider = registry.add("my.users-value", "AVRO",
                    envelope.formatted(2, ",{\"name\":\"email\",\"type\":\"string\"}"));
            send("my.users", 1, avro(key, 6), avro(wider, 0, 2, 6, 0, 2, 2, 120, 2, 'e', 2, 'u', 2, 6, 2, 8));
            send("my.users", 1, avro(key, 8), avro(wider, 0, 2, 8, 0, 2, 2, 125, 2, 'f', 2, 'c', 2, 8, 2, 10));
            await("SELECT id, born, due, new_fields FROM $.my_users FINAL ORDER BY id",
                    "1\t1970-01-11\t1.5\t{}\n3\t\\N\t1.2\t{\"email\":\"e\"}");
            await("SELECT answers[2] LIKE '%fill email with NULL%' FROM system.mirrors WHERE database = '$'", "1");
            assertThat(ask("SYSTEM ANSWER MIRROR mirrored 'fill email with NULL'")).isEmpty();
            await("SELECT id, born, due, email FROM $.mirrored ORDER BY id",
                    "1\t1970-01-11\t1.5\t\\N\n3\t\\N\t1.2\te\n4\t\\N\t1.25\tf");
            await("SELECT error LIKE '%due has more than 1 digits%' FROM system.dead_letter_queue WHERE database = '$'",
                    "1");
            await("SELECT field, first_offset, example, inferred_type, state FROM system.kafka_new_fields"
                    + " WHERE database = '$'", "after.email\t2\t\"e\"\tNullable(String)\tkept");
            assertThat(ask("DESCRIBE kafkaSample('" + broker.bootstrap() + "', 'my.users')"))
                    .contains("format_avro_schema_registry_url");
            assertThat(ask("DROP TABLE my_users_mv, mirrored_mv")).isEmpty();
        }
    }

    void aCompactedTopicWithAvroKeysBecomesItsLatestValues() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            int key = registry.add("tariffs-key", "AVRO", ID_KEY);
            int value = registry.add("tariffs-value", "AVRO", ID_KEY.replace("\"id\"", "\"n\""));
            createCompacted("tariffs", 2);
            // These keys differ only in bytes that are no UTF-8.
            send("tariffs", 0, avro(key, 0x80, 1), avro(value, 2));
            send("tariffs", 0, avro(key, 0x82, 1), avro(value, 4));
            send("tariffs", 0, avro(key, 0x84, 1), avro(value, 6));
            send("tariffs", 1, avro(key, 0x82, 1), avro(value, 8));
            send("tariffs", 1, avro(key, 0x84, 1), null);
            create("'" + broker.bootstrap() + "', 'tariffs', format_avro_schema_registry_url = '" + registry.url()
                    + "'");
            await("SELECT n FROM $.tariffs FINAL ORDER BY kafka_key", "1\n4");
            assertThat(ask("DROP TABLE tariffs_mv")).isEmpty();
        }
    }

    void protobufOfARegistryBecomesRows() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            int id = registry.add("taps-value", "PROTOBUF",
                    "syntax = \"proto3\"; message Tap { int32 n = 1; string s = 2; }");
            broker.createTopic("taps", 1);
            String topic = "'" + broker.bootstrap() + "', 'taps', format_avro_schema_registry_url = '" + registry.url()
                    + "'";
            String columns = "SELECT name, value FROM proposePipeline(" + topic
                    + ") WHERE kind IN ('format', 'column')";
            String ofEmptyTopic = ask(columns);
            // The index of the message in its file, and then each field behind its tag.
            send("taps", 0, bytes("k"), avro(id, 0, 8, 7, 18, 1, 'x'));
            assertThat(ofEmptyTopic).isEqualTo(ask(columns));
            create(topic);
            await("SELECT n, s FROM $.taps", "7\tx");
            assertThat(ask("DROP TABLE taps_mv")).isEmpty();
            assertThat(ask("INSERT INTO taps VALUES (1, '', '1970-01-01'), (2, '', '2200-01-01')")).isEmpty();
            assertThat(ask("SELECT n FROM taps WHERE kafka_time > '2100-01-01' SETTINGS max_rows_to_read = 1"))
                    .as("the other partitions are not read")
                    .isEqualTo("2");
        }
    }

    private static byte[] avro(int schemaId, int... body) {
        ByteBuffer message = ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(schemaId);
        IntStream.of(body).forEach(each -> message.put((byte) each));
        return message.array();
    }

    /** Runs the statements of a proposal, and its first query. */
    private void create(String arguments) throws Exception {
        String rows = ask("SELECT hex(value) FROM proposePipeline(" + arguments + ", kafka_flush_interval_ms = 50)"
                + " WHERE kind = 'statement' OR name = 'query'");
        assertThat(rows).doesNotContain("Code:");
        for (String row : rows.lines().toList()) {
            String statement = new String(HexFormat.of().parseHex(row), StandardCharsets.UTF_8);
            assertThat(ask(statement)).as(statement).doesNotContain("Code:");
        }
    }

    private String pipe(String... arguments) {
        return pipe(0, arguments);
    }

    private String pipe(int expectedStatus, String... arguments) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(text, true, StandardCharsets.UTF_8);
        int status = PipeCommand.run(Stream.concat(Stream.of("--port", String.valueOf(node.httpPort()), "-d", database),
                Stream.of(arguments)).toArray(String[]::new), both, both);
        assertThat(status).as(text.toString(StandardCharsets.UTF_8)).isEqualTo(expectedStatus);
        return text.toString(StandardCharsets.UTF_8);
    }

    private void send(String topic, List<Map.Entry<byte[], byte[]>> messages) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (Map.Entry<byte[], byte[]> message : messages) {
                // All keys here are ASCII.
                var _ = producer.send(new ProducerRecord<>(topic, new String(message.getKey(), StandardCharsets.UTF_8),
                        message.getValue()));
            }
        }
    }

    /** Each has a later timestamp than the one before. */
    private void send(String topic, int partition, byte[] key, byte @Nullable [] value) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap(), "enable.idempotence", false), new ByteArraySerializer(),
                new ByteArraySerializer())) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, key, value));
        }
    }

    private void createCompacted(String topic, int partitions) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(
                    List.of(new NewTopic(topic, partitions, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
        }
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
    }

    private String ask(String statement) throws IOException, InterruptedException {
        return node.ask("database=" + database, statement);
    }

    /** @param query with {@code $} for the database */
    private void await(String query, String answer) throws IOException, InterruptedException {
        node.await(query.replace("$", database), answer);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
