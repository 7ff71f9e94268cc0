package io.millrace.server.it.lake;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.NoticeHeader;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.lake.iceberg.SmallCatalog;
import io.millrace.server.main.TestNode;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3Store;
import io.millrace.storage.s3.SeaweedFs;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
                backups: {allowed_path: %s}
                profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
                """.formatted(Files.createDirectory(dir.resolve("files")), dir.resolve("backups")));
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
        assertThat(node.ask("DROP TABLE local")).contains("A view still writes",
                "First run DETACH TABLE default.local_queue");

        Files.move(away, dir.resolve("files/local"));
        node.run("ALTER TABLE local RESET SETTING iceberg_outbox_max_blocks");
        node.await("SELECT sum(next_offset) FROM system.kafka_ledger WHERE table = 'local_queue'", "3");
        node.run("DROP VIEW local_view", "DROP TABLE local SYNC");
        assertThat(node.ask(rows)).isEqualTo("1\t\\N\n2\t\\N\n3\tc\n4\td");
    }

    @Test
    void aLakeGetsTheHistoryOfATableOnce() throws Exception {
        String populate = "CREATE MATERIALIZED VIEW to_lake TO filled POPULATE AS SELECT id FROM history";
        node.run(
                "CREATE TABLE history ENGINE = MergeTree ORDER BY id AS SELECT toInt64(number) AS id FROM numbers(1000)",
                "CREATE TABLE filled (id Int64) ENGINE = IcebergLocal('filled')", populate,
                "INSERT INTO history VALUES (1000)", "SYSTEM FLUSH OUTBOX filled", "DROP VIEW to_lake");

        assertThat(node.ask(populate)).contains("Code: 36", "default.filled has rows");
        assertThat(node.ask("SELECT count(), uniqExact(id) FROM file('filled/data/**/*.parquet')"))
                .isEqualTo("1001\t1001");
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
            aCatalogTakesRowsAndNoLoginGoesElsewhere(s3);
            theSettingsOfS3HaveTheirEffectOrAreRefused(s3);
        }
    }

    private static void theSettingsOfS3HaveTheirEffectOrAreRefused(SeaweedFs s3) throws Exception {
        String insert = "INSERT INTO FUNCTION s3(house, filename = 'big', format = RowBinary) SELECT number FROM numbers(700000)";
        assertThat(node.ask("s3_strict_upload_part_size=1", insert)).contains("s3_strict_upload_part_size is 1");
        assertThat(node.ask("s3_uri_style=virtual_hosted", insert)).contains("must begin with the bucket");
        assertThat(node.ask("s3_uri_style=path&s3_strict_upload_part_size=5242880&s3_check_objects_after_upload=1",
                insert)).isEmpty();
        try (S3Store house = new S3Store(S3Address.parse(s3.url("house")),
                new S3Login.Keys(SeaweedFs.KEY, SeaweedFs.SECRET, ""),
                Optional.empty(), S3Options.USUAL, S3Limits.USUAL)) {
            assertThat(house.find("big").orElseThrow().version()).as("the tag of two pieces").endsWith("-2");
        }
        assertThat(node.ask("s3_uri_style=virtual_hosted", "CREATE TABLE styled (id Int64) ENGINE = IcebergS3(house)"))
                .contains("s3_uri_style is not supported for Iceberg");
        assertThat(node.ask("s3_allow_server_credentials_in_user_queries=1",
                "SELECT * FROM s3('" + s3.url("house/big") + "')"))
                .contains("s3_allow_server_credentials_in_user_queries = 1 is not supported");
        node.run("CREATE NAMED COLLECTION keyed AS url = '" + s3.url("house")
                + "', server_side_encryption_kms_key_id = 'k'");
        assertThat(node.ask(insert.replace("house", "keyed")))
                .contains("server_side_encryption_kms_key_id is not supported in a named collection");
    }

    private static void aCatalogTakesRowsAndNoLoginGoesElsewhere(SeaweedFs s3) throws Exception {
        try (SmallCatalog catalog = new SmallCatalog("s3://backups/house")) {
            catalog.refusesVending = true;
            catalog.tableConfig = Map.of("s3.access-key-id", "reader", "s3.secret-access-key", "of no use");
            node.run("""
                    CREATE NAMED COLLECTION house AS url = '%s', access_key_id = '%s', secret_access_key = '%s', storage_catalog_type = 'rest',
                        storage_catalog_url = '%s', storage_catalog_credential = 'id:%s'"""
                    .formatted(s3.url("house"), SeaweedFs.KEY, SeaweedFs.SECRET, catalog.url(), SmallCatalog.SECRET),
                    "CREATE TABLE listed (id Int64) ENGINE = IcebergS3(house)", "INSERT INTO listed VALUES (1)",
                    "RENAME TABLE listed TO renamed", "INSERT INTO renamed VALUES (2)");
            assertThat(node.ask("SELECT sum(id) FROM s3(house, filename = 'default/listed/data/**.parquet')"))
                    .isEqualTo("3");

            assertThat(catalog.tokenCount).as("for CREATE, and for all commits").hasValue(2);
            catalog.refusesVending = false;
            catalog.tableConfig = Map.of();

            String create = "CREATE TABLE lent (id Int64) ENGINE = IcebergS3(%s) SETTINGS iceberg_table_name = 'a.b.c' %s";
            String elsewhere = "house, url = '" + s3.url("other") + "'";
            assertThat(node.ask(create.formatted(elsewhere, ""))).contains("Code: 497", "credentials");
            assertThat(node.ask(create.formatted(elsewhere + ", no_sign_request = 1", ""))).contains("Code: 497",
                    "login");
            assertThat(node.ask(create.formatted("house", ", storage_catalog_url = '" + catalog.url() + "/'")))
                    .contains("status 401: wrong: null");

            String own = ", storage_catalog_type = 'rest', storage_catalog_url = '" + catalog.url()
                    + "', storage_auth_header = 'Bearer token-1'";
            assertThat(node.ask(create.formatted("'" + s3.url("house") + "'", own))).contains("Code: 497",
                    "does not use its own credentials");
            catalog.tableConfig = Map.of("s3.access-key-id", SeaweedFs.KEY, "s3.secret-access-key", SeaweedFs.SECRET);
            node.run(create.formatted("'" + s3.url("house") + "'", own), "INSERT INTO lent VALUES (3)");
            assertThat(node.ask("SHOW CREATE lent")).doesNotContain("token-1");
        }
    }

    @Test
    void aRestoreSendsTheRowsThatWaitedWithTheColumnsThatTheyHad() throws Exception {
        node.run("CREATE DATABASE d", "CREATE TABLE d.lake (id Int64) ENGINE = IcebergLocal('restored')",
                "CREATE TABLE d.source (id Int64) ENGINE = Null",
                "CREATE MATERIALIZED VIEW d.view TO d.lake AS SELECT id FROM d.source",
                "INSERT INTO d.source VALUES (1)", "ALTER TABLE d.lake ADD COLUMN s String DEFAULT 'x'",
                "INSERT INTO d.source VALUES (2)", "BACKUP DATABASE d TO File('d') FORMAT Null",
                "DROP DATABASE d SYNC SETTINGS iceberg_discard_unsent_rows = 1");
        assertThat(node.ask("RESTORE DATABASE d FROM File('d')")).contains("Code: 608", "the 2 rows that waited");
        node.run("RESTORE DATABASE d FROM File('d') SETTINGS allow_duplicates = 1 FORMAT Null",
                "SYSTEM FLUSH OUTBOX d.lake");
        assertThat(node.ask("SELECT id, s FROM file('restored/data/**/*.parquet') ORDER BY id"))
                .isEqualTo("1\t\\N\n2\tx");
    }

    private static List<String> noticesOf(String statement) throws Exception {
        HttpResponse<String> answer = node.send("", statement);
        assertThat(answer.body()).isEmpty();
        return answer.headers().allValues(NoticeHeader.NAME).stream().map(NoticeHeader::decode).toList();
    }

    @Test
    void aLakeIsMadeAgainWithoutAHoleAndAViewThatGoesAloneGivesANotice() throws Exception {
        pipe("holed", "IcebergLocal('holed')", "");
        node.run("CREATE MATERIALIZED VIEW holed_copy ENGINE = MergeTree ORDER BY id AS SELECT * FROM holed_queue");
        send("holed", "{\"id\": 1}");
        node.await(outbox("holed", "unsent_rows"), "1");

        assertThat(node.ask("DROP TABLE holed")).contains("DETACH TABLE default.holed_queue", "keep the view");
        node.run("DETACH TABLE holed_queue");
        send("holed", "{\"id\": 2}");
        node.run("DROP TABLE holed");
        assertThat(noticesOf("CREATE TABLE holed (id Int64) ENGINE = IcebergLocal('holed')")).isEmpty();
        node.run("ATTACH TABLE holed_queue");
        node.await(outbox("holed", "unsent_rows"), "1");
        node.run("SYSTEM FLUSH OUTBOX holed");
        assertThat(node.ask("SELECT id FROM file('holed/data/**/*.parquet') ORDER BY id")).isEqualTo("1\n2");

        assertThat(noticesOf("DETACH TABLE holed_view")).singleElement()
                .asString()
                .contains("default.holed_queue goes on reading");
        node.run("ATTACH TABLE holed_view");
        node.run("DETACH TABLE holed_copy");
        assertThat(noticesOf("DETACH TABLE holed_view")).as("the reading stops").isEmpty();
        node.run("ATTACH TABLE holed_view", "ATTACH TABLE holed_copy");
        assertThat(noticesOf("DROP VIEW holed_view")).singleElement()
                .asString()
                .contains("no longer reach the Iceberg table default.holed");
    }

    @Test
    void anotherGroupDoesNotAppendATopicAgainUnlessItIsAllowed() throws Exception {
        node.run("CREATE TABLE twice (id Int64) ENGINE = IcebergLocal('twice')", "INSERT INTO twice VALUES (0)");
        broker.createTopic("twice", 1);
        String queue = "CREATE OR REPLACE TABLE twice_queue (id Int64) ENGINE = Kafka('" + broker.bootstrap()
                + "', '%s', '%s', 'JSONEachRow')";
        String view = "CREATE MATERIALIZED VIEW twice_view TO twice AS SELECT * FROM twice_queue";
        node.run(queue.formatted("twice", "first"));
        assertThat(noticesOf(view)).singleElement().asString().contains("has rows already");
        node.run("DROP VIEW twice_view");
        assertThat(noticesOf(view)).isEmpty();

        assertThat(node.ask(queue.formatted("twice", "second"))).contains("Code: 36", "group 'first'",
                "iceberg_allow_repeated_rows");
        node.run("DROP VIEW twice_view", queue.formatted("^tw.*", "second"));
        assertThat(node.ask(view)).contains("group 'first'");
        node.run(queue.formatted("twice", "second"));
        assertThat(node.ask("iceberg_allow_repeated_rows=1", view)).isEmpty();
        node.run("DROP VIEW twice_view", view, "DROP VIEW twice_view", queue.formatted("twice", "third"),
                view + " SETTINGS iceberg_allow_repeated_rows = 1");
    }
}
