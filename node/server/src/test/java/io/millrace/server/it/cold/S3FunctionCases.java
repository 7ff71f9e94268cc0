package io.millrace.server.it.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import io.millrace.storage.s3.SeaweedFs;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The table function {@code s3} against SeaweedFS. Only the folder {@code own} has the node's credentials. */
final class S3FunctionCases {
    private final SeaweedFs weed;
    private final TestNode node;

    private S3FunctionCases(SeaweedFs weed, TestNode node) {
        this.weed = weed;
        this.node = node;
    }

    static void run(SeaweedFs weed, Path dir) throws Exception {
        try (TestNode node = TestNode.alone(dir.resolve("node"), """
                s3: {own: {endpoint: '%s', access_key_id: %s, secret_access_key: %s}}
                remote_url_allow_hosts: {host: 127.0.0.1}
                """.formatted(weed.url("own/"), SeaweedFs.KEY, SeaweedFs.SECRET))) {
            S3FunctionCases cases = new S3FunctionCases(weed, node);
            cases.whatIsWrittenByPartitionsIsReadByWildcards();
            cases.anObjectIsReplacedOnlyOnRequestAndNeverByAFailedInsert();
            cases.aMissingOrEmptyObjectIsSkippedOnlyAsTheSettingsSay();
            cases.credentialsGoOnlyWhereTheyBelong();
            cases.noAnswerShowsASecret();
            cases.aQueryStopsWhileTheServerIsSilent();
        }
    }

    private String s3(String key, String more) {
        return "s3('" + weed.url(key) + "', '" + SeaweedFs.KEY + "', '" + SeaweedFs.SECRET + "'" + more + ")";
    }

    private void whatIsWrittenByPartitionsIsReadByWildcards() throws Exception {
        node.run("INSERT INTO FUNCTION " + s3("rows/{_partition_id}/a.jsonl.gz", "")
                + " PARTITION BY p SELECT number AS n, ['a b', '100%', 'c+d', 'é'][n % 4 + 1] AS p FROM numbers(8)",
                "CREATE TABLE filled (p String, n UInt8) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO filled SELECT * FROM " + s3("rows/**", ""));
        assertThat(node.ask("SELECT _path, sum(n) FROM " + s3("rows/*/*.gz", "") + " GROUP BY 1 ORDER BY 2").lines())
                .containsExactly("backups/rows/a b/a.jsonl.gz\t4", "backups/rows/100%/a.jsonl.gz\t6",
                        "backups/rows/c+d/a.jsonl.gz\t8", "backups/rows/é/a.jsonl.gz\t10");
        assertThat(node.ask("SELECT count(), max(p), sum(n) FROM filled")).isEqualTo("8\té\t28");
        for (String folder : List.of("a b", "a%20b", "100%25", "c+d", "é")) {
            assertThat(node.ask("SELECT count() FROM " + s3("rows/" + folder + "/a.jsonl.gz", ""))).isEqualTo("2");
        }
        node.run("INSERT INTO FUNCTION " + s3("rows/{_partition_id}", ", CSV, 'w String'")
                + " PARTITION BY w VALUES ('bad')");
        String all = "SELECT sum(n) FROM " + s3("rows/**", ", JSONEachRow, 'n UInt8'");
        assertThat(node.ask(all)).contains("(in file backups/rows/bad)");
        assertThat(node.ask(all + " WHERE _file != 'bad'")).isEqualTo("28");
        assertThat(node.ask("SELECT * FROM " + s3("rows/none.csv", ""))).contains("Code: 499", "no object");
        assertThat(node.ask(
                "SELECT * FROM " + s3("rows/x*", ", CSV, 'a UInt8'") + " SETTINGS s3_throw_on_zero_files_match = 1"))
                .contains("Code: 107");
    }

    private void anObjectIsReplacedOnlyOnRequestAndNeverByAFailedInsert() throws Exception {
        String insert = "INSERT INTO FUNCTION " + s3("again/a.parquet", "") + " SETTINGS %s SELECT %d AS n";
        node.run(insert.formatted("s3_truncate_on_insert = 0", 1), insert.formatted("s3_truncate_on_insert = 1", 2),
                insert.formatted("s3_create_new_file_on_insert = 1", 3));
        assertThat(node.ask(insert.formatted("s3_truncate_on_insert = 0", 4))).contains("Code: 36", "exists already");
        String large = "INSERT INTO FUNCTION " + s3("again/large", ", RowBinary")
                + " SETTINGS min_insert_block_size_rows = 1,"
                + " max_block_size = 100 SELECT repeat('x', 10000) AS s FROM numbers(1200) WHERE NOT throwIf(number = %d)";
        assertThat(node.ask(large.formatted(1100))).contains("Code: 395");
        assertThat(node.ask("SELECT _file, n FROM " + s3("again/*", ", Parquet")).lines())
                .containsExactly("a.1.parquet\t3", "a.parquet\t2");
        assertThat(weed.openUploads("again/")).isEmpty();
        node.run(large.formatted(-1));
        assertThat(node.ask("SELECT sum(length(s)) FROM " + s3("again/l*", ", RowBinary, 's String'")))
                .isEqualTo("12000000");
    }

