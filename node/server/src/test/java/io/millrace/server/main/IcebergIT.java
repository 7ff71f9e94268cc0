package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.storage.s3.SeaweedFs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From a topic to Iceberg tables in a directory and in SeaweedFS. */
final class IcebergIT {
    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        node = TestNode.alone(dir.resolve("data"), """
                user_files_path: %s
                profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
                """.formatted(Files.createDirectory(dir.resolve("files"))));
    }

    @AfterAll
    static void stop() {
        node.close();
        broker.close();
    }

    private static void pipe(String name, String engine, String kafkaSettings) throws Exception {
        broker.createTopic(name, 1);
        node.run("CREATE TABLE %s (id Int64) ENGINE = %s".formatted(name, engine),
                "CREATE TABLE %1$s_queue (id Int64) ENGINE = Kafka('%2$s', '%1$s', '%1$s', 'JSONEachRow') %3$s"
                        .formatted(name, broker.bootstrap(), kafkaSettings),
                "CREATE MATERIALIZED VIEW %1$s_view TO %1$s AS SELECT * FROM %1$s_queue".formatted(name));
    }

    private static void send(String topic, String message) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, message.getBytes(StandardCharsets.UTF_8))).get();
        }
    }

    private static String outbox(String table, String columns) {
        return "SELECT " + columns + " FROM system.iceberg_outboxes WHERE table = '" + table + "'";
    }

    @Test
    void rowsWaitForALakeThatIsAwayAndArriveOnceWithNewColumns() throws Exception {
        pipe("local", "IcebergLocal('local') PARTITION BY icebergBucket(2, id)", "SETTINGS kafka_new_fields = 'add'");
        String rows = "SELECT id, name FROM file('local/data/**/*.parquet', Parquet, 'id Int64, name Nullable(String)') ORDER BY id";
        node.run("INSERT INTO local VALUES (1)");
        assertThat(node.ask(rows)).isEqualTo("1\t\\N");

        Path away = Files.move(dir.resolve("files/local"), dir.resolve("away"));
        node.run("ALTER TABLE local MODIFY SETTING iceberg_outbox_max_blocks = 2");
        send("local", "{\"id\": 2}");
        node.await(outbox("local", "unsent_rows, reason LIKE '%Rows wait until it is back%'"), "1\t1");
        send("local", "{\"id\": 3, \"name\": \"c\", \"ID\": 7}"); // no Iceberg table can have both id and ID
        node.await(outbox("local", "unsent_rows, is_full"), "2\t1");
        send("local", "{\"id\": 4, \"name\": \"d\"}");
        node.await(
                "SELECT state, problem LIKE '%outbox is full%' FROM system.kafka_pipelines WHERE table = 'local_queue'",
                "blocked\t1");
        assertThat(node.ask("INSERT INTO local (id) VALUES (5)")).contains("Code: 252", "iceberg_outbox_max_bytes");
        assertThat(node.ask("DROP TABLE local")).contains("A view still writes");

        Files.move(away, dir.resolve("files/local"));
        node.run("ALTER TABLE local RESET SETTING iceberg_outbox_max_blocks");
        node.await("SELECT sum(next_offset) FROM system.kafka_ledger WHERE table = 'local_queue'", "3");
        node.run("DROP VIEW local_view", "DROP TABLE local SYNC");
        assertThat(node.ask(rows)).isEqualTo("1\t\\N\n2\t\\N\n3\tc\n4\td");
    }

    @Test
    void aBucketTakesRowsAndWrongKeysAreRefusedAtOnce() throws Exception {
        try (SeaweedFs s3 = new SeaweedFs(dir.resolve("s3"))) {
            String engine = "IcebergS3('" + s3.url("lake") + "', '" + SeaweedFs.KEY + "', '%s')";
            assertThat(node.ask("CREATE TABLE bucket (id Int64) ENGINE = " + engine.formatted("hush")))
                    .startsWith("Code: ")
                    .doesNotContain("hush");
            pipe("bucket", engine.formatted(SeaweedFs.SECRET), "");
            send("bucket", "{\"id\": 1}\n{\"id\": 2}");
            node.await(outbox("bucket", "unsent_rows"), "2");
            String rotate = "ALTER TABLE bucket MODIFY SETTING storage_aws_secret_access_key = '%s'";
            assertThat(node.ask(rotate.formatted("hush"))).startsWith("Code: ").doesNotContain("hush");
            node.run(rotate.formatted(SeaweedFs.SECRET), "SYSTEM FLUSH OUTBOX bucket");
            assertThat(node.ask(outbox("bucket", "unsent_rows, last_commit_rows"))).isEqualTo("0\t2");
            assertThat(node.ask("SHOW CREATE TABLE bucket")).contains("[HIDDEN]").doesNotContain(SeaweedFs.SECRET);
        }
    }
}
