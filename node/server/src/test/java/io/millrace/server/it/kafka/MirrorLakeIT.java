package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.pipe.PipeCommand;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.lake.iceberg.SmallCatalog;
import io.millrace.server.it.lake.LakeLines;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mirrored database gives each of its tables an Iceberg table, which pyiceberg reads. */
final class MirrorLakeIT {
    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ChangeTopics changes;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        changes = new ChangeTopics(broker);
        node = TestNode.alone(dir.resolve("data"), """
                user_files_path: %s
                test: {failpoints: true, arm: ['lake.1.after=error@0.3/1']}
                users: {default: {access_management: 1, named_collection_control: 1}}
                profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
                """.formatted(Files.createDirectory(dir.resolve("files"))));
    }

    @AfterAll
    static void stop() {
        changes.close();
        node.close();
        broker.close();
    }

    private static void awaitLake(String table, String... rows) throws Exception {
        changes.flush();
        node.await("SELECT * EXCEPT (_cdc_version, _cdc_deleted) FROM shop." + table + " ORDER BY id"
                + LakeLines.LIKE_PYTHON, String.join("\n", rows));
        node.await("SELECT lake_as_of > " + node.ask("SELECT toUnixTimestamp(now())")
                + ", lake_error FROM shop._status WHERE table = '" + table + "' FORMAT CSV", "1,\"\"");
        assertThat(LakeLines.of(dir.resolve("files/lake/shop").resolve(table))).containsExactlyInAnyOrder(rows);
    }

    @Test
    void followsNewTablesColumnsKeysAndTruncate() throws Exception {
        LakeLines.assumeInstalled();
        for (String table : List.of("a", "b", "log")) {
            broker.createTopic("shop.public." + table, 1);
        }
        IntStream.range(0, 3).forEach(id -> changes.send("shop.public.a", 'c', id, "'x':" + 10 * id));
        changes.send("shop.public.log", "", 'c', "{'line':'one'}", "");
        changes.pipe(node, "shop.public.*", ", lake = 'lake/', kafka_mirror_lake_interval_seconds = 1");
        awaitLake("a", "0\t0", "1\t10", "2\t20");
        node.await("SELECT state, lake_error LIKE '%has no key%' FROM shop._status WHERE topic = 'shop.public.log'",
                "running\t1");

        changes.send("shop.public.b", 'c', 1, "");
        changes.send("shop.public.a", 'd', 0, "");
        changes.send("shop.public.a", 'u', 1, "'y':11");
        changes.flush();
        node.await("SELECT state FROM shop._status WHERE table = 'a'", "question");
        node.run("SYSTEM ANSWER MIRROR shop.a 'rename x to y'");
        changes.send("shop.public.a", 'c', 3, "'y':30,'note':'new'");
        awaitLake("a", "1\t11\tNone", "2\t20\tNone", "3\t30\tnew");
        awaitLake("b", "1");

        changes.send("shop.public.a", "{'y':20}", 'u', "{'id':4,'y':20,'note':'moved'}", "");
        changes.send("shop.public.b", "", 't', "null", "");
        changes.send("shop.public.b", 'c', 2, "");
        awaitLake("a", "1\t11\tNone", "3\t30\tnew", "4\t20\tmoved");
        awaitLake("b", "2");
        assertThat(node.ask("SELECT create_table_query FROM system.tables WHERE name = '_a_lake'"))
                .contains("ORDER BY y");
        node.run("DROP DATABASE shop");
    }

    @Test
    void pipeEndsOnlyWhenTheLakeHasTheRowsOfTheTopics() throws Exception {
        LakeLines.assumeInstalled();
        broker.createTopic("bank.public.accounts", 3);
        IntStream.range(0, 300).forEach(id -> changes.send("bank.public.accounts", 'c', id, ""));
        changes.flush();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(text, true, StandardCharsets.UTF_8);

        int status = PipeCommand.run(new String[] {"--port", String.valueOf(node.httpPort()), broker.bootstrap(),
            "bank.public.*", "--lake", "lake/", "--set", "kafka_mirror_lake_interval_seconds=86400", "--create"}, both,
                both);
        node.run("DROP DATABASE bank SYNC");

        assertThat(text.toString(StandardCharsets.UTF_8)).contains("1 of 1 tables are in the lake");
        assertThat(status).isZero();
        assertThat(LakeLines.of(dir.resolve("files/lake/bank/accounts"))).hasSize(300);
    }

    @Test
    void aDirectoryOnSeveralNodesIsRefusedWithAStatementThatAllowsIt(@TempDir Path own) throws Exception {
        broker.createTopic("club.public.members", 1);
        changes.send("club.public.members", 'c', 1, "'name':'Ada'");
        try (ShardedCluster two = ShardedCluster.of(own, "user_files_path: " + dir.resolve("files") + "\n", 2)) {
            TestNode first = two.node("s1r1");
            changes.pipe(first, "club.public.*", ", lake = 'lake/', kafka_mirror_lake_interval_seconds = 1");
            String advice = "SELECT extract(lake_error, 'ALTER TABLE .*') FROM club._status";
            first.await(advice, "ALTER TABLE club._topics MODIFY SETTING kafka_mirror_lake_shared_directory = 1");

            first.run(first.ask(advice));

            first.await("SELECT name FROM file('lake/club/members/data/**/*.parquet', Parquet, 'name String')", "Ada");
        }
    }

    @Test
    void aKeyThatTheLakeHasAsTextKeepsItsView() throws Exception {
        broker.createTopic("vault.public.coins", 1);
        String id = "{'type':'bytes','name':'org.apache.kafka.connect.data.Decimal','field':'id','optional':false,"
                + "'parameters':{'scale':'0','connect.decimal.precision':'50'}}";
        String row = "{'type':'struct','optional':true,'fields':[" + id + "],'field':'after'}";
        changes.sendJson("vault.public.coins",
                "{'schema':{'type':'struct','fields':[" + id + "]},'payload':{'id':'Bw=='}}",
                "{'schema':{'type':'struct','fields':[" + row + "]},'payload':{'after':{'id':'Bw=='},"
                        + "'source':{'ts_ms':1,'lsn':1},'op':'c','ts_ms':1}}");
        changes.pipe(node, "vault.public.*", ", lake = 'lake/', kafka_mirror_lake_interval_seconds = 1");
        node.await("SELECT type FROM system.columns WHERE database = 'vault' AND table = '_coins_lake'", "String");

        // The mirror looks at its lake every three seconds, so this view has outlived two looks.
        node.await("SELECT dateDiff('second', metadata_modification_time, now()) > 7 FROM system.tables"
                + " WHERE database = 'vault' AND name = '_coins_lake_view'", "1");
        node.run("DROP DATABASE vault");
    }

    @Test
    void keepsTheSettingsOfACatalogInANamedCollection() throws Exception {
        broker.createTopic("firm.public.staff", 1);
        changes.send("firm.public.staff", 'c', 1, "'name':'Ada'");
        try (SmallCatalog catalog = new SmallCatalog("file:" + dir.resolve("files/house"))) {
            changes.pipe(node, "firm.public.*",
                    ", lake = 'house/', iceberg_format_version = 3, kafka_mirror_lake_interval_seconds = 1, storage_catalog_url = '"
                            + catalog.url() + "', storage_catalog_credential = 'id:" + SmallCatalog.SECRET + "'");
            node.await("SELECT name FROM file('house/firm/staff/data/**/*.parquet', Parquet, 'name String')", "Ada");
            node.await("SELECT isNotNull(lake_as_of), empty(lake_error) FROM firm._status", "1\t1");
            assertThat(node.ask("SELECT create_table_query FROM system.tables WHERE database = 'firm'"))
                    .contains("IcebergLocal(firm_lake)")
                    .doesNotContain(SmallCatalog.SECRET);
            node.run("DROP DATABASE firm");
        }
    }
}