    private void aMissingOrEmptyObjectIsSkippedOnlyAsTheSettingsSay() throws Exception {
        node.run("INSERT INTO FUNCTION " + s3("gaps/a", ", Parquet") + " SELECT 7 AS n",
                "INSERT INTO FUNCTION " + s3("gaps/empty", ", CSV") + " SELECT 1 WHERE 0");
        String sum = "SELECT sum(n) FROM " + s3("gaps/%s", ", %s, 'n UInt8'") + " SETTINGS %s";
        assertThat(node.ask(sum.formatted("{a,b}", "Parquet", "s3_ignore_file_doesnt_exist = 0"))).contains("Code: 499",
                "no object backups/gaps/b");
        assertThat(node.ask(sum.formatted("{a,b,a,empty}", "Parquet", "s3_ignore_file_doesnt_exist = 1")))
                .isEqualTo("7");
        assertThat(node.ask(sum.formatted("b", "Parquet", "s3_ignore_file_doesnt_exist = 1"))).isEqualTo("0");
        assertThat(node.ask(sum.formatted("*", "Parquet", "s3_skip_empty_files = 0"))).contains("Code: 117",
                "gaps/empty");
        assertThat(node.ask(sum.formatted("empty", "CSV", "s3_skip_empty_files = 0"))).isEqualTo("0");
    }

    private void credentialsGoOnlyWhereTheyBelong() throws Exception {
        String bare = "s3('" + weed.url("%s") + "', CSV, 'n UInt8')";
        node.run("INSERT INTO FUNCTION " + bare.formatted("own/a.csv") + " VALUES (7)",
                "CREATE NAMED COLLECTION team AS url = '" + weed.url("own") + "', access_key_id = '" + SeaweedFs.KEY
                        + "', secret_access_key = '" + SeaweedFs.SECRET + "', format = 'CSV' NOT OVERRIDABLE");
        assertThat(node.ask("SELECT * FROM " + bare.formatted("own/*"))).isEqualTo("7");
        for (String outside : List.of("owner/a.csv", "own*/a.csv", "{own,other}/a.csv")) {
            assertThat(node.ask("SELECT * FROM " + bare.formatted(outside))).as(outside).contains("Code: 497");
        }
        for (String upwards : List.of("own/../a.csv", "own/%2e%2e/a.csv", "own/..%2Fa.csv", "own/{../a,b}.csv")) {
            assertThat(node.ask("SELECT * FROM " + bare.formatted(upwards))).as(upwards).contains("Code: 36");
        }
        assertThat(node.ask("SELECT * FROM s3('http://localhost:" + weed.port() + "/backups/a.csv', NOSIGN)"))
                .contains("Code: 491");
        assertThat(node.ask("SELECT * FROM s3('" + weed.url("own/a.csv") + "', NOSIGN)")).contains("403");

        assertThat(node.ask("SELECT * FROM s3(team, filename = '*.csv')")).isEqualTo("7");
        assertThat(node.ask("SELECT * FROM s3(team, url = '" + weed.url("owner/a.csv") + "')")).contains("Code: 497");
        assertThat(node.ask("SELECT * FROM s3(team, filename = '../a.csv')")).contains("Code: 36");
        assertThat(node.ask("SELECT * FROM s3(team, filename = 'a', format = 'TSV')")).contains("NOT OVERRIDABLE");
    }

    private void noAnswerShowsASecret() throws Exception {
        String rows = s3("hidden/a.csv", ", CSV, 'n UInt8'");
        node.run("INSERT INTO FUNCTION " + rows + " VALUES (7)", "CREATE VIEW seen AS SELECT * FROM " + rows,
                "CREATE TABLE seen_too AS " + rows, "CREATE VIEW unnamed AS SELECT (SELECT max(n) FROM " + rows + ")",
                "CREATE DICTIONARY words (n UInt64, m UInt64) PRIMARY KEY n SOURCE(CLICKHOUSE(QUERY $$SELECT n, n AS m FROM "
                        + rows + "$$)) LAYOUT(FLAT()) LIFETIME(0)");
        assertThat(node.ask("SELECT * FROM seen, seen_too, unnamed, words")).isEqualTo("7\t7\t7\t7\t7");
        assertThat(node.ask("SHOW CREATE seen")).contains("[HIDDEN]", "n UInt8");
        node.run("SYSTEM FLUSH LOGS");
        for (String statement : List.of("SHOW CREATE seen", "SHOW CREATE DICTIONARY words",
                "SELECT * FROM system.tables",
                "SELECT * FROM system.dictionaries", "SELECT * FROM system.columns WHERE database = 'default'",
                "EXPLAIN SYNTAX SELECT * FROM " + rows, "EXPLAIN actions = 1 SELECT * FROM unnamed",
                "SELECT missing FROM " + rows, "SELECT * FROM " + rows + " WHERE WHERE 1",
                "SELECT * FROM " + s3("hidden/a.csv", ", NULL"), "SELECT query FROM system.processes, " + rows,
                "SELECT * FROM system.query_log")) {
            assertThat(node.ask(statement).lines().filter(line -> line.contains(SeaweedFs.SECRET))).as(statement)
                    .isEmpty();
        }
    }

    private void aQueryStopsWhileTheServerIsSilent() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<String> answer = new FutureTask<>(() -> node.ask("query_id=silent",
                    "SELECT * FROM s3('http://127.0.0.1:" + silent.getLocalPort() + "/b/*', NOSIGN)"));
            Thread.ofVirtual().start(answer);
            silent.setSoTimeout(60_000);
            try (Socket connection = silent.accept()) {
                connection.setSoTimeout(20_000); // less than the client waits by itself
                assertThat(node.ask("KILL QUERY WHERE query_id = 'silent'")).contains("silent");
                assertThat(answer.get(20, TimeUnit.SECONDS)).contains("Code: 394");
                assertThat(connection.getInputStream().transferTo(OutputStream.nullOutputStream())).isNotNegative();
            }
        }
    }
}
