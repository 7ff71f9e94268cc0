package io.millrace.server.it.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@code millrace apply} does not silently lose, change or double the rows that a cluster has already. */
final class FolderRowsIT {
    private static final String SOURCE = "CREATE TABLE src (id Int64) ORDER BY id;\n";
    private static final String STAGES = "CREATE TABLE fin (id Int64) ORDER BY id;\nCREATE TABLE nul (id Int64) ENGINE = Null;\n";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;

    private TestFolder folder;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        cluster = ShardedCluster.of(dir, "", 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
    }

    @BeforeEach
    void makeFolder() throws Exception {
        folder = new TestFolder(dir, cluster.node("s1r1"), broker.bootstrap());
        broker.createTopic(folder.database, 1);
    }

    @AfterEach
    void dropDatabase() throws Exception {
        // A lake that a view still writes to is dropped only with this setting.
        folder.sql("DROP DATABASE IF EXISTS " + folder.database + " SETTINGS iceberg_discard_unsent_rows = 1");
    }

    /** Applies the table {@code src} together with more statements, and inserts the ids 1 and 2 into it. */
    private void applyWithRows(String more) throws Exception {
        folder.apply(SOURCE + more);
        folder.sql("INSERT INTO $.src VALUES (1), (2)");
    }

    @Test
    void theHistoryPassesThroughANullTableToAViewThatIsWrittenLater() throws Exception {
        applyWithRows("");

        String printed = folder.apply(SOURCE + STAGES + """
                CREATE MATERIALIZED VIEW a TO nul AS SELECT id FROM src;
                CREATE VIEW unrelated AS SELECT 1;
                CREATE VIEW wanted AS SELECT toInt64(2) AS id;
                CREATE MATERIALIZED VIEW b TO fin AS SELECT id FROM nul WHERE id IN (SELECT id FROM wanted);
                """);

        assertThat(folder.ask("SELECT id FROM $.fin")).isEqualTo("2");
        assertThat(printed).containsSubsequence("[3/6] CREATE VIEW $.wanted", "[4/6] CREATE MATERIALIZED VIEW $.b",
                "[5/6] CREATE MATERIALIZED VIEW $.a", "[6/6] CREATE VIEW $.unrelated");
    }

    @Test
    void theHistoryOfAKafkaTableThatReadsPassesThroughANullTable() throws Exception {
        folder.apply(SOURCE);
        folder.sql(
                "CREATE TABLE $.queue (id Int64) ENGINE = Kafka('%s', '%s', '%2$s', 'CSV')"
                        .formatted(broker.bootstrap(), folder.database),
                "CREATE MATERIALIZED VIEW $.loader TO $.src AS SELECT id FROM $.queue");
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            producer.send(new ProducerRecord<>(folder.database, "1\n2".getBytes(StandardCharsets.UTF_8))).get();
        }
        assertThat(folder.ask("SELECT count() FROM $.src SETTINGS wait_for_kafka = 1")).isEqualTo("2");

        folder.apply(SOURCE + STAGES + """
                CREATE MATERIALIZED VIEW a TO nul AS SELECT id FROM queue;
                CREATE MATERIALIZED VIEW b TO fin AS SELECT id FROM nul;
                """);

