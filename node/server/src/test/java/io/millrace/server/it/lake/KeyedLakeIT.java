package io.millrace.server.it.lake;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Incremental views on two shards write to Iceberg tables in a shared directory, and pyiceberg reads them. */
final class KeyedLakeIT {
    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        LakeLines.assumeInstalled();
        cluster = ShardedCluster.of(dir,
                "user_files_path: " + Files.createDirectory(dir.resolve("files"))
                        + "\nusers: {default: {access_management: 1}}\ntest: {failpoints: true}\nbackups: {allowed_path: "
                        + dir.resolve("backups") + "}\n",
                1, 1);
        node = cluster.nodes().getFirst();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Makes a database with 100 orders, a lake and its view. */
    private static void shop(String name, String lakeClauses) throws Exception {
        node.run("CREATE DATABASE " + name, """
                CREATE TABLE %s.stored (id Int32, note String, version UInt64, gone UInt8)
                ENGINE = ReplacingMergeTree(version, gone) ORDER BY id""".formatted(name),
                "CREATE TABLE %1$s.orders AS %1$s.stored ENGINE = Distributed(default, %1$s, stored, id)"
                        .formatted(name),
                "INSERT INTO %s.orders SELECT number, 'new', 1, 0 FROM numbers(100)".formatted(name),
                "CREATE TABLE %1$s.lake (id Int32, note String) ENGINE = IcebergLocal('%1$s') %2$s iceberg_shared_directory = 1"
                        .formatted(name, lakeClauses),
                "CREATE MATERIALIZED VIEW %1$s.view REFRESH EVERY 1 YEAR INCREMENTAL TO %1$s.lake AS SELECT * EXCEPT (version, gone) FROM %1$s.orders"
                        .formatted(name));
        assertThat(refresh(name)).isEmpty();
    }

    /** Returns the error. */
    private static String refresh(String name) throws Exception {
        node.run("SYSTEM REFRESH VIEW " + name + ".view");
        return node.ask("SYSTEM WAIT VIEW " + name + ".view");
    }

    private static void assertEqual(String name) throws Exception {
        assertThat(refresh(name)).isEmpty();
        assertThat(LakeLines.of(dir.resolve("files").resolve(name))).containsExactlyInAnyOrderElementsOf(
                node.ask("SELECT * EXCEPT (version, gone) FROM " + name + ".orders FINAL" + LakeLines.LIKE_PYTHON)
                        .lines()
                        .toList());
    }

