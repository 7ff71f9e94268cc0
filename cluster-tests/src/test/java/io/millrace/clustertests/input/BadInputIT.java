package io.millrace.clustertests.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.mock.MockRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class BadInputIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** Half a gigabyte. */
    private static final Duration LONG_INSERT = Duration.ofMinutes(10);
    private static final int PARTITIONS = 3;
    private static final int GOOD_PER_PARTITION = 20;

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(Cluster.Spec.of("bad-input", 2));

    private final Cluster cluster = FIXTURE.cluster();
    private final List<Node> nodes = cluster.nodes();
    private final SqlClient sql = nodes.getFirst().sql();

    @Test
    @Timeout(900)
    void anInsertMayBeLongerThanTheHeap() throws Exception {
        long rows = 6_000_000;
        sql.run("CREATE TABLE long_insert (id UInt64, text String) ENGINE = ReplicatedMergeTree ORDER BY id");
        sql.within(LONG_INSERT).insert("INSERT INTO long_insert FORMAT TSV", new LongText(rows));
        Await.until(rows + " rows", TIMEOUT, () -> sql.number("SELECT count() FROM long_insert") == rows);
        assertThat(sql.within(LONG_INSERT).rows("SELECT count(), sum(id), min(length(text)) FROM long_insert"))
                .isEqualTo(List.of(List.of(Long.toString(rows), Long.toString(rows * (rows - 1) / 2), "90")));
    }

    @Test
    @Timeout(900)
    void defaultModeHoldsTheBrokenPartitionAloneAndSaysWhere() throws Exception {
        Topics.create(cluster.bootstrap(), "broken", PARTITIONS);
        try (Messages messages = new Messages(cluster.bootstrap(), "broken")) {
            sendGood(messages, 0);
            messages.send(1, "{\"id\":77,\"name\":\"cut off");
            sendGood(messages, 100);
            messages.flush();
        }
        createTarget("broken");
        createQueue("broken", "");
        createView("broken");
        // topic partitions 0 and 2 whole, of 1 what precedes the broken message
        awaitCounts("broken", List.of(List.of("0", "40"), List.of("1", "20"), List.of("2", "40")));
        String where = "(topic: broken, partition: 1, offset: 20)";
        Await.until("an exception names the message", TIMEOUT, () -> exceptions("broken_queue").contains(where),
                () -> "exceptions: " + safeExceptions("broken_queue"));
        assertThat(exceptions("broken_queue")).contains("CANNOT_PARSE");
        // the way out that people know: tolerate it
        sql.run("DROP TABLE broken_queue");
        createQueue("broken", ", kafka_skip_broken_messages = 1");
        awaitCounts("broken", List.of(List.of("0", "40"), List.of("1", "40"), List.of("2", "40")));
        assertThat(sql.value("SELECT count() FROM broken WHERE id = 77")).isEqualTo("0");
    }

    @Test
    @Timeout(900)
    void streamModeMakesRowsOfBrokenMessages() throws Exception {
        Topics.create(cluster.bootstrap(), "stream", PARTITIONS);
        createTarget("stream");
        sql.run("CREATE TABLE errors (topic String, partition UInt64, offset UInt64, raw String, error String)"
                + " ENGINE = MergeTree ORDER BY (partition, offset)");
        createQueue("stream", ", kafka_handle_error_mode = 'stream'");
        sql.run("CREATE MATERIALIZED VIEW stream_mv TO stream AS SELECT id, name, _partition AS partition, _offset AS offset"
                + " FROM stream_queue WHERE length(_error) = 0");
        sql.run("CREATE MATERIALIZED VIEW errors_mv TO errors AS SELECT _topic AS topic, _partition AS partition,"
                + " _offset AS offset, _raw_message AS raw, _error AS error FROM stream_queue WHERE length(_error) > 0");
        List<String> broken = List.of("{\"id\":77,\"name\":\"cut off", "not JSON", "{\"id\":\"x\",\"name\":\"a\"}",
                "[1,2]");
        try (Messages messages = new Messages(cluster.bootstrap(), "stream")) {
            sendGood(messages, 0);
            broken.forEach(body -> messages.send(1, body));
            sendGood(messages, 100);
            messages.flush();
        }
        awaitCounts("stream", List.of(List.of("0", "40"), List.of("1", "40"), List.of("2", "40")));
        for (Node node : nodes) {
            Await.until(node + " has the errors", TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM errors") == broken.size());
            List<List<String>> rows = node.sql()
                    .rows("SELECT topic, partition, offset, raw, length(error) > 0 FROM errors ORDER BY partition, offset");
            for (int i = 0; i < broken.size(); i++) {
                assertThat(rows.get(i)).as("error row %s on %s", i, node)
                        .containsExactly("stream", "1", Integer.toString(GOOD_PER_PARTITION + i), broken.get(i), "1");
            }
        }
    }

    /** All 27 sequences of three messages that are unreadable, good, or refused by the view. The topic begins and ends with poison. */
    @Test
    @Timeout(900)
    void poisonAtEveryPositionBecomesADeadLetterAndItsNeighboursGoIn() throws Exception {
        String good = "{\"name\":\"1\"}";
        List<String> kinds = List.of("{\"name\":\"cut off", good, "{\"name\":\"no number\"}");
        List<String> bodies = IntStream.range(0, 27)
                .flatMap(i -> IntStream.of(i / 9, i / 3 % 3, i % 3))
                .mapToObj(kinds::get)
                .toList();
        Topics.create(cluster.bootstrap(), "poison", 1);
        try (Messages messages = new Messages(cluster.bootstrap(), "poison")) {
            bodies.forEach(body -> messages.send(0, body));
            messages.flush();
        }
        createTarget("poison");
        createQueue("poison", ", kafka_handle_error_mode = 'dead_letter_queue', kafka_max_block_size = 3");
        sql.run("CREATE MATERIALIZED VIEW poison_mv TO poison AS SELECT toUInt64(name) AS id, _offset AS offset FROM poison_queue"
                + " SETTINGS materialized_view_error_mode = 'dead_letter_queue'");
        List<List<String>> rows = new ArrayList<>();
        List<List<String>> letters = new ArrayList<>();
        for (int offset = 0; offset < bodies.size(); offset++) {
            if (bodies.get(offset).equals(good)) {
                rows.add(List.of(Integer.toString(offset), "1"));
            } else {
                letters.add(List.of(Integer.toString(offset), bodies.get(offset)));
            }
        }
        awaitRows("SELECT offset, id FROM poison ORDER BY offset", rows);
        awaitRows(
                "SELECT kafka_offset, raw_message FROM system.dead_letter_queue WHERE table = 'poison_queue' ORDER BY kafka_offset",
                letters);
        awaitRows("SELECT consumed, inserted, dead_lettered FROM system.kafka_ledger WHERE table = 'poison_queue'",
                List.of(List.of("81", "27", "54")));
    }

    @Test
    @Timeout(900)
    void sixteenMegabytesAreAMessageToo() throws Exception {
        Topics.create(cluster.bootstrap(), "large", 1);
        createTarget("large");
        createQueue("large", "");
        createView("large");
        byte[] letters = new byte[16 << 20];
        Arrays.fill(letters, (byte) 'x');
        try (Messages messages = new Messages(cluster.bootstrap(), "large")) {
            messages.send(0, "{\"id\":1,\"name\":\"before\"}");
            messages.send(0, "{\"id\":2,\"name\":\"" + new String(letters, StandardCharsets.US_ASCII) + "\"}");
            messages.send(0, "{\"id\":3,\"name\":\"after\"}");
            messages.flush();
        }
        awaitCounts("large", List.of(List.of("0", "3")));
        for (Node node : nodes) {
            assertThat(node.sql().rows("SELECT id, length(name) FROM large ORDER BY id")).as("lengths on %s", node)
                    .containsExactly(List.of("1", "6"), List.of("2", Integer.toString(16 << 20)), List.of("3", "5"));
        }
    }

    /** {@code -Dregistry.awaySeconds=60} makes the outage long. */
    @Test
    @Timeout(900)
    void aRegistryThatIsAwayDelaysMessagesAndBreaksNone() throws Exception {
        Topics.create(cluster.bootstrap(), "avro", PARTITIONS);
        try (MockRegistry registry = new MockRegistry();
                Messages messages = new Messages(cluster.bootstrap(), "avro")) {
            String schema = "{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}%s]}";
            byte old = (byte) registry.add("old", "AVRO", schema.formatted(""));
            byte next = (byte) registry.add("next", "AVRO",
                    schema.formatted(",{\"name\":\"name\",\"type\":\"string\"}"));
            createTarget("avro");
            // In this mode, a message that was taken for broken would become a row at once.
            sql.run("CREATE TABLE avro_queue (id UInt64, name String) ENGINE = Kafka('" + cluster.bootstrap()
                    + "', 'avro', 'avro', 'AvroConfluent')"
                    + " SETTINGS kafka_flush_interval_ms = 300, kafka_handle_error_mode = 'stream', input_format_avro_allow_missing_fields = 1,"
                    + " output_format_avro_confluent_subject = 'avro-value', format_avro_schema_registry_url = '"
                    + registry.url() + "'");
            createView("avro");
            byte[] first = {0, 0, 0, 0, old, 2};
            messages.send(0, first);
            messages.flush();
            sql.run("CREATE TABLE avro_peek (id UInt64) ENGINE = Kafka('" + cluster.bootstrap()
                    + "', 'avro', 'avro-peek', 'AvroConfluent') SETTINGS format_avro_schema_registry_url = '"
                    + registry.url() + "'");
            for (Node node : nodes) {
                // Now each node knows what the old id means in this topic, whichever topic partitions it gets.
                assertThat(node.sql()
                        .rows("SELECT id FROM avro_peek LIMIT 1 SETTINGS stream_like_engine_allow_direct_select = 1"))
                        .containsExactly(List.of("1"));
            }

            registry.failWith(MockRegistry.HANG_UP);
            messages.send(1, first);
            messages.send(1, new byte[] {0, 0, 0, 0, next, 4, 2, 'b'});
            messages.send(1, new byte[] {0, 0, 0, 0, old, 6});
            messages.flush();
            Await.until("the message waits", TIMEOUT,
                    () -> exceptions("avro_queue").contains("partition: 1, offset: 1) waits"));
            registry.failWith(401);
            Await.until("the refusal is shown", TIMEOUT, () -> exceptions("avro_queue").contains("HTTP 401"));
            assertThat(exceptions("avro_queue")).doesNotContain(MockRegistry.PASSWORD);
            registry.failWith(MockRegistry.SILENCE);
            long endNs = System.nanoTime() + Duration.ofSeconds(Long.getLong("registry.awaySeconds", 0)).toNanos();
            int sent = 0;
            do {
                messages.send(0, first);
                messages.send(2, first);
                messages.flush();
                sent++;
                awaitCounts("avro",
                        List.of(List.of("0", "" + (1 + sent)), List.of("1", "1"), List.of("2", "" + sent)));
            } while (System.nanoTime() < endNs);

            registry.failWith(0);
            sql.run("INSERT INTO avro_queue VALUES (4, 'written')");
            String query = "SELECT id, name FROM avro WHERE id != 1 ORDER BY id";
            Await.until("the rest arrives", TIMEOUT, () -> sql.rows(query).size() >= 3);
            assertThat(sql.rows(query)).containsExactly(List.of("2", "b"), List.of("3", ""), List.of("4", "written"));
            assertThat(registry.requests()).contains("/subjects/avro-value/versions");
        }
    }

    private static void sendGood(Messages messages, int from) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int i = 0; i < GOOD_PER_PARTITION; i++) {
                // an unknown field, a number as a string, and a missing field are no errors
                messages.send(partition, "{\"id\":\"" + (from + i) + "\",\"unknown\":[{}]"
                        + (i % 2 == 0 ? "" : ",\"name\":\"n" + i + "\"") + "}");
            }
        }
    }

    private void createTarget(String table) throws IOException, InterruptedException {
        sql.run("CREATE TABLE " + table
                + " (id UInt64, name String, partition UInt64, offset UInt64) ENGINE = MergeTree"
                + " ORDER BY (partition, offset)");
    }

    private void createQueue(String topic, String moreSettings) throws IOException, InterruptedException {
        sql.run("CREATE TABLE " + topic
                + "_queue (id UInt64, name String) ENGINE = Kafka SETTINGS kafka_broker_list = '"
                + cluster.bootstrap() + "', kafka_topic_list = '" + topic + "', kafka_group_name = '" + topic
                + "', kafka_format = 'JSONEachRow', kafka_flush_interval_ms = 300" + moreSettings);
    }

    private void createView(String topic) throws IOException, InterruptedException {
        sql.run("CREATE MATERIALIZED VIEW " + topic + "_mv TO " + topic
                + " AS SELECT id, name, _partition AS partition, _offset AS offset FROM " + topic + "_queue");
    }

    private void awaitCounts(String table, List<List<String>> perPartition) throws InterruptedException {
        for (Node node : nodes) {
            StringBuilder last = new StringBuilder();
            Await.until(table + " on " + node + " has " + perPartition, TIMEOUT, () -> {
                List<List<String>> rows = node.sql()
                        .rows("SELECT partition, count() FROM " + table + " GROUP BY partition ORDER BY partition");
                last.setLength(0);
                last.append(rows);
                return rows.equals(perPartition);
            }, () -> "it has " + last + "; exceptions: " + safeExceptions(table + "_queue"));
        }
    }

    private void awaitRows(String query, List<List<String>> expected) throws IOException, InterruptedException {
        for (Node node : nodes) {
            Await.until(node + " has " + expected.size() + " rows for " + query, TIMEOUT,
                    () -> node.sql().rows(query).size() >= expected.size(), () -> node.explain(15));
            assertThat(node.sql().rows(query)).as("%s on %s", query, node).isEqualTo(expected);
        }
    }

    private String exceptions(String table) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder();
        for (Node node : nodes) {
            text.append(node.sql()
                    .value("SELECT toString(groupArray(exceptions.text)) FROM system.kafka_consumers WHERE table = '"
                            + table + "'"));
        }
        return text.toString();
    }

    private String safeExceptions(String table) {
        try {
            return exceptions(table);
        } catch (IOException unknown) {
            return unknown.toString();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return stop.toString();
        }
    }
}
