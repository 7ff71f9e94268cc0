package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engines for small tables on two whole nodes, one of which is away for a while. */
final class SmallTablesIT {
    private static final String MAP = " (k UInt8, v UInt8) ENGINE = KeeperMap('/m') PRIMARY KEY k";

    @TempDir
    private Path dir;

    private TestNode start(String name, String shard, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "macros: {shard: " + shard + "}");
    }

    /** A query may have found the table before, and nothing checks any more that its replica is current. */
    @Test
    void theIndexOfASetWhoseReplicaIsClosingIsNotRead() throws Exception {
        try (ShardedCluster cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 1)) {
            TestNode node = cluster.node("s1r1");
            node.run("CREATE TABLE ids (id UInt8) ENGINE = Set", "INSERT INTO ids VALUES (1)");
            LookupTable ids = (LookupTable) node.inside().tables().table("default", "ids").orElseThrow();
            cluster.admin("s1r1", "failpoint", "arm", ReplicaFailpoints.BEFORE_READ + "=pause:120000").expect(0);
            cluster.awaitPaused("s1r1", ReplicaFailpoints.BEFORE_READ);
            QueryContext query = QueryContext.builder(Principal.NODE).build();
            assertThat(ids.lookup(query)).as("the index is kept").isSameAs(ids.lookup(query));

            // The interrupt ends the wait for the replica's paused thread, so the replica stays half closed.
            Thread.currentThread().interrupt();
            node.inside().storage().replicas().close(ids.definition().uuid());
            assertThat(Thread.interrupted()).isTrue();

            assertThatThrownBy(() -> ids.lookup(query)).isInstanceOf(RetriableException.class)
                    .hasMessageContaining("has just been dropped, detached or replaced");
            cluster.admin("s1r1", "failpoint", "disarm", ReplicaFailpoints.BEFORE_READ).expect(0);
        }
    }

    @Test
    void allNodesSeeTheSameRows() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", "a", zooKeeper)) {
            try (TestNode second = start("n2", "a", zooKeeper)) {
                first.run("CREATE TABLE m" + MAP, "CREATE TABLE j AS m ENGINE = Join(ANY, LEFT, k)",
                        "CREATE MATERIALIZED VIEW v TO j AS SELECT * FROM m", "INSERT INTO m VALUES (1, 1)");
                first.run("CREATE FUNCTION earlier AS x -> x + 1");
                second.run("INSERT INTO m VALUES (1, 2), (2, 2)", "SYSTEM SYNC REPLICA j");
                HttpResponse<String> state = first.send("", "SELECT v FROM m WHERE k = 1");
                assertThat(state.body()).isEqualTo("2\n");
                assertThat(state.headers().firstValue("X-ClickHouse-Summary").orElseThrow())
                        .as("the Kafka Connect sink decides by it")
                        .contains("\"result_rows\":\"1\"");
                assertThat(second.ask("SELECT joinGet(j, 'v', 1)")).isEqualTo("1");
                first.run("ALTER TABLE j DELETE WHERE v = 1 SETTINGS mutations_sync = 2");
                assertThat(second.ask("SELECT joinGet(j, 'v', 1)")).isEqualTo("0");
                readsOnlyAllowedUrls(first);
                agreeOnAnAddedColumn(first, second);
                second.run(
                        "CREATE TABLE b ENGINE = AggregatingMergeTree ORDER BY k AS SELECT 1 AS k, groupBitmapState(number) AS ids FROM numbers(50)");
            }
            first.run("DROP TABLE m SYNC", "CREATE TABLE m" + MAP, "INSERT INTO m VALUES (3, 3)",
                    "CREATE TABLE twin" + MAP, "CREATE FUNCTION later AS x -> earlier(x) * 2");
            try (TestNode late = start("n2", "a", zooKeeper)) {
                late.run("SYSTEM SYNC REPLICA j");
                assertThat(late.ask("SELECT later(2)")).as("one function was stored, one is from the log")
                        .isEqualTo("6");
                assertThat(late.ask("SELECT * FROM twin")).as("the late DROP leaves newer rows").isEqualTo("3\t3");
                late.run("INSERT INTO b SELECT 1, groupBitmapState(number + 40) FROM numbers(20)",
                        "OPTIMIZE TABLE b FINAL");
                assertThat(late.ask("SELECT bitmapCardinality(ids) FROM b")).isEqualTo("60");
                assertThat(late.ask("SELECT v FROM j ORDER BY k")).isEqualTo("2\n3");
                late.run("INSERT INTO a (k) VALUES (1)");
                assertThat(late.ask("SELECT count(), countIf(name = 'new') > 0 FROM a")).as("a opens before z")
                        .isEqualTo("2\t1");
            }
            try (TestNode otherShard = start("n3", "b", zooKeeper)) {
                assertThat(otherShard.ask("SELECT v FROM m")).isEqualTo("3");
            }
        }
    }

    private static void agreeOnAnAddedColumn(TestNode first, TestNode second) throws Exception {
        first.run("CREATE TABLE names (k UInt8, name String) ENGINE = MergeTree ORDER BY k",
                "INSERT INTO names VALUES (1, 'old')",
                "CREATE DICTIONARY z (k UInt64, name String) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE names)) LIFETIME(0) LAYOUT(FLAT())",
                "SYSTEM RELOAD DICTIONARY z", "TRUNCATE TABLE names", "INSERT INTO names VALUES (1, 'new')",
                "CREATE TABLE a (k UInt8) ENGINE = MergeTree ORDER BY k", "INSERT INTO a VALUES (1)");
        assertThat(first.ask("SELECT dictGet(z, 'name', 1)")).isEqualTo("old");
        assertThat(second.ask("SELECT dictGet(z, 'name', 1)")).isEqualTo("new");
        first.run("ALTER TABLE a ADD COLUMN name String MATERIALIZED dictGet(z, 'name', k) SETTINGS alter_sync = 2");
        assertThat(second.ask("SELECT name FROM a")).isIn("old", "new").isEqualTo(first.ask("SELECT name FROM a"));
    }

    private static void readsOnlyAllowedUrls(TestNode node) throws Exception {
        try (DictionarySite site = new DictionarySite();
                DictionarySite mirror = new DictionarySite();
                DictionarySite forbidden = new DictionarySite()) {
            String url = "http://" + site.address();
            assertThat(readUrl(node, url + "/rows", "")).startsWith("Code: 491.").contains("remote_url_allow_hosts");
            assertThat(site.requests).isEmpty();
            node.configure(
                    "macros: {shard: a}\nremote_url_allow_hosts: {host: ['" + site.address() + "'], host_regexp: '"
                            + Pattern.quote(mirror.address()) + "'}");
            assertThat(node.ask("SYSTEM RELOAD CONFIG")).contains("remote_url_allow_hosts\tnow");

            assertThat(readUrl(node, "http://bob:hush1@" + site.address() + "/packed", "")).isEqualTo("two");
            assertThat(node.ask("SHOW CREATE DICTIONARY web")).contains("bob:[HIDDEN]@", "X-Token")
                    .doesNotContain("hush");
            String login = "CREDENTIALS(USER 'ann' PASSWORD 'hush2')";
            assertThat(readUrl(node, url + "/moved?/rows", login)).isEqualTo("two");
            assertThat(readUrl(node, url + "/moved?http://" + mirror.address() + "/rows", login)).isEqualTo("two");
            assertThat(site.requests).startsWith("/packed Basic Ym9iOmh1c2gx hush3", "/moved Basic YW5uOmh1c2gy hush3",
                    "/rows Basic YW5uOmh1c2gy hush3");
            assertThat(mirror.requests).as("secrets stay with their server").containsExactly("/rows null null");

            assertThat(readUrl(node, url + "/moved?http://" + forbidden.address() + "/rows", ""))
                    .startsWith("Code: 491.");
            assertThat(readUrl(node, url + "@" + forbidden.address() + "/rows", "")).startsWith("Code: 491.");
            assertThat(forbidden.requests).isEmpty();
            assertThat(readUrl(node, url + "/moved?/moved?/rows", "")).startsWith("Code: 483.");
            assertThat(readUrl(node, url + "/moved?file:///rows", "")).startsWith("Code: 86.");
            assertThat(readUrl(node, url + "/cut", "")).startsWith("Code: 210.");
            assertThat(readUrl(node, url + "/silent", "")).startsWith("Code: 209.");
            assertThat(readUrl(node, url + "/gone?hush4", login)).startsWith("Code: 86.")
                    .contains("404")
                    .doesNotContain("hush");
            assertThat(node.ask("SELECT * FROM system.dictionaries")).contains(url + "/gone").doesNotContain("hush");
            assertThat(node.ask("SELECT * FROM system.tables") + node.ask("SELECT * FROM system.query_log"))
                    .doesNotContain("hush1", "hush2", "hush3");
        }
    }

    private static String readUrl(TestNode node, String url, String login) throws Exception {
        node.run("CREATE OR REPLACE DICTIONARY web (k UInt64, v String) PRIMARY KEY k SOURCE(HTTP(URL '" + url
                + "' FORMAT CSV " + login
                + " HEADERS(HEADER(NAME 'X-Token' VALUE 'hush3')))) LIFETIME(0) LAYOUT(FLAT()) SETTINGS(max_http_get_redirects = 1, "
                + "http_connection_timeout = 30, http_receive_timeout = " + (url.endsWith("silent") ? "0.1" : "30")
                + ")");
        return node.ask("SELECT dictGet(web, 'v', 2)");
    }
}