    /** Returns how many times all rows have been written. */
    private static long rewrites(String name) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("files").resolve(name))) {
            return files.filter(file -> file.endsWith("after-0-0.parquet")).count();
        }
    }

    @ParameterizedTest
    @CsvSource({"small, '', 2", "large, 'iceberg_file_bytes = 268435456,', 1"})
    void endsItsFilesSoonerThanATableWithoutAKeyUnlessItHasTheSetting(String name, String setting, long fileCount)
            throws Exception {
        node.run("CREATE DATABASE " + name,
                "CREATE TABLE " + name + ".stored (id Int32) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO " + name + ".stored SELECT number FROM numbers(50000)",
                "CREATE TABLE %1$s.lake (id Int32, noise Array(Int64)) ENGINE = IcebergLocal('%1$s') ORDER BY id SETTINGS %2$s iceberg_shared_directory = 1"
                        .formatted(name, setting),
                "CREATE TABLE %1$s.orders AS %1$s.stored ENGINE = Distributed(default, %1$s, stored, id)"
                        .formatted(name),
                """
                        CREATE MATERIALIZED VIEW %1$s.view REFRESH EVERY 1 YEAR INCREMENTAL TO %1$s.lake
                        AS SELECT id, arrayMap(i -> toInt64(cityHash64(id, i)), range(150)) AS noise FROM %1$s.orders"""
                        .formatted(name));
        assertThat(node.ask("SYSTEM WAIT VIEW " + name + ".view")).isEmpty();
        try (Stream<Path> files = Files.walk(dir.resolve("files").resolve(name))) {
            assertThat(files.filter(file -> file.toString().endsWith(".parquet")).count()).as("files for 60 MB")
                    .isEqualTo(fileCount);
        }
        node.run("DROP DATABASE " + name + " SYNC");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void followsUpdatesAndDeletesThroughAFailureAtEachStep(int formatVersion) throws Exception {
        String name = "v" + formatVersion;
        shop(name, "PARTITION BY icebergBucket(2, id) ORDER BY id SETTINGS iceberg_format_version = " + formatVersion
                + ",");
        int id = 0;
        for (String step : List.of(UpsertFailpoints.BEFORE_PROGRESS, UpsertFailpoints.AFTER_DELETES,
                UpsertFailpoints.AFTER_ROWS, UpsertFailpoints.AFTER_COMMIT)) {
            id++;
            node.run("INSERT INTO %s.orders VALUES (%d, 'paid', 2, 0), (%d, '', 2, 1), (%d, 'later', 2, 0)"
                    .formatted(name, id, id + 50, id + 100));
            AdminRun.of(node, "failpoint", "arm", step + "=error@every").expect(0);
            try {
                node.run("SYSTEM START VIEW " + name + ".view", "SYSTEM REFRESH VIEW " + name + ".view");
                node.await("SELECT exception LIKE '%" + step + "%' FROM system.view_refreshes WHERE database = '" + name
                        + "'", "1");
                node.run("SYSTEM STOP VIEW " + name + ".view");
            } finally {
                AdminRun.of(node, "failpoint", "disarm", step).expect(0);
            }
        }
        node.run("SYSTEM START VIEW " + name + ".view");
        assertEqual(name);
        assertThat(rewrites(name)).isOne();
        for (TestNode each : cluster.nodes()) {
            each.run("TRUNCATE TABLE " + name + ".stored");
        }
        assertEqual(name);
    }

    @Test
    void followsTheColumnsOfItsView() throws Exception {
        shop("columns", "ORDER BY id SETTINGS");
        alter("ADD COLUMN cents Nullable(Int32)");
        node.run("INSERT INTO columns.orders (id, note, version, cents) VALUES (1, 'paid', 2, 250)");
        assertEqual("columns");
        alter("MODIFY COLUMN cents Nullable(Int64)");
        alter("MODIFY COLUMN note Nullable(String)");
        node.run("INSERT INTO columns.orders (id, note, version, cents) VALUES (2, NULL, 2, 5000000000)");
        assertEqual("columns");
        alter("DROP COLUMN note");
        assertEqual("columns");
        assertThat(rewrites("columns")).isOne();

        alter("RENAME COLUMN cents TO total");
        alter("ADD COLUMN huge Int128 DEFAULT 7 FIRST");
        assertEqual("columns");
        alter("MODIFY COLUMN total Nullable(String)");
        assertEqual("columns");
        assertThat(node.ask("SELECT name, type FROM system.columns WHERE database = 'columns' AND table = 'lake'"))
                .isEqualTo("huge\tString\nid\tInt32\ntotal\tNullable(String)");
    }

    @Test
    void followsTheNamesOfAnEnumInItsKeyAndAWiderTypeInANullableColumn() throws Exception {
        node.run("CREATE DATABASE names",
                "CREATE TABLE names.t (kind Enum8('a' = 1), n Int32) ENGINE = ReplacingMergeTree ORDER BY kind",
                "INSERT INTO names.t VALUES (1, 5)",
                "CREATE TABLE names.lake (kind Enum8('a' = 1), n Nullable(Int32)) ENGINE = IcebergLocal('names') ORDER BY kind SETTINGS iceberg_shared_directory = 1",
                "CREATE MATERIALIZED VIEW names.view REFRESH EVERY 1 YEAR INCREMENTAL TO names.lake AS SELECT * FROM names.t",
                "SYSTEM WAIT VIEW names.view",
                "ALTER TABLE names.t MODIFY COLUMN kind Enum8('b' = 1), MODIFY COLUMN n Int64");
        assertThat(refresh("names")).isEmpty();
        assertThat(LakeLines.of(dir.resolve("files/names"))).containsExactly("b\t5");
    }

    private static void alter(String action) throws Exception {
        node.run("ALTER TABLE columns.stored " + action, "ALTER TABLE columns.orders " + action);
    }

    @Test
    void theViewGoesOnWhileTheLakeIsAwayOrCannotHoldAValue() throws Exception {
        shop("away", "ORDER BY id SETTINGS");
        Path away = Files.move(dir.resolve("files/away"), dir.resolve("elsewhere"));
        node.run("INSERT INTO away.orders VALUES (1, 'paid', 2, 0), (2, '', 2, 1), (3, unhex('FF'), 2, 0)");
        assertThat(refresh("away")).contains("does not exist");
        assertThat(node.ask("SELECT count(), countIf(note = 'paid') FROM away.view")).isEqualTo("99\t1");
        Files.move(away, dir.resolve("files/away"));
        assertThat(refresh("away")).contains("is not UTF-8", "id = 3");
        node.run("INSERT INTO away.orders VALUES (3, 'mended', 3, 0)");
        assertEqual("away");
        assertThat(rewrites("away")).isOne();
    }

    @Test
    void aColumnOfBytesBecomesBinaryByTheSettingThatTheErrorNames() throws Exception {
        shop("bytes", "ORDER BY id SETTINGS");
        node.run("INSERT INTO bytes.orders VALUES (3, unhex('FF'), 2, 0)");
        String setting = "iceberg_binary_columns = 'note'";
        assertThat(refresh("bytes")).contains("is not UTF-8", setting, "id = 3");
        assertThat(node.ask("ALTER TABLE bytes.lake MODIFY SETTING iceberg_binary_columns = 'note; id'"))
                .contains("Code: 36", "with commas between them");
        assertThat(node.ask(
                "CREATE TABLE bytes.parted (id Int32, note String) ENGINE = IcebergLocal('parted') PARTITION BY note ORDER BY id"
                        + " SETTINGS iceberg_shared_directory = 1, " + setting))
                .contains("Code: 36", "is partitioned by it");

        node.run("ALTER TABLE bytes.lake MODIFY SETTING " + setting);
        assertThat(refresh("bytes")).isEmpty();
        node.run("INSERT INTO bytes.orders VALUES (4, unhex('FE'), 2, 0)");
        assertThat(refresh("bytes")).isEmpty();

        assertThat(LakeLines.of(dir.resolve("files/bytes"))).hasSize(100)
                .contains("2\tb'new'", "3\tb'\\\\xff'", "4\tb'\\\\xfe'");
        assertThat(rewrites("bytes")).isEqualTo(2);
    }

    @Test
    void theDefinerOfAViewNeedsTheGrantsToReplaceAllRows() throws Exception {
        shop("owned", "ORDER BY id SETTINGS");
        String view = "CREATE MATERIALIZED VIEW owned.view REFRESH EVERY 1 YEAR INCREMENTAL TO owned.lake DEFINER = clerk AS SELECT id, note FROM owned.orders";
        node.run("DROP VIEW owned.view", "CREATE USER clerk IDENTIFIED BY 'secret'",
                "GRANT SELECT, INSERT ON owned.* TO clerk");
        assertThat(node.ask(view)).contains("Code: 497", "TRUNCATE ON owned.lake");

        node.run("GRANT TRUNCATE ON owned.lake TO clerk", view);
        assertEqual("owned");
    }

    @Test
    void aNewViewReplacesTheRowsButANewTableAsksFirst() throws Exception {
        shop("again", "ORDER BY id SETTINGS");
        String view = "CREATE MATERIALIZED VIEW again.view REFRESH EVERY 1 YEAR INCREMENTAL TO again.lake AS SELECT id, note FROM again.orders";
        node.run("DROP VIEW again.view", "INSERT INTO again.orders VALUES (1, '', 2, 1)", view);
        assertEqual("again");
        String successor = "iceberg_previous_writers = '"
                + node.ask("SELECT uuid FROM system.tables WHERE database = 'again' AND name = 'lake'") + "'";
        node.run("DROP VIEW again.view", "DROP TABLE again.lake",
                "CREATE TABLE again.lake (id Int32, note String) ENGINE = IcebergLocal('again') ORDER BY id SETTINGS iceberg_shared_directory = 1",
                "INSERT INTO again.orders VALUES (2, '', 2, 1)", view);
        assertThat(refresh("again")).contains("has rows that this table has not written", successor);
        node.run("ALTER TABLE again.lake MODIFY SETTING " + successor);
        assertEqual("again");
    }

    @Test
    void aRestoredTableTakesTheLakeBackToTheBackupWhenItMay() throws Exception {
        shop("back", "ORDER BY id SETTINGS");
        String successor = "iceberg_previous_writers = '"
                + node.ask("SELECT uuid FROM system.tables WHERE database = 'back' AND name = 'lake'") + "'";
        assertThat(node.ask("BACKUP DATABASE back TO File('back')")).contains("BACKUP_CREATED");
        node.run("INSERT INTO back.orders VALUES (1, 'paid', 2, 0), (200, 'later', 2, 0)");
        assertThat(refresh("back")).isEmpty();
        node.run("DROP DATABASE back SYNC");
        assertThat(node.ask("RESTORE DATABASE back FROM File('back')")).contains("RESTORED");
        assertThat(refresh("back")).contains(successor);
        node.run("ALTER TABLE back.lake MODIFY SETTING " + successor);
        assertEqual("back");
    }

    @Test
    void saysWhatIsWrongWithAStatement() throws Exception {
        shop("wrong", "ORDER BY id SETTINGS");
        String view = "CREATE MATERIALIZED VIEW wrong.second REFRESH EVERY 1 YEAR INCREMENTAL TO wrong.%s AS SELECT id, note FROM wrong.orders";
        node.run(
                "CREATE TABLE wrong.log (id Int32, note String) ENGINE = IcebergLocal('log') SETTINGS iceberg_shared_directory = 1",
                "CREATE TABLE wrong.narrow (id Int16, more String) ENGINE = IcebergLocal('narrow') ORDER BY id SETTINGS iceberg_shared_directory = 1");
        assertThat(node.ask(view.formatted("log"))).contains("Code: 36", "Create it with ORDER BY (id)");
        assertThat(node.ask(view.formatted("lake"))).contains("Code: 36", "Another view writes");
        String alter = "ALTER TABLE wrong.narrow DROP COLUMN more, MODIFY COLUMN id Int32, ADD COLUMN note String AFTER id";
        assertThat(node.ask(view.formatted("narrow"))).contains("Code: 122", alter);
        node.run(alter, view.formatted("narrow"), "SYSTEM WAIT VIEW wrong.second");
        assertThat(node.ask("INSERT INTO wrong.lake VALUES (1, '')")).contains("Code: 48", "has ORDER BY");
        assertThat(node.ask("CREATE MATERIALIZED VIEW wrong.plain TO wrong.lake AS SELECT id, note FROM wrong.stored"))
                .contains("Code: 48", "has ORDER BY");
    }
}