        assertThat(folder.ask("SELECT count() FROM $.fin")).isEqualTo("2");
    }

    @Test
    void aViewStillComesAfterAViewThatItNeeds() throws Exception {
        applyWithRows("");

        assertThat(folder.apply(SOURCE + STAGES + """
                CREATE TABLE mid (id Int64) ORDER BY id;
                CREATE MATERIALIZED VIEW a TO mid AS SELECT id FROM src;
                CREATE MATERIALIZED VIEW b TO nul AS SELECT id FROM mid;
                CREATE MATERIALIZED VIEW c TO fin AS SELECT id FROM nul WHERE id IN (SELECT id FROM a);
                """)).containsSubsequence("[4/6] CREATE MATERIALIZED VIEW $.a", "[5/6] CREATE MATERIALIZED VIEW $.c",
                "[6/6] CREATE MATERIALIZED VIEW $.b");
        assertThat(folder.ask("SELECT count() FROM $.fin")).isEqualTo("2");
    }

    @Test
    void aKeyTypeThatWouldChangeValuesCountsAsADrop() throws Exception {
        String table = "-- compare: no\nCREATE TABLE t (a UInt32, b UInt32) ORDER BY (a, b);";
        folder.apply(table);
        folder.sql("INSERT INTO $.t VALUES (300, 70000), (3, 80000)");
        String narrow = table.replace("a UInt32", "a UInt8").replace("b UInt32", "b UInt16");

        assertThat(folder.plan(narrow)).contains("REBUILD TABLE", "The rows that the new key or engine combines.",
                "1 values, which UInt8 cannot hold", "2 values, which UInt16 cannot hold", "add --allow-drop");
        assertThat(folder.apply(table.replace("UInt32", "UInt64"))).contains("REBUILD TABLE")
                .doesNotContain("cannot hold");
        folder.apply(narrow, "--allow-drop");
        assertThat(folder.ask("SELECT max(a) FROM $.t")).isEqualTo("44");
    }

    /** Returns the statement of a table {@code sink} whose rows leave the cluster. */
    private static String sink(String engine) {
        return engine.equals("Kafka") ? TestFolder.queue("sink", "id Int64", "CSV")
                : "CREATE TABLE sink (id Int64) ENGINE = IcebergLocal('${db}');\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"Kafka", "Iceberg"})
    void aViewThatWasDroppedByHandDoesNotSendItsHistoryAgain(String engine) throws Exception {
        String shared = sink(engine) + "CREATE MATERIALIZED VIEW other TO sink AS SELECT -id AS id FROM src;\n";
        applyWithRows(shared);
        String adding = SOURCE + shared
                + "-- history: add\nCREATE MATERIALIZED VIEW copy TO sink AS SELECT id FROM src;";
        folder.apply(adding);
        folder.sql("DROP VIEW $.copy");

        assertThat(folder.mistakesOf(adding)).contains("has been there before");
        assertThat(folder.plan(adding, "--overwrite")).contains("POPULATE");
    }

    @Test
    void aViewWhoseJobHasFailedDoesNotSendItsHistoryAgain() throws Exception {
        String shared = sink("Kafka") + "CREATE MATERIALIZED VIEW other TO sink AS SELECT -id AS id FROM src;\n";
        applyWithRows(shared);
        String adding = SOURCE + shared
                + "-- history: add\nCREATE MATERIALIZED VIEW copy TO sink AS SELECT id FROM src WHERE NOT throwIf(id = 2);";
        folder.write("schema.sql", adding);
        folder.run("apply", "--yes").expect(1);

        assertThat(folder.mistakesOf(adding)).contains("An earlier job of the view has failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Kafka", "Iceberg"})
    void theOnlyViewOfATopicOrLakeFollowsItsHistoryComment(String engine) throws Exception {
        String flag = "allow_populate_into_non_empty_table";
        String view = "CREATE MATERIALIZED VIEW copy TO sink AS SELECT id FROM src;";
        String tables = SOURCE + sink(engine);
        applyWithRows("");
        assertThat(folder.plan(tables + "-- history: keep\n" + view)).as("a new target").contains("POPULATE");
        folder.apply(tables);
        folder.sql("INSERT INTO $.sink VALUES (7)");

        assertThat(folder.plan(tables + view)).contains("POPULATE").doesNotContain(flag);
        assertThat(folder.plan(tables + "-- history: keep\n" + view)).doesNotContain("POPULATE");
        assertThat(folder.apply(tables + "-- history: add\n" + view)).contains("POPULATE", flag);
        folder.sql("DROP VIEW $.copy");
        assertThat(folder.mistakesOf(tables + "-- history: add\n" + view)).contains("has been there before");
    }
}
