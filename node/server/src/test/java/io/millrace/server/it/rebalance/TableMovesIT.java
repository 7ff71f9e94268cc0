package io.millrace.server.it.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rows of several engines go to a new shard and back. The source's merges are stopped, so its parts keep the rows that have left. */
final class TableMovesIT {
    private static final String KEY = "cityHash64(k)";
    private static final String ROWS = "SELECT number % 9000 AS k, number AS v, toString(number % 7) AS s FROM numbers(10000)";

    /** @param columns follow k, v and s; the engine's FINAL gives the answers to compare */
    private record Table(String name, String columns, String engine) {
        String from() {
            return engine.startsWith("MergeTree") ? name : name + " FINAL";
        }
    }

    private static final List<Table> TABLES = List.of(
            new Table("plain", ", j JSON DEFAULT concat('{\"a\":', toString(v), '}'), INDEX i v TYPE bloom_filter,"
                    + " PROJECTION p (SELECT s, sum(v) GROUP BY s)",
                    "MergeTree PARTITION BY v % 2 ORDER BY s SETTINGS lightweight_mutation_projection_mode = 'drop'"),
            new Table("replacing", "",
                    "ReplacingMergeTree ORDER BY k DESC SETTINGS allow_experimental_reverse_key = 1"),
            new Table("collapsing", ", sign Int8 DEFAULT if(v >= 9000 AND v < 10000, -1, 1)",
                    "CollapsingMergeTree(sign) ORDER BY k"),
            new Table("aggregating",
                    ", u AggregateFunction(uniq, UInt64) DEFAULT initializeAggregation('uniqState', v)",
                    "AggregatingMergeTree ORDER BY (k, v, s)"),
            new Table("altered", "", "MergeTree ORDER BY tuple()"));

    @Test
    void theShardsTogetherAnswerAsTheOneDid(@TempDir Path directory) throws IOException, InterruptedException {
        try (ShardedCluster cluster = ShardedCluster.of(directory, "", 1)) {
            TestNode source = cluster.node("s1r1");
            for (Table table : TABLES) {
                fill(source, table);
            }
            source.run("DELETE FROM plain WHERE k < 100 SETTINGS lightweight_deletes_sync = 0");
            List<String> expected = answers(List.of(source));
            List<String> sums = rows(List.of(source),
                    "SELECT sum(total) FROM (SELECT s, sum(v) AS total FROM plain GROUP BY s)");
            TestNode target = cluster.add("s2r1", "02");
            TestNode second = cluster.add("s2r2", "02");

            rebalance(cluster);

            assertThat(answers(List.of(source, target))).isEqualTo(expected)
                    .isEqualTo(answers(List.of(source, second)));
            for (Table table : TABLES) {
                assertThat(Long.parseLong(target.ask("SELECT count() FROM " + table.name()))).as(table.name())
                        .isPositive();
                assertThat(source.ask("SELECT count() FROM " + table.name())).as(table.name())
                        .isEqualTo(source.ask("SELECT count() FROM " + table.name() + " WHERE NOT ignore(v)"));
            }
            assertThat(total(rows(List.of(source, target),
                    "SELECT sum(total) FROM (SELECT s, sum(v) AS total FROM plain GROUP BY s)")))
                    .isEqualTo(total(sums));
            assertThat(second.ask("SELECT DISTINCT projections FROM system.parts WHERE table = 'plain' AND active"))
                    .isEqualTo("['p']");
            assertThat(second.ask("SELECT count() FROM plain WHERE j.a::UInt64 != v")).isEqualTo("0");
            assertThat(source.ask("KILL MUTATION WHERE table = 'replacing'")).startsWith("cant_cancel")
                    .contains("the rows that were moved to shard 02");

            String left = source.ask("SELECT count(), sum(v) FROM altered");
            source.run("DROP TABLE altered_all", "ALTER TABLE altered MODIFY COLUMN k String",
                    "ALTER TABLE altered RENAME COLUMN k TO old",
                    "ALTER TABLE altered DROP COLUMN old");
            assertThat(source.ask("SELECT count(), sum(v) FROM altered")).isEqualTo(left);
            source.run("SYSTEM START MERGES altered");
            source.await("SELECT count() FROM system.mutations WHERE table = 'altered' AND NOT is_done", "0");
            assertThat(source.ask("SELECT count(), sum(v) FROM altered")).isEqualTo(left);
            // Without SYNC, the removal of the shard would wait for as long as UNDROP can bring the table back.
            source.run("DROP TABLE altered SYNC");
            List<String> kept = expected.stream().filter(row -> !row.startsWith("altered")).toList();

            rebalance(cluster, "--remove", "02");

            assertThat(answers(List.of(source))).isEqualTo(kept);
            source.run("SYSTEM START MERGES");
            source.await("SELECT count() FROM system.mutations WHERE NOT is_done", "0");
            assertThat(answers(List.of(source))).isEqualTo(kept);
            assertThat(target.ask("SELECT count() FROM replacing")).isEqualTo("0");
        }
    }

