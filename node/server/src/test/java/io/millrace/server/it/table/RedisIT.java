package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.RedisProcess;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Redis engine against a real server. */
final class RedisIT {
    @TempDir
    private Path dir;

    @Test
    void aRedisTableKeepsItsRowsInTheServer() throws Exception {
        try (RedisProcess redis = new RedisProcess();
                TestNode node = TestNode.alone(dir.resolve("data"), "")) {
            node.run("CREATE TABLE r (v Int64, k UInt32)" + redis.engine(1, RedisProcess.PASSWORD),
                    "CREATE TABLE refused AS r" + redis.engine(1, "wrong"));
            assertThat(node.ask("SELECT * FROM system.tables")).contains("[HIDDEN]")
                    .doesNotContain(RedisProcess.PASSWORD);
            assertThat(node.ask("SELECT * FROM system.query_log")).contains("[HIDDEN]")
                    .doesNotContain(RedisProcess.PASSWORD);
            assertThat(node.ask("INSERT INTO r VALUES (1, 1)")).startsWith("Code: 210.");

            redis.restart();
            assertThat(node.ask("SELECT * FROM refused")).startsWith("Code: 484.");
            readsAndChangesRows(node);
            redis.restart();
            assertThat(node.ask("SELECT count() FROM r")).as("a broken connection is replaced").isEqualTo("0");
            hasTheBytesOfClickHouse(node, redis);
        }
    }

    private static void readsAndChangesRows(TestNode node) throws Exception {
        node.run("INSERT INTO r SELECT number, number % 2500 FROM numbers(5000)");
        assertThat(node.ask("SELECT count(), min(v) FROM r")).isEqualTo("2500\t2500");
        assertThat(node.ask("SELECT sum(v) FROM r WHERE k IN (1, 2, 2, 9999) SETTINGS max_rows_to_read = 2"))
                .isEqualTo("5003");
        assertThat(node.ask("SELECT sum(v) FROM numbers(2) AS n JOIN r ON k = number")).isEqualTo("5001");
        node.run("ALTER TABLE r UPDATE v = (SELECT max(v) FROM r) + 1 WHERE k > 0", "DELETE FROM r WHERE k % 2 = 1");
        assertThat(node.ask("SELECT v, count() FROM r GROUP BY v ORDER BY v")).isEqualTo("2500\t1\n5000\t1249");
        node.run("TRUNCATE r", "SELECT * FROM r");
    }

    private static void hasTheBytesOfClickHouse(TestNode node, RedisProcess redis) throws Exception {
        String engine = redis.engine(0, RedisProcess.PASSWORD);
        node.run(
                "CREATE TABLE b (a Nullable(Int16), k String, l LowCardinality(String), t Array(UInt8), d Decimal(18, 4),"
                        + " m UInt8 MATERIALIZED 7)" + engine,
                "INSERT INTO b VALUES (-2, 'ab', 'x', [1, 2], 1.5)");
        try (var direct = redis.connect()) {
            assertThat(HexFormat.of().formatHex(direct.get(new byte[] {2, 'a', 'b'})))
                    .isEqualTo("00feff0178020102983a00000000000007");
        }
        node.run("CREATE TABLE only_keys (k String)" + engine, "INSERT INTO only_keys VALUES ('c')");
        assertThat(node.ask("SELECT * FROM only_keys ORDER BY k")).isEqualTo("ab\nc");
        node.run("DROP TABLE only_keys SYNC");
        assertThat(node.ask("SELECT *, m FROM b WHERE k = 'ab'")).isEqualTo("-2\tab\tx\t[1,2]\t1.5\t7");
        assertThat(node.ask("SELECT * FROM b")).startsWith("Code: 246.").contains("0x0163");
    }

}
