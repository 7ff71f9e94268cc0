package io.millrace.clustertests.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Distribution;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;

/** {@code millrace test}, through the start script. */
final class FolderTestIT {
    private static final String OLD = """
            CREATE DATABASE shop;
            CREATE TABLE queue (id UInt32, amount UInt32) ENGINE = Kafka('${brokers}', 'orders', 'shop', 'JSONEachRow')
            SETTINGS kafka_handle_error_mode = 'dead_letter_queue', kafka_security_protocol = 'sasl_ssl', kafka_sasl_password = 'secret';
            CREATE TABLE orders (id UInt32, amount UInt32) ENGINE = MergeTree ORDER BY id;
            CREATE MATERIALIZED VIEW loader TO orders AS SELECT id, amount FROM queue;
            """;
    private static final String ELSEWHERE = """
            CREATE TABLE lake (id Int64) ENGINE = IcebergS3('http://${brokers}/lake/orders', 'key', 'secret');
            CREATE MATERIALIZED VIEW to_lake TO lake AS SELECT id FROM orders;
            CREATE TABLE cache (id UInt32, amount UInt32) ENGINE = Redis('${brokers}') PRIMARY KEY id;
            CREATE MATERIALIZED VIEW to_cache TO cache AS SELECT * FROM orders;
            CREATE DICTIONARY names (id UInt64, name String) PRIMARY KEY id SOURCE(HTTP(URL 'http://${brokers}/names' FORMAT 'CSV')) LIFETIME(0) LAYOUT(FLAT());
            CREATE TABLE visits_queue (page String) ENGINE = Kafka(production) SETTINGS kafka_topic_list = 'visits', kafka_group_name = 'shop',
                kafka_format = 'AvroConfluent', format_avro_schema_registry_url = 'http://${brokers}';
            CREATE TABLE relay (page String) ENGINE = Kafka('${brokers}', 'relay', 'shop', 'CSV');
            CREATE MATERIALIZED VIEW relaying TO relay AS SELECT page FROM visits_queue;
            CREATE MATERIALIZED VIEW visits ENGINE = MergeTree ORDER BY page AS SELECT page FROM relay;
            CREATE MATERIALIZED VIEW a_top REFRESH EVERY 1 DAY ENGINE = Memory AS SELECT max(n) AS n FROM pages;
            CREATE MATERIALIZED VIEW pages REFRESH EVERY 1 DAY ENGINE = Memory AS SELECT page, count() AS n FROM visits GROUP BY page;
            CREATE DATABASE mirror ENGINE = Debezium('${brokers}', 'pg.public.*') SETTINGS kafka_mirror_source = 'postgres';
            """;

    @TempDir
    private Path dir;

    private record Outcome(int status, String text) {}

    private void write(String path, String text) throws IOException {
        Files.createDirectories(dir.resolve(path).getParent());
        Files.writeString(dir.resolve(path), text);
    }

    private void writeFolder(String name, String schema, int port) throws IOException {
        write(name + "/millrace.yaml", "name: shop\ndatabase: shop\nvariables:\n  brokers: 127.0.0.1:" + port + "\n");
        write(name + "/schema.sql", schema);
        write(name + "/fixtures/orders.jsonl",
                "{\"id\":1,\"amount\":5}\r\n{broken\r\n{\"id\":2,\"amount\":7}\r\n{\"id\":3,\"amount\":9}\r\n");
    }

    private Outcome test(String... arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                Stream.concat(Stream.of(Distribution.find().script().toString(), "test"), Stream.of(arguments))
                        .toList())
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), text);
    }

    @Test
    @Timeout(600)
    void itStoresTheAnswersOfAllKindsOfPipelineAndReachesNothingThatTheFilesName() throws Exception {
        try (ServerSocketChannel production = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            int port = production.socket().getLocalPort();
            writeFolder("shop", OLD + ELSEWHERE, port);
            write("shop/fixtures/dictionaries/shop.names", "1,Ann\n");
            write("shop/fixtures/visits.avsc",
                    "{\"type\":\"record\",\"name\":\"Visit\",\"fields\":[{\"name\":\"page\",\"type\":\"string\"}]}");
            write("shop/fixtures/visits.jsonl", "{\"page\":\"home\"}\n{\"page\":\"home\"}\n{\"page\":\"cart\"}\n");
            write("shop/fixtures/pg.public.users.kv",
                    "{\"id\":1}\t{\"before\":null,\"after\":{\"id\":1,\"age\":30},\"op\":\"r\",\"ts_ms\":1700000000000,\"source\":"
                            + "{\"connector\":\"postgresql\",\"ts_ms\":1700000000000,\"snapshot\":\"last\",\"schema\":\"public\",\"table\":\"users\",\"lsn\":100}}\n");
            write("shop/tests/all.sql", """
                    SELECT sum(amount) AS amount, (SELECT count() FROM system.dead_letter_queue) AS letters, (SELECT count() FROM cache) AS cached,
                        dictGet('names', 'name', toUInt64(1)) AS name, (SELECT n FROM a_top) AS top, (SELECT age FROM mirror.users) AS age FROM orders;
                    """);
            write("shop/tests/topics.sql", "SELECT * FROM kafkaTopics('127.0.0.1:" + port + "')");
            write("shop/tests/objects.sql", "SELECT * FROM s3('http://127.0.0.1:" + port + "/b/k.csv', NOSIGN)");

            Outcome outcome = test("shop", "--update");

            assertThat(outcome.text()).contains("ok    all", "FAIL  topics", "FAIL  objects", "1 stored, 2 failed");
            assertThat(dir.resolve("shop/tests/all.tsv"))
                    .hasContent("amount\tletters\tcached\tname\ttop\tage\n21\t1\t3\tAnn\t2\t30\n");
            assertThat(production.configureBlocking(false)).isSameAs(production);
            assertThat(production.accept()).as("a connection to what the files name").isNull();
        }
    }

    @Test
    @Timeout(600)
    void itTriesAMigrationInTheMiddleOfTheMessagesAndShowsWhatDiffers() throws Exception {
        writeFolder("old", OLD, 1);
        writeFolder("new",
                OLD.replace("CREATE MATERIALIZED", "-- history: keep\nCREATE MATERIALIZED")
                        .replace("id, amount FROM", "id, amount * 2 AS amount FROM")
                        .replace("ORDER BY id", "ORDER BY (amount, id)"),
                1);
        write("new/tests/amounts.sql", "SELECT id, amount FROM orders ORDER BY id");
        write("new/tests/amounts.tsv", "id\tamount\r\n1\t10\r\n2\t14\r\n3\t18");
        write("new/tests/count.sql", "SELECT count() AS n FROM orders");
        write("new/tests/count.tsv", "n\n3\n");

        Outcome outcome = test("new", "--from", "old", "--junit", "report.xml");

        assertThat(outcome.status()).as(outcome.text()).isEqualTo(1);
        assertThat(outcome.text()).contains("REBUILD TABLE", "FAIL  amounts", "- 1 | 10", "+ 1 | 5", "ok    count")
                .doesNotContain("2 | 14");
        Element suite = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(dir.resolve("report.xml").toFile())
                .getDocumentElement();
        assertThat(List.of(suite.getAttribute("tests"), suite.getAttribute("failures"))).containsExactly("2", "1");
    }
}