    @Test
    @Timeout(120)
    void anUpdateThatOnlyReadsTheKeyDoesNotDelayTheMove(@TempDir Path directory)
            throws IOException, InterruptedException {
        try (ShardedCluster cluster = ShardedCluster.of(directory, "", 1)) {
            TestNode source = cluster.node("s1r1");
            fill(source, new Table("updated", "", "MergeTree ORDER BY tuple()"));
            String expected = source.ask("SELECT count(), sum(cityHash64(k, if(k % 7 = 0, v + k, v))) FROM updated");
            source.run("ALTER TABLE updated UPDATE v = v + k WHERE k % 7 = 0");
            TestNode target = cluster.add("s2r1", "02");

            rebalance(cluster);

            assertThat(Long.parseLong(target.ask("SELECT count() FROM updated"))).isPositive();
            source.run("SYSTEM START MERGES");
            source.await("SELECT count() FROM system.mutations WHERE NOT is_done", "0");
            assertThat(source.ask("SELECT count(), sum(cityHash64(k, v)) FROM updated_all")).isEqualTo(expected);
        }
    }

    private static void fill(TestNode node, Table table) throws IOException, InterruptedException {
        String name = table.name();
        node.run(
                "CREATE TABLE " + name + " (k UInt32, v UInt64, s LowCardinality(String)" + table.columns()
                        + ") ENGINE = " + table.engine(),
                "SYSTEM STOP MERGES " + name, "INSERT INTO " + name + " (k, v, s) " + ROWS + " WHERE v < 9000",
                "INSERT INTO " + name + " (k, v, s) " + ROWS + " WHERE v >= 9000");
        node.run("CREATE TABLE " + name + "_all AS " + name + " ENGINE = Distributed(default, default, " + name
                + ", " + KEY + ")");
    }

    private static void rebalance(ShardedCluster cluster, String... options) {
        AdminRun run = cluster.admin("s1r1",
                Stream.concat(Stream.of("rebalance", "start"), Stream.of(options)).toArray(String[]::new));
        assertThat(run.status()).as(run.text()).isZero();
    }

    /** For each table that is there, a checksum of its rows in these nodes. */
    private static List<String> answers(List<TestNode> nodes) throws IOException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (Table table : TABLES) {
            if (nodes.getFirst().ask("EXISTS TABLE " + table.name()).equals("1")) {
                answers.add(table.name() + " " + total(rows(nodes, "SELECT count() FROM " + table.from())) + " "
                        + total(rows(nodes, "SELECT sum(cityHash64(k, v, s) % 1000003) FROM " + table.from())));
            }
        }
        return answers;
    }

    private static List<String> rows(List<TestNode> nodes, String query) throws IOException, InterruptedException {
        List<String> rows = new ArrayList<>();
        for (TestNode node : nodes) {
            rows.add(node.ask(query));
        }
        return rows;
    }

    private static long total(List<String> numbers) {
        return numbers.stream().mapToLong(Long::parseLong).sum();
    }
}
