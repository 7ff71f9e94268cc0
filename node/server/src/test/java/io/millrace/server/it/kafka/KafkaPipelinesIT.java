package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.mock.MockRegistry;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.RedisProcess;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node and a broker: the recipes of docs/kafka/change-data-capture.md, named collections, and settings that need a topic to show their effect. */
final class KafkaPipelinesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final String DIRECT = " SETTINGS stream_like_engine_allow_direct_select = 1";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static TestNode node;
    private final String database = "db" + UUID.randomUUID().toString().replace("-", "");

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        node = TestNode.alone(dir.resolve("data"), keys("CSV"));
    }

    private static String keys(String format) throws IOException {
        return """
                format_schema_path: %s
                test: {failpoints: true}
                profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
                named_collections:
                  local:
                    kafka_broker_list: {"#text": "%s", "@overridable": false}
                    kafka_format: %s
                    kafka_group_name: "{database}"
                """.formatted(Files.createDirectories(dir.resolve("schemas")), broker.bootstrap(), format);
    }

    @AfterAll
    static void stop() {
        node.close();
        broker.close();
    }

    @BeforeEach
    void createDatabase() throws Exception {
        assertThat(answer("default", "CREATE DATABASE " + database)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Debezium,db.shop.orders", "Maxwell,maxwell", "canal,canal", "Tombstones,orders"})
    void theRecipeCopiesTheTable(String section, String topic) throws Exception {
        broker.createTopic(topic, 1);
        send(topic, Files.readAllLines(Path.of(getClass().getResource("cdc/" + topic + ".txt").toURI()))
                .toArray(String[]::new));
        run(statements("Target tables"));
        run(statements(section));
        String[] queries = statements("Queries");
        String rows = "1\t24.5\tZoë\n4\t7.25\t\\N";
        await(queries[0], rows);
        if (!section.equals("Tombstones")) {
            await(queries[1], rows);
            await(queries[2], "2\t31.75");
        }
    }

    @Test
    void aSampleHasTheNewestCommittedMessagesAndLeavesNoTrace() throws Exception {
        new TopicCases(node, broker, database).aSampleHasTheNewestCommittedMessagesAndLeavesNoTrace();
    }

    @Test
    void whatCannotBeLookedIntoFailsWithItsCause() throws Exception {
        new TopicCases(node, broker, database).whatCannotBeLookedIntoFailsWithItsCause();
    }

    @Test
    void theCommandGoesFromATopicToRows() throws Exception {
        new TopicCases(node, broker, database).theCommandGoesFromATopicToRows();
    }

    @Test
    void theCommandFillsALakeBesideATableAndNewFieldsFollow() throws Exception {
        new TopicCases(node, broker, database).theCommandFillsALakeBesideATableAndNewFieldsFollow();
    }

    @Test
    void aCompactedTopicBecomesItsLatestValues() throws Exception {
        new TopicCases(node, broker, database).aCompactedTopicBecomesItsLatestValues();
    }

    @Test
    void aCompactedTopicWithAvroKeysBecomesItsLatestValues() throws Exception {
        new TopicCases(node, broker, database).aCompactedTopicWithAvroKeysBecomesItsLatestValues();
    }

    @Test
    void debeziumsJsonWithItsSchemaBecomesACopy() throws Exception {
        new TopicCases(node, broker, database).debeziumsJsonWithItsSchemaBecomesACopy();
    }

    @Test
    void protobufOfARegistryBecomesRows() throws Exception {
        new TopicCases(node, broker, database).protobufOfARegistryBecomesRows();
    }

    @Test
    void debeziumsAvroBecomesACopy() throws Exception {
        new TopicCases(node, broker, database).debeziumsAvroBecomesACopy();
    }

    @Test
    void aTableWithoutTheSettingCountsBadDatesUntilItIsMadeStrict() throws Exception {
        broker.createTopic("births", 1);
        String consumer = " FROM system.kafka_consumers WHERE database = currentDatabase()";
        run("CREATE TABLE q (d Date) ENGINE = Kafka(local, kafka_topic_list = 'births')"
                + " SETTINGS kafka_handle_error_mode = 'stream'",
                "ALTER TABLE q RESET SETTING date_time_overflow_behavior", // as an earlier release stored it
                "CREATE TABLE t (d Date, error String) ORDER BY tuple()",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT d, _error AS error FROM q");
        String metric = "SELECT sum(value) FROM system.events WHERE event = 'millrace_kafka_dates_changed_total'";
        long before = Long.parseLong(answer(metric));
        send("births", "\t1931-07-02", "\t2023-02-29", "\t9999-12-31", "\t2001-02-03");
        await("SELECT d FROM t WHERE error = '' ORDER BY d", "1970-01-01\n2001-02-03\n2023-03-01\n2149-06-06");
        assertThat(answer("SELECT num_dates_changed" + consumer)).isEqualTo("2");
        assertThat(Long.parseLong(answer(metric))).isEqualTo(before + 2);

        run("ALTER TABLE q MODIFY SETTING date_time_overflow_behavior = 'throw'");
        send("births", "\t1931-07-03");
        await("SELECT count() FROM t WHERE error LIKE '%1931-07-03%Date32%date_time_overflow_behavior%'", "1");
    }

    @Test
    void eachMessageGoesThroughOneViewWhileThatIsReplaced() throws Exception {
        broker.createTopic("replaced", 1);
        run("CREATE TABLE q (a UInt32, b UInt32) ENGINE = Kafka(local, kafka_topic_list = 'replaced', kafka_format = 'CSV')",
                "CREATE TABLE t (n UInt32, version UInt8, PROJECTION p (SELECT sum(n) GROUP BY version)) ORDER BY n");
        for (int round = 0; round < 4; round++) {
            // Each view needs a column that the one before it did not read.
            run("CREATE OR REPLACE MATERIALIZED VIEW v TO t AS SELECT " + (round % 2 == 0 ? "a" : "b") + " AS n, "
                    + round
                    + " AS version FROM q");
            send("replaced",
                    IntStream.range(round * 50, round * 50 + 50)
                            .mapToObj(n -> "\t" + n + "," + n)
                            .toArray(String[]::new));
            if (round == 0) {
                await("SELECT count() > 0 FROM t", "1");
            }
        }
        await("SELECT count(), uniqExact(n), min(version), max(version) FROM t", "200\t200\t0\t3");
        assertThat(answer(database, "SELECT sum(n) FROM t SETTINGS force_optimize_projection = 1")).isEqualTo("19900");
    }

    @Test
    void aFullDiskIsAProblemBeforeItIsAStall() throws Exception {
        broker.createTopic("no-room", 1);
        send("no-room", "\t1");
        run("CREATE TABLE t (n UInt8) ORDER BY n SETTINGS min_free_disk_bytes_to_perform_insert = 1000000000000000000",
                "CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'no-room')",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT n FROM q");
        String pipeline = " FROM system.kafka_pipelines WHERE database = currentDatabase()";
        await("SELECT state, severity, error LIKE '%Free some space%'" + pipeline, "failing\terror\t1");
        run("ALTER TABLE t RESET SETTING min_free_disk_bytes_to_perform_insert");
        await("SELECT state, inserted" + pipeline, "running\t1");
    }

    @Test
    void aViewWritesEachRowOfItsSourceToKafkaOnce() throws Exception {
        broker.createTopic("outbound", 2);
        String engine = " ENGINE = Kafka('" + broker.bootstrap() + "', 'outbound', 'outbound', 'TSV')";
        String insert = "INSERT INTO t VALUES ('a'), ('b')";
        run("CREATE TABLE t (s String) ENGINE = ReplicatedMergeTree ORDER BY tuple()",
                "CREATE TABLE q (s String, _key String, `_headers.name` Array(String), `_headers.value` Array(String))"
                        + engine + " SETTINGS kafka_map_virtual_columns_on_write = 1",
                "CREATE MATERIALIZED VIEW v TO q AS SELECT s, 'k' AS _key, ['h'] AS `_headers.name`, ['x'] AS `_headers.value` FROM t",
                insert, insert, "TRUNCATE TABLE t", "DETACH TABLE q", "ATTACH TABLE q", insert,
                "ALTER TABLE q MODIFY SETTING kafka_view_delivery = 'exactly_once'",
                "INSERT INTO t SELECT toString(number) FROM numbers(20000)");
        assertThat(answer(database,
                "SELECT delivery, unsent_messages FROM system.kafka_outboxes WHERE database = currentDatabase()"))
                .startsWith("exactly_once\t0");
        assertThat(answer(database, "INSERT INTO t SELECT repeat('xy', 1000000)")).contains("max.message.bytes");
        run("ALTER TABLE q MODIFY SETTING kafka_view_delivery = 'at_least_once'", "INSERT INTO t VALUES ('c')",
                "DROP TABLE v, q SYNC", "CREATE TABLE back (s String)" + engine);
        await("SELECT count(), countIf(s = 'a'), any(_key), any(_headers.value) FROM back" + DIRECT,
                "20005\t2\tk\t['x']");
    }

    @ParameterizedTest
    @CsvSource({"RawBLOB", "LineAsString"})
    void aFormatOfOneColumnIsSentWithAKey(String format) throws Exception {
        broker.createTopic(format, 1);
        String engine = " ENGINE = Kafka('" + broker.bootstrap() + "', '" + format + "', 'keyed', '" + format + "')";
        run("CREATE TABLE q (_key String, s String, _timestamp DateTime)" + engine
                + " SETTINGS kafka_map_virtual_columns_on_write = 1", "INSERT INTO q VALUES ('k', 'text', 0)",
                "CREATE TABLE back (s String)" + engine);
        await("SELECT _key, s FROM back" + DIRECT, "k\ttext");
        await("SELECT s FROM q" + DIRECT, "text");
        assertThat(answer("CREATE TABLE two (_key String, s String)" + engine)).contains("single column");
    }

    @ParameterizedTest
    @CsvSource({"exactly_once", "at_least_once"})
    void aTimestampThatTheTopicRefusesHoldsNothingUp(String delivery) throws Exception {
        String topic = "stamps-" + delivery;
        broker.createTopic(topic, 1);
        String engine = " ENGINE = Kafka(local, kafka_topic_list = '" + topic + "')";
        run("CREATE TABLE t (s String, at DateTime) ORDER BY tuple()",
                "CREATE TABLE q (s String, _timestamp DateTime)" + engine
                        + " SETTINGS kafka_map_virtual_columns_on_write = 1, kafka_view_delivery = '" + delivery + "'",
                "CREATE MATERIALIZED VIEW v TO q AS SELECT s, at AS _timestamp FROM t",
                "INSERT INTO t VALUES ('old', 1000000000), ('ahead', 4000000000)");
        assertThat(answer("INSERT INTO q VALUES ('fine', 0), ('direct', 4000000000)"))
                .contains("Code: 36", "Row 2", "2096-10-02T07:06:40Z", "message.timestamp.after.max.ms = 3600000");

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) { // the node still has the old rules
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            ConfigEntry rule = new ConfigEntry("message.timestamp.before.max.ms", "86400000");
            admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(rule, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            long endNs = System.nanoTime() + TIMEOUT.toNanos();
            while (!admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .get(rule.name())
                    .value()
                    .equals(rule.value())) {
                assertThat(System.nanoTime()).isLessThan(endNs);
            }
        }
        run("INSERT INTO t VALUES ('older', 900000000), ('oldest', 800000000)",
                "CREATE TABLE back (s String)" + engine);
        await("SELECT s, _timestamp BETWEEN now() - 600 AND now(), _headers.name, _headers.value FROM back ORDER BY _offset"
                + DIRECT, """
                old\t0\t[]\t[]
                ahead\t1\t['_timestamp_ms']\t['4000000000000']
                older\t1\t['_timestamp_ms']\t['900000000000']
                oldest\t1\t['_timestamp_ms']\t['800000000000']""");
        assertThat(answer(
                "SELECT restamped_messages, last_restamped FROM system.kafka_outboxes WHERE database = currentDatabase()"))
                .startsWith("3\t")
                .contains("message.timestamp.before.max.ms");
    }

    @Test
    void aRegistryThatLagsBreaksNoMessageWhereverItsIdIs() throws Exception {
        broker.createTopic("lagging", 1);
        try (MockRegistry registry = new MockRegistry(); var producer = broker.producer(Map.of())) {
            String schema = "{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"s\",\"type\":\"%s\"}]}";
            registry.put("/schemas/ids/1?subject=lagging-value", Map.of("schema", schema.formatted("string")));
            registry.put("/schemas/guids/" + new UUID(0, 7), Map.of("schema", schema.formatted("int")));
            producer.send(new ProducerRecord<>("lagging", new byte[] {0, 0, 0, 0, 1, 2, 'a'})).get();
            ProducerRecord<String, byte[]> named = new ProducerRecord<>("lagging", new byte[] {10});
            named.headers().add("__value_schema_id", HexFormat.of().parseHex("01" + "00".repeat(15) + "07"));
            producer.send(named).get();
            producer.send(new ProducerRecord<>("lagging", null, (String) null, new byte[] {0, 0, 0, 0, 1, 2, 'b'},
                    named.headers())).get(); // a relay has passed the header on
            run("CREATE TABLE q (s String) ENGINE = Kafka(local, kafka_topic_list = 'lagging', kafka_format = 'AvroConfluent')"
                    + " SETTINGS kafka_skip_broken_messages = 100, format_avro_schema_registry_url = '" + registry.url()
                    + "'");
            registry.deny(3);
            assertThat(answer("SELECT s FROM q LIMIT 1" + DIRECT)).isEqualTo("a");
            run("ALTER TABLE q MODIFY SETTING format_avro_schema_registry_url = '"
                    + registry.url().replace("localhost", "127.0.0.1") + "'");
            registry.deny(6); // under its other name, nothing is cached
            run("CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY s AS SELECT s FROM q");
            await("SELECT s FROM v ORDER BY s", "5\na\nb");
        }
    }

    @Test
    void aViewWritesToAFileTable() throws Exception {
        broker.createTopic("filed", 1);
        send("filed", "k\t1", "k\t2");
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka('" + broker.bootstrap() + "', 'filed', 'filed', 'TSV')",
                "CREATE TABLE f (n UInt8) ENGINE = File(Parquet) SETTINGS engine_file_allow_create_multiple_files = 1",
                "CREATE MATERIALIZED VIEW v TO f AS SELECT n FROM q");
        await("SELECT groupArray(n) FROM f", "[1,2]");
        send("filed", "k\t3");
        await("SELECT arraySort(groupArray(n)) FROM f", "[1,2,3]");
    }

    @Test
    void aRefreshAppendsToKafkaAndStartsNoConsumer() throws Exception {
        broker.createTopic("refreshed", 1);
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka('" + broker.bootstrap() + "', 'refreshed', 'refreshed', 'TSV')",
                "CREATE MATERIALIZED VIEW v REFRESH AFTER 1 YEAR APPEND TO q AS SELECT number AS n FROM numbers(4) SETTINGS max_block_size = 2, min_insert_block_size_rows = 2",
                "CREATE MATERIALIZED VIEW reader REFRESH AFTER 1 YEAR ENGINE = Memory EMPTY AS SELECT n FROM q",
                "SYSTEM WAIT VIEW v", "SYSTEM REFRESH VIEW v", "SYSTEM WAIT VIEW v");
        await("SELECT groupArray(n) FROM q" + DIRECT, "[0,1,2,3,0,1,2,3]"); // refused while a view consumes the table
    }

    @Test
    void aPermanentPauseOutlastsARestart() throws Exception {
        broker.createTopic("paused", 1);
        send("paused", "\t1");
        String state = "SELECT state FROM system.kafka_consumers";
        try (TestNode first = TestNode.alone(dir.resolve("paused"), keys("CSV"))) {
            first.run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'paused')",
                    "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n AS SELECT n FROM q");
            first.await("SELECT count() FROM v", "1");
            first.run("SYSTEM PAUSE q PERMANENTLY");
            send("paused", "\t2");
            first.await(state, "PAUSED");
        }
        try (TestNode again = TestNode.alone(dir.resolve("paused"), keys("CSV"))) {
            again.run("SYSTEM START ALL BACKGROUND");
            again.await(state, "PAUSED");
            assertThat(again.ask("SYSTEM REFRESH q")).contains("Code: 36", "paused permanently");
            assertThat(again.ask("SYSTEM PAUSE v PERMANENTLY")).contains("Code: 36", "not a Kafka table");
            assertThat(again.ask("SELECT count() FROM v")).isEqualTo("1");

            again.run("SYSTEM START q");
            again.await("SELECT groupArraySorted(9)(n) FROM v", "[1,2]");
            again.run("SYSTEM PAUSE q PERMANENTLY", "DROP VIEW v", "SYSTEM START q");
            assertThat(again.ask("SHOW CREATE q")).doesNotContain("kafka_paused");
        }
    }

    @Test
    void aTopicGetsTheHistoryBeforeTheLiveRows() throws Exception {
        broker.createTopic("history", 1);
        run("CREATE TABLE t (n UInt8) ENGINE = MergeTree ORDER BY n", "INSERT INTO t VALUES (2), (3)",
                "CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'history')",
                "CREATE MATERIALIZED VIEW back ENGINE = MergeTree ORDER BY at AS SELECT n, _offset AS at FROM q",
                "CREATE MATERIALIZED VIEW out TO q POPULATE AS SELECT n FROM t", "INSERT INTO t VALUES (1)");

        await("SELECT n FROM back ORDER BY at", "2\n3\n1");
        run("DROP VIEW back");
        assertThat(answer("CREATE MATERIALIZED VIEW again TO q POPULATE AS SELECT n FROM t")).contains("Code: 36",
                ".q has rows");
    }

    private static String[] statements(String section) throws IOException {
        String page = Files.readString(Path.of("../../docs/kafka/change-data-capture.md"));
        int from = page.indexOf("```sql", page.indexOf("## " + section)) + "```sql".length();
        return page.substring(from, page.indexOf(";\n```", from))
                .replace("localhost:9092", broker.bootstrap())
                .split(";", -1);
    }

    @ParameterizedTest
    @CsvSource({"Parquet", "ArrowStream", "ORC"})
    void aBlockTravelsAsOneColumnarMessage(String format) throws Exception {
        broker.createTopic(format, 1);
        send(format, "\tnot a file");
        run("CREATE TABLE q (a Array(UInt8)) ENGINE = Kafka('%s', '%s', '%s', '%s') SETTINGS kafka_handle_error_mode = 'stream'"
                .formatted(broker.bootstrap(), format, format, format),
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY o AS SELECT _offset AS o, a, _error != '' AS bad FROM q",
                "INSERT INTO q VALUES ([1]), ([2, 3])");
        await("SELECT * FROM v ORDER BY o, a", "0\t[]\t1\n1\t[1]\t0\n1\t[2,3]\t0");
    }

    @Test
    void payloadsWithoutASchemaBecomeJsonColumns() throws Exception {
        broker.createTopic("payloads", 1);
        send("payloads", "\t{\"id\":1,\"body\":{\"a\":[{\"b\":2}]}}", "\t{\"id\":2,\"body\":{\"a\":",
                "\t{\"id\":3,\"body\":{\"a\":\"x\",\"a\":1}}");
        String engine = " ENGINE = Kafka('" + broker.bootstrap() + "', 'payloads', '%1$s', '%1$s') SETTINGS ";
        run("CREATE TABLE whole (j JSON(id UInt8))" + engine.formatted("JSONAsObject")
                + "kafka_skip_broken_messages = 1, type_json_skip_duplicated_paths = 1",
                "CREATE TABLE field (body JSON)" + engine.formatted("JSONEachRow")
                        + "kafka_handle_error_mode = 'stream'",
                "CREATE MATERIALIZED VIEW w ENGINE = ReplicatedMergeTree ORDER BY j.id AS SELECT j FROM whole",
                "CREATE MATERIALIZED VIEW f ENGINE = MergeTree ORDER BY o AS SELECT _offset AS o, body, _error != '' AS bad FROM field");
        await("SELECT j.id, j.body.a[].b, j.body.a.:String FROM w ORDER BY j.id", "1\t[2]\t\\N\n3\t[]\tx");
        await("SELECT body, bad FROM f ORDER BY o", "{\"a\":[{\"b\":2}]}\t0\n{}\t1\n{}\t1");
    }

    @Test
    void aMissingProtoFileDelaysMessagesAndBreaksNone() throws Exception {
        broker.createTopic("proto", 1);
        // In this mode, a message that was taken for broken would become a row.
        run("CREATE TABLE q (id UInt64, name String) ENGINE = Kafka('" + broker.bootstrap()
                + "', 'proto', 'proto', 'ProtobufSingle')"
                + " SETTINGS kafka_handle_error_mode = 'stream', kafka_schema = 'row:Row'",
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY id AS SELECT id, name FROM q");
        send("proto", "\t\10\1\22\1a");
        await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%row.proto does not exist%'",
                "1");
        Path file = Files.writeString(dir.resolve("schemas/row.proto"),
                "syntax = 'proto3'; message Row { uint64 id = 1; }");
        await("SELECT id FROM v", "1");

        Files.writeString(file, "syntax = 'proto3'; message Row { uint64 id = 1; string name = 2; }");
        run("SYSTEM DROP FORMAT SCHEMA CACHE", "INSERT INTO q VALUES (2, 'b')");
        await("SELECT id, name FROM v ORDER BY id", "1\t\n2\tb");
    }

    @Test
    void capnProtoWaitsForItsFileAndFollowsItsChanges() throws Exception {
        broker.createTopic("capn", 1);
        run("CREATE TABLE q (id UInt8) ENGINE = Kafka('" + broker.bootstrap() + "', 'capn', 'capn', 'CapnProto')"
                + " SETTINGS kafka_handle_error_mode = 'stream', kafka_schema = 'row:Row'",
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY id AS SELECT id FROM q");
        send("capn", "\t\0\0\0\0\1" + "\0".repeat(11)); // all fields have their defaults
        await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%row.capnp does not exist%'",
                "1");
        Path file = Files.writeString(dir.resolve("schemas/row.capnp"), "struct Row { id @0 :UInt8 = 1; }");
        await("SELECT id FROM v", "1");

        Files.writeString(file, "struct Row { id @0 :UInt8; }");
        run("SYSTEM DROP FORMAT SCHEMA CACHE", "INSERT INTO q VALUES (2)");
        await("SELECT id FROM v ORDER BY id", "1\n2");
    }

    @Test
    void aRunningTableFollowsItsCollection() throws Exception {
        broker.createTopic("follow", 1);
        Files.writeString(dir.resolve("schemas/row"), "<${n:CSV}>");
        run("CREATE NAMED COLLECTION c AS kafka_broker_list = '" + broker.bootstrap()
                + "', kafka_format = 'Regexp', format_regexp = 'n=([0-9]{1})'",
                "CREATE TABLE q (n UInt8) ENGINE = Kafka(c, kafka_topic_list = 'follow', kafka_group_name = 'follow') SETTINGS kafka_commit_every_batch = 1",
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n AS SELECT n FROM q");
        send("follow", "\tn=1");
        await("SELECT n FROM v", "1");
        run("ALTER NAMED COLLECTION c SET kafka_format = 'Template', format_template_row = 'row', format_template_resultset_format = '${data}.'");
        send("follow", "\t<2>.");
        run("INSERT INTO q VALUES (3)");
        await("SELECT n FROM v ORDER BY n", "1\n2\n3");
    }

    @Test
    void aTableFollowsACollectionOfTheConfiguration() throws Exception {
        broker.createTopic("reload", 1);
        send("reload", "\t\"x\"");
        run("CREATE NAMED COLLECTION IF NOT EXISTS local AS a = 1",
                "CREATE TABLE q (s String) ENGINE = Kafka(local, kafka_topic_list = 'reload')");
        assertThat(answer("SELECT source FROM system.named_collections WHERE name = 'local'")).isEqualTo("CONFIG");
        assertThat(answer("CREATE NAMED COLLECTION local AS a = 1")).contains("Code: 670");
        assertThat(answer("DROP NAMED COLLECTION local")).contains("Code: 671");
        assertThat(answer("ALTER TABLE q MODIFY SETTING kafka_broker_list = 'localhost:1'"))
                .contains("NOT OVERRIDABLE");
        assertThat(answer("SELECT s FROM q" + DIRECT)).isEqualTo("x");
        node.configure(keys("TSV"));
        try {
            assertThat(answer("SYSTEM RELOAD CONFIG")).isEqualTo("named_collections.local.kafka_format\tnow");
            await("SELECT s FROM q" + DIRECT, "\"x\"");
        } finally {
            node.configure(keys("CSV")); // the other tests share this node
            assertThat(answer("SYSTEM RELOAD CONFIG")).contains("kafka_format");
        }
    }

    @Test
    void eachTroubleOfAPipelineIsMendedByTheStatementThatIsOffered() throws Exception {
        broker.createTopic("troubled", 1);
        String row = " FROM system.kafka_pipelines WHERE database = currentDatabase()";
        String owner = "owner_" + database;
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'troubled', kafka_format = 'CSV')");
        mend("no_view", "create_view");
        send("troubled", "\t1", "\tbroken", "\t2");
        mend("blocked", "seek");
        await("SELECT state, consumed, inserted, gaps, lag_messages" + row, "running\t3\t2\t1\t0");
        run("SYSTEM PAUSE q");
        mend("paused", "resume");
        run("DETACH VIEW q_rows");
        mend("no_view", "attach");

        run("DROP VIEW q_rows", "CREATE TABLE t (n UInt16) ORDER BY n", "CREATE TABLE u AS t", "CREATE USER " + owner,
                "GRANT ALL ON " + database + ".* TO " + owner, "CREATE MATERIALIZED VIEW w TO u AS SELECT n FROM t",
                "CREATE MATERIALIZED VIEW v TO t DEFINER = " + owner + " SQL SECURITY DEFINER AS SELECT n FROM q",
                "REVOKE INSERT ON t FROM " + owner);
        mend("unusable", "grant");
        assertThat(answer("SELECT topics, views.name, views.source, views.target" + row).replace(database + ".", ""))
                .isEqualTo("['troubled']\t['v','w']\t['q','t']\t['t','u']");

        run("ALTER TABLE q MODIFY SETTING kafka_handle_error_mode = 'dead_letter_queue'");
        send("troubled", "\t-3");
        await("SELECT dead_lettered, dead_letters_waiting" + row, "1\t1");
        run("ALTER TABLE q MODIFY COLUMN n Int16");
        mend("running", "replay");
        await("SELECT severity, dead_lettered, dead_letters_waiting" + row, "ok\t1\t0");
    }

    private void mend(String state, String action) throws Exception {
        String row = " FROM system.kafka_pipelines WHERE database = currentDatabase()";
        await("SELECT state, action" + row, state + "\t" + action);
        assertThat(answer(answer("SELECT action_statement" + row + " FORMAT TSVRaw"))).doesNotContain("Exception");
        await("SELECT action = '" + action + "'" + row, "0");
    }

    @Test
    void aPipelineShowsItsErrorsViewsAndCountsOnlyToThoseWhoMaySeeThem() throws Exception {
        broker.createTopic("discreet", 1);
        send("discreet", "\t1", "\tbroken");
        String user = "viewer_" + database;
        String query = "SELECT state, error LIKE '%INCORRECT_DATA%', length(views.name), consumed FROM system.kafka_pipelines";
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'discreet', kafka_format = 'CSV')",
                "CREATE TABLE t (n UInt8) ORDER BY n", "CREATE MATERIALIZED VIEW v TO t AS SELECT n FROM q",
                "CREATE USER " + user);
        await(query + " WHERE database = currentDatabase()", "blocked\t1\t1\t1");
        assertThat(node.ask("user=" + user, query)).contains("ACCESS_DENIED");
        run("GRANT SELECT ON system.kafka_pipelines TO " + user);
        assertThat(node.ask("user=" + user, query)).isEmpty();
        run("GRANT SHOW ON q TO " + user);
        assertThat(node.ask("user=" + user, query)).isEqualTo("blocked\t0\t0\t1");
        run("GRANT SELECT ON " + database + ".* TO " + user);
        assertThat(node.ask("user=" + user, query)).isEqualTo("blocked\t1\t1\t1");
        run("CREATE ROW POLICY few ON q USING n = 7 TO " + user);
        assertThat(node.ask("user=" + user, query)).isEqualTo("blocked\t0\t1\t\\N");
        run("DROP VIEW v");
    }

    @Test
    void aSelectCommitsOnlyWhatNoViewWaitsFor() throws Exception {
        broker.createTopic("select", 1);
        String select = "SELECT n FROM q" + DIRECT;
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'select', kafka_commit_on_select = 1)",
                "CREATE TABLE twin AS q", "INSERT INTO q VALUES (1)");
        assertThat(answer(database + "&readonly=2", select)).contains("Code: 164");
        HttpRequest.Builder get = node.request("database=" + database + "&query="
                + URLEncoder.encode(select, StandardCharsets.UTF_8));
        assertThat(node.client().send(get.build(), HttpResponse.BodyHandlers.ofString()).body())
                .contains("Code: 164");
        assertThat(answer(database + "&readonly=2", select + ", readonly = 0")).contains("Code: 164");
        assertThat(answer("SELECT DISTINCT n FROM q LIMIT 1" + DIRECT)).isEqualTo("1");
        assertThat(answer("SELECT n FROM q JOIN numbers(3) AS t ON n = number LIMIT 1" + DIRECT)).isEqualTo("1");
        assertThat(answer(select)).isEqualTo("1");
        assertThat(answer(select)).isEmpty();
        run("CREATE TABLE t (n UInt8) ORDER BY n", "CREATE MATERIALIZED VIEW v TO t AS SELECT n FROM q",
                "INSERT INTO q VALUES (2)");
        await("SELECT n FROM t", "2");
        assertThat(answer(select)).contains("Code: 620");
        assertThat(answer("SELECT n FROM twin" + DIRECT)).contains("Code: 518");
        run("DETACH TABLE v", "INSERT INTO q VALUES (3)");
        await(select, "3");
        run("ATTACH TABLE v", "INSERT INTO q VALUES (4)");
        await("SELECT n FROM t ORDER BY n", "2\n4");
    }

    @Test
    void aTableIsStoppedAndMovedBeforeItHasAView() throws Exception {
        broker.createTopic("seek", 1);
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'seek')",
                "INSERT INTO q VALUES (1), (2), (3)", "SYSTEM STOP q");
        assertThat(answer("SYSTEM SEEK q TO TIMESTAMP '2000-01-01'")).isEqualTo("seek\t0\t\t0");
        assertThat(answer("SYSTEM SEEK q TO OFFSET 1")).isEqualTo("seek\t0\t0\t1");
        run("CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n AS SELECT n FROM q");
        await("SELECT state, assignments.committed_offset FROM system.kafka_consumers WHERE database = currentDatabase()",
                "PAUSED\t[1]");
        run("SYSTEM START q");
        await("SELECT n FROM v ORDER BY n", "2\n3");
        assertThat(answer("SYSTEM SEEK q TO EARLIEST")).isEqualTo("seek\t0\t3\t0");
        await("SELECT next_offset, consumed, inserted, gap, gaps.next_offset FROM system.kafka_ledger WHERE database = currentDatabase()",
                "3\t6\t5\t1\t[0,1,0]");
        await("SELECT a.lag_messages, a.lag_seconds = 0 FROM system.kafka_consumers ARRAY JOIN assignments AS a WHERE database = currentDatabase()",
                "0\t1");
        run("SYSTEM PAUSE q");
    }

    @Test
    void aSeekPassesAMessageThatTheTargetTopicRefuses() throws Exception {
        broker.createTopic("sizes", 1);
        broker.createTopic("texts", 1);
        run("CREATE TABLE q (n UInt32) ENGINE = Kafka(local, kafka_topic_list = 'sizes')",
                "CREATE TABLE texts (s String) ENGINE = Kafka(local, kafka_topic_list = 'texts')",
                "CREATE MATERIALIZED VIEW v TO texts AS SELECT repeat('xy', n) AS s FROM q",
                "INSERT INTO q VALUES (1000000), (1)");
        await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%max.message.bytes%'",
                "1");
        assertThat(answer("SYSTEM SEEK q TO OFFSET 1")).isEqualTo("sizes\t0\t0\t1");
        await("SELECT s FROM texts" + DIRECT, "xy");
    }

    @Test
    void deadLettersReachATopicThroughTheRegistryWhileItsTableChanges() throws Exception {
        broker.createTopic("prices", 1);
        broker.createTopic("letters", 1);
        try (MockRegistry registry = new MockRegistry()) {
            String letters = " (raw_message String) ENGINE = Kafka(local, kafka_topic_list = 'letters', kafka_format = 'ProtobufConfluent', format_avro_schema_registry_url = '"
                    + registry.url() + "')";
            run("CREATE TABLE q (price String) ENGINE = Kafka(local, kafka_topic_list = 'prices')",
                    "CREATE TABLE t (n UInt8) ORDER BY n",
                    "CREATE MATERIALIZED VIEW v TO t AS SELECT toUInt8(price) AS n FROM q SETTINGS materialized_view_error_mode = 'dead_letter_queue'",
                    "CREATE TABLE letters" + letters
                            + " SETTINGS output_format_avro_confluent_subject = 'letters-value'",
                    "CREATE MATERIALIZED VIEW letters_mv TO letters AS SELECT raw_message FROM system.dead_letter_queue",
                    "CREATE TABLE back" + letters + " SETTINGS kafka_group_name = 'back'",
                    "CREATE MATERIALIZED VIEW seen ENGINE = MergeTree ORDER BY tuple() AS SELECT raw_message FROM back");
            send("prices", "\t1", "\ta", "\t2");
            await("SELECT * FROM seen", "a");
            run("RENAME TABLE letters TO away", "RENAME TABLE away TO letters", "DROP TABLE letters");
            send("prices", "\tbb");
            run("UNDROP TABLE letters", "ALTER TABLE letters ADD COLUMN error String");
            send("prices", "\tccc");
            await("SELECT * FROM seen ORDER BY 1", "a\nbb\nccc");
            assertThat(answer("SHOW CREATE TABLE letters")).contains("[HIDDEN]").doesNotContain(MockRegistry.PASSWORD);
            run("ALTER TABLE v MODIFY QUERY SELECT 10 * length(price) AS n FROM q");
            assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).isEqualTo("3\t0");
            await("SELECT n FROM t ORDER BY n", "1\n2\n10\n20\n30");
            run("DROP TABLE letters_mv");
        }
    }

    /** Leaves the rows 1 and 3 in {@code t}, and a letter of the message between them. */
    private void startWithOneLetter(String topic) throws Exception {
        broker.createTopic(topic, 1);
        run(queueOf(topic, "first"), "CREATE TABLE t (n UInt8) ORDER BY n", viewOf("toUInt8"));
        send(topic, "\t1", "\ta", "\t3");
        await("SELECT groupArray(n) FROM (SELECT n FROM t ORDER BY n)", "[1,3]");
    }

    private static String queueOf(String topic, String group) {
        return "CREATE TABLE q (s String) ENGINE = Kafka(local, kafka_topic_list = '" + topic
                + "', kafka_group_name = '" + group + "')";
    }

    private static String viewOf(String conversion) {
        return "CREATE MATERIALIZED VIEW v TO t AS SELECT " + conversion
                + "(s) AS n FROM q SETTINGS materialized_view_error_mode = 'dead_letter_queue'";
    }

    @ParameterizedTest
    @CsvSource({"first,1", "second,0"})
    void aLetterIsReplayedIntoANewPipelineOnlyIfThatHasNotReadItsMessage(String group, int replayed) throws Exception {
        String topic = "anew." + group;
        startWithOneLetter(topic);
        run("DROP TABLE v", "DROP TABLE q", "TRUNCATE TABLE t", queueOf(topic, group), viewOf("toUInt8OrZero"));
        send(topic, "\t4");
        await("SELECT max(n) FROM t", "4");

        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).isEqualTo(replayed + "\t0");
        assertThat(answer("SELECT count() FROM t WHERE n = 0")).isEqualTo("1");
        await("SELECT dead_letters_waiting FROM system.kafka_pipelines WHERE database = currentDatabase()", "0");
    }

    @Test
    void aLetterStaysIfAnotherGroupHasReadItsMessageInBetween() throws Exception {
        String topic = "there.and.back";
        startWithOneLetter(topic);
        String first = answer("SELECT any(group_name) FROM system.kafka_ledger WHERE database = currentDatabase()");
        run("DROP TABLE v", "DROP TABLE q", queueOf(topic, "between"), viewOf("toUInt8OrZero"));
        await("SELECT count() FROM t WHERE n = 0", "1");
        run("DROP TABLE q", queueOf(topic, first));

        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).startsWith("0\t1").contains("between", "FORCE");
        assertThat(answer("SELECT count() FROM t WHERE n = 0")).isEqualTo("1");
    }

    @Test
    void aMessageThatHasFailedTwiceIsReplayedOnce() throws Exception {
        startWithOneLetter("failed.twice");
        assertThat(answer("SYSTEM SEEK q TO OFFSET 1")).doesNotContain("Code:");
        await("SELECT count() FROM system.dead_letter_queue WHERE database = currentDatabase()", "2");
        run("DROP TABLE v", viewOf("toUInt8OrZero"));

        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).isEqualTo("1\t0");
        assertThat(answer("SELECT count() FROM t WHERE n = 0")).isEqualTo("1");
    }

    @Test
    void aLetterThatMayHaveBeenReadAgainStaysUntilItIsForced() throws Exception {
        startWithOneLetter("in.doubt");
        run("DROP TABLE v", "DROP TABLE q", queueOf("in.doubt", "second"));
        assertThat(answer("SYSTEM SEEK q TO LATEST")).doesNotContain("Code:");
        run(viewOf("toUInt8OrZero"));

        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).startsWith("0\t1").contains("offset: 1", ".q FORCE");
        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q FORCE")).isEqualTo("1\t0");
        assertThat(answer("SELECT count() FROM t WHERE n = 0")).isEqualTo("1");
    }

    @Test
    void aViewThatAJobHasFilledGetsNoLetterOfTheViewThatItHasReplaced() throws Exception {
        broker.createTopic("filled.again", 1);
        String view = "CREATE OR REPLACE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n ";
        run(queueOf("filled.again", "first"), view
                + "AS SELECT toUInt8(s) AS n FROM q SETTINGS materialized_view_error_mode = 'dead_letter_queue'");
        send("filled.again", "\t1", "\t2", "\t3");
        await("SELECT count() FROM v", "3");
        AdminRun.of(node, "failpoint", "arm", JobFailpoints.BEFORE_BATCH + "=pause:120000").expect(0);
        try {
            run(view + "POPULATE AS SELECT toUInt8OrZero(s) AS n FROM q SETTINGS wait_for_job = 0");
            send("filled.again", "\ta");
            await("SELECT count() FROM system.dead_letter_queue WHERE database = currentDatabase()", "1");
        } finally {
            AdminRun.of(node, "failpoint", "disarm", JobFailpoints.BEFORE_BATCH).expect(0);
        }
        await("SELECT count() FROM v", "4");

        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).startsWith("0\t1").contains("POPULATE");
        assertThat(answer("SELECT count() FROM v")).isEqualTo("4");
    }

    @Test
    void aJobFailsIfItsTableComesToParseAWaitingLetter() throws Exception {
        broker.createTopic("parsed.late", 1);
        run("CREATE TABLE q (n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'parsed.late')"
                + " SETTINGS kafka_handle_error_mode = 'dead_letter_queue'",
                "CREATE MATERIALIZED VIEW live ENGINE = MergeTree ORDER BY n AS SELECT n FROM q");
        send("parsed.late", "\t1", "\t2", "\t3", "\t4", "\t5,5");
        await("SELECT count() FROM system.dead_letter_queue WHERE database = currentDatabase()", "1");
        AdminRun.of(node, "failpoint", "arm", JobFailpoints.BEFORE_BATCH + "=pause:120000").expect(0);
        try {
            run("CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY n POPULATE AS SELECT n FROM q SETTINGS wait_for_job = 0",
                    "ALTER TABLE q MODIFY SETTING input_format_csv_allow_variable_number_of_columns = 1");
        } finally {
            AdminRun.of(node, "failpoint", "disarm", JobFailpoints.BEFORE_BATCH).expect(0);
        }

        String ofJob = " FROM system.jobs WHERE database = currentDatabase()";
        await("SELECT status != 'running'" + ofJob, "1");
        assertThat(answer("SELECT status, exception" + ofJob)).startsWith("failed").contains("REPLAY DEAD LETTERS");
    }

    @Test
    void strictRefusesAReplayThatPassesByTheDeduplication() throws Exception {
        broker.createTopic("passed.by", 1);
        run("CREATE TABLE q (id UInt8, n UInt8) ENGINE = Kafka(local, kafka_topic_list = 'passed.by')"
                + " SETTINGS kafka_handle_error_mode = 'dead_letter_queue', kafka_deduplicate_by = 'id'",
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY id AS SELECT id FROM q");
        send("passed.by", "\t1,1", "\t2,2,2");
        await("SELECT count() FROM system.dead_letter_queue WHERE database = currentDatabase()", "1");
        run("ALTER TABLE q MODIFY SETTING input_format_csv_allow_variable_number_of_columns = 1");

        assertThat(node.ask("exactly_once=strict&database=" + database, "SYSTEM REPLAY DEAD LETTERS q"))
                .contains("Code: 344", "kafka_deduplicate_by");
        assertThat(answer("SYSTEM REPLAY DEAD LETTERS q")).isEqualTo("1\t0");
    }

    @Test
    void aDictionaryFollowsItsFileAndNoMessageIsBlamedForABrokenOne() throws Exception {
        Path file = Files.createDirectories(dir.resolve("data/user_files")).resolve("bands.csv");
        Files.writeString(file, "one,low\n");
        broker.createTopic("bands", 1);
        send("bands", "\t1", "\t2");
        run("CREATE DICTIONARY d (k UInt8, s String) PRIMARY KEY k SOURCE(FILE(PATH '" + file
                + "' FORMAT CSV)) LAYOUT(FLAT) LIFETIME(1)",
                "CREATE TABLE q (k UInt8) ENGINE = Kafka('" + broker.bootstrap() + "', 'bands', 'bands', 'TSV')",
                "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY s AS SELECT if(k > 0, dictGet('d', 's', k), '') AS s FROM q WHERE k < 9"
                        + " SETTINGS materialized_view_error_mode = 'skip'");
        await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%bands.csv%'", "1");

        replace(file, "1,low\n2,high\n");
        await("SELECT s FROM v ORDER BY s", "high\nlow");

        run("DROP TABLE v",
                "CREATE TABLE t (k UInt8, s String MATERIALIZED dictGet('d', 's', k)) ENGINE = MergeTree ORDER BY s",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT k FROM q SETTINGS materialized_view_error_mode = 'skip'",
                "DETACH DICTIONARY d");
        send("bands", "\t2");
        await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%.d does not exist%'",
                "1");
        run("ATTACH DICTIONARY d");
        await("SELECT s FROM t", "high");
        replace(file, IntStream.range(0, 70_000).mapToObj(k -> k + ",band\n").collect(Collectors.joining()));
        await("SELECT count() FROM d", "70000");
        Files.delete(file);
        assertThat(answer("SYSTEM RELOAD DICTIONARY d")).startsWith("Code: 107.");
        assertThat(answer("SELECT count() FROM d")).isEqualTo("70000");
    }

    @Test
    void messagesWaitForARedisServerThatIsAway() throws Exception {
        try (RedisProcess redis = new RedisProcess()) {
            broker.createTopic("cards", 1);
            send("cards", "\t1,a", "\t2,b", "\t1,c");
            run("CREATE TABLE r (k UInt8, s String)" + redis.engine(0, RedisProcess.PASSWORD),
                    "CREATE TABLE t AS r ENGINE = MergeTree ORDER BY k",
                    "CREATE MATERIALIZED VIEW last TO r AS SELECT * FROM t",
                    "CREATE TABLE q AS r ENGINE = Kafka('" + broker.bootstrap() + "', 'cards', 'cards', 'CSV')",
                    "CREATE MATERIALIZED VIEW v TO t AS SELECT * FROM q SETTINGS materialized_view_error_mode = 'skip'");
            await("SELECT count() FROM system.kafka_consumers WHERE toString(exceptions.text) LIKE '%of Redis at%'",
                    "1");
            assertThat(answer("SELECT count() FROM t")).isEqualTo("0");

            redis.restart();
            await("SELECT count() FROM t", "3");
            assertThat(answer("SELECT s FROM r ORDER BY k")).isEqualTo("c\nb");
        }
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(dir.resolve("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Each message is a key, a tab and a value. A key alone is a tombstone. */
    private static void send(String topic, String... messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : messages) {
                String[] parts = message.split("\t", 2);
                producer.send(new ProducerRecord<>(topic, parts[0],
                        parts.length == 1 ? null : parts[1].getBytes(StandardCharsets.UTF_8))).get();
            }
        }
    }

    private void run(String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(answer(statement)).as(statement).isEmpty();
        }
    }

    private void await(String query, String expected) throws Exception {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        String actual = answer(query);
        while (!actual.equals(expected) && !deadline.isPassed() && deadline.sleep(Duration.ofMillis(100))) {
            actual = answer(query);
        }
        assertThat(actual).as("%s; %s", query, answer("SELECT exceptions.text FROM system.kafka_consumers"))
                .isEqualTo(expected);
    }

    private String answer(String statement) throws Exception {
        return answer(database, statement);
    }

    private static String answer(String in, String statement) throws Exception {
        return node.ask("database=" + in, statement);
    }
}
