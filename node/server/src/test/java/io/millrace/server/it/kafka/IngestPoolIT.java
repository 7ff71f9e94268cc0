package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a pool and one without read the same topics. Everything that they make of the messages must be the same. */
final class IngestPoolIT {
    private static final String TOPIC = "mixed";
    private static final int MESSAGES = 60_000;
    private static final String COLUMNS = "id UInt32, kind LowCardinality(String), text String, tags Array(LowCardinality(Nullable(String))), at DateTime('UTC')";
    private static final String QUICK = "kafka_poll_timeout_ms = 50, kafka_consumer_reschedule_ms = 20";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static TestNode alone;
    private static TestNode pooled;

    @BeforeAll
    static void start() throws Exception {
        String profile = "profiles: {default: {max_insert_block_size: 40000, max_partitions_per_insert_block: 25}}\n";
        alone = TestNode.named(dir.resolve("alone"), "alone", profile + "ingest_pool_size: 0\n");
        pooled = TestNode.named(dir.resolve("pooled"), "pooled", profile + "ingest_pool_size: 4\n");
        broker = new EmbeddedBroker(Map.of());
        broker.createTopic(TOPIC, 1);
        Random random = new Random(3);
        try (KafkaProducer<String, byte[]> producer = broker
                .producer(Map.of("compression.type", "lz4", "linger.ms", "20"))) {
            for (int id = 0; id < MESSAGES; id++) {
                String message = message(id, random);
                var _ = producer.send(new ProducerRecord<>(TOPIC, 0, "k" + id,
                        message == null ? null : message.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /** Null for a tombstone. Few are broken or have two rows, many have a field that no column takes. */
    private static @Nullable String message(int id, Random random) {
        String row = "{'id':%d,'kind':'k%d','text':'%x%x','tags':['t%d',null],'at':%d%s}"
                .formatted(id, random.nextInt(id / 100 + 1), random.nextLong(),
                        random.nextLong(), id % 7, 1_700_000_000 + id,
                        id >= 30_000 && id % 3 == 0 ? ",'extra':" + (id == 45_000 ? "0.5" : id) : "")
                .replace('\'', '"');
        if (id % 9_001 == 9_000) {
            return row + "{broken";
        }
        return id % 5_003 == 5_002 ? null : id % 997 == 0 ? row + row : row;
    }

    @AfterAll
    static void stop() {
        alone.close();
        pooled.close();
        broker.close();
    }

    /** Waits until both nodes have committed so many messages. */
    private static void read(String name, String settings, String target, String select, long messages)
            throws Exception {
        for (TestNode node : List.of(alone, pooled)) {
            node.run("CREATE DATABASE " + name,
                    "CREATE TABLE %s.queue (%s) ENGINE = Kafka('%s', '%s', '%s', 'JSONEachRow') SETTINGS %s, %s"
                            .formatted(name, COLUMNS, broker.bootstrap(), TOPIC, name + node.httpPort(), QUICK,
                                    settings.contains("flush") ? settings
                                            : settings + ", kafka_flush_interval_ms = 300"),
                    "CREATE TABLE %s.rows %s".formatted(name, target), "SYSTEM STOP MERGES %s.rows".formatted(name),
                    "CREATE MATERIALIZED VIEW %s.view TO %s.rows AS %s".formatted(name, name,
                            select.replace("queue", name + ".queue")));
        }
        for (TestNode node : List.of(alone, pooled)) {
            node.await("SELECT sum(consumed) FROM system.kafka_ledger WHERE database = '" + name + "'",
                    Long.toString(messages));
        }
    }

    private static String same(String query) throws Exception {
        String answer = alone.ask(query);
        assertThat(pooled.ask(query)).as(query).isEqualTo(answer).doesNotContain("DB::Exception");
        return answer;
    }

    /** The table has no sorting key, so one thread reads the rows in the order in which they were written. */
    private static String sameRows(String name) throws Exception {
        same("SELECT consumed, inserted, filtered, skipped, dead_lettered, next_offset FROM system.kafka_ledger WHERE database = '"
                + name + "'");
        return same("SELECT count(), cityHash64(groupArray(toString(tuple(*)))) FROM " + name
                + ".rows SETTINGS max_threads = 1").split("\t", -1)[0];
    }

    @Test
    void rowsTheirOrderDeadLettersAndUnknownFieldsDoNotDependOnThePool() throws Exception {
        read("letters", "kafka_handle_error_mode = 'dead_letter_queue'",
                "(" + COLUMNS + ", key String, position UInt64, twice String) ENGINE = MergeTree ORDER BY ()",
                "SELECT *, _key AS key, _offset AS position, concat(text, upper(kind)) AS twice FROM queue", MESSAGES);
        assertThat(sameRows("letters")).isEqualTo("60044");
        assertThat(same(
                "SELECT groupArray(kafka_offset) FROM (SELECT kafka_offset FROM system.dead_letter_queue WHERE database = 'letters' ORDER BY 1)"))
                .isEqualTo("[9000,18001,27002,36003,45004,54005]");
        assertThat(same("SELECT field, messages FROM system.kafka_new_fields WHERE database = 'letters'"))
                .startsWith("extra\t99");
        assertThat(Thread.getAllStackTraces().keySet()).extracting(Thread::getName).contains("ingest-0");
    }

    @Test
    void viewsThatFilterAndUnfoldAndBrokenMessagesAsRowsDoNotDependOnIt() throws Exception {
        read("stream", "kafka_handle_error_mode = 'stream'",
                "(id UInt32, tag Nullable(String), is_broken Bool) ENGINE = MergeTree ORDER BY ()",
                "SELECT id, tag, _error != '' AS is_broken FROM queue LEFT ARRAY JOIN tags AS tag WHERE id % 5 != 1",
                MESSAGES);
        assertThat(Long.parseLong(sameRows("stream"))).isGreaterThan(90_000);
    }

    @Test
    void aBlockIsCutAtTheSameMessageAndABrokenOneStopsItsTopicPartitionThere() throws Exception {
        read("stops", "kafka_max_block_size = 4500", "(" + COLUMNS + ") ENGINE = MergeTree ORDER BY ()",
                "SELECT * FROM queue", 9_000);
        assertThat(sameRows("stops")).isEqualTo("9009");
        assertThat(Long.parseLong(pooled.ask("SELECT max(rows) FROM system.parts WHERE database = 'stops'")))
                .isLessThanOrEqualTo(4501);
    }

    @Test
    void aNewColumnGetsATypeThatFitsTheValuesOfAllSlices() throws Exception {
        read("added",
                "kafka_handle_error_mode = 'dead_letter_queue', kafka_new_fields = 'add', kafka_max_block_size = 60044,"
                        + " kafka_flush_interval_ms = 600000",
                "(" + COLUMNS + ") ENGINE = MergeTree ORDER BY ()", "SELECT * FROM queue", MESSAGES);
        assertThat(
                same("SELECT type FROM system.columns WHERE database = 'added' AND table = 'rows' AND name = 'extra'"))
                .isEqualTo("Nullable(Float64)");
        assertThat(sameRows("added")).isEqualTo("60044");
    }

    /** Four consumers had blocks of 10,000 rows, with at most 22 table partitions. Those of 40,000 have too many. */
    @Test
    void aLargeBlockWithTooManyTablePartitionsIsReadAgainInThoseOfClickHouse() throws Exception {
        read("days", "kafka_handle_error_mode = 'dead_letter_queue', kafka_num_consumers = 4",
                "(id UInt32) ENGINE = MergeTree PARTITION BY intDiv(id, 500) ORDER BY id", "SELECT id FROM queue",
                MESSAGES);
        assertThat(same("SELECT count(), uniqExact(id) FROM days.rows")).isEqualTo("60044\t59983");
    }
}
