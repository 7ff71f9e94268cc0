package io.millrace.server.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts that must not grow with the parts or the history of a table, on three replicas. */
final class ScaleIT {
    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "", 3);
        for (TestNode node : cluster.nodes()) {
            node.await("SELECT count() FROM system.background_tasks WHERE name = 'ingest-parts' AND runs > 0", "1");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestNode first() {
        return cluster.node("s1r1");
    }

    private static long manifestLoads() throws Exception {
        String name = "millrace_part_manifest_loads_total ";
        return (long) Double.parseDouble(first().page("/metrics")
                .lines()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .orElseThrow()
                .substring(name.length()));
    }

    private static long loadsOf(String query, String answer) throws Exception {
        long before = manifestLoads();
        assertThat(first().ask(query)).isEqualTo(answer);
        return manifestLoads() - before;
    }

    @Test
    void aStartLoadsNoManifestAndAQueryOnlyThoseOfThePartsThatItMayNeed() throws Exception {
        first().run(
                "CREATE TABLE days (at DateTime('UTC'), tenant String, n UInt32, day Date DEFAULT toDate(at), PROJECTION sums (SELECT day, sum(n) GROUP BY day))"
                        + " ENGINE = ReplacingMergeTree PARTITION BY (day, tenant) ORDER BY (day, n) SETTINGS deduplicate_merge_projection_mode = 'rebuild'",
                "INSERT INTO days (at, tenant, n) SELECT toDateTime('2020-01-01', 'UTC') + number * 86400, 't' || toString(number), number FROM numbers(300)"
                        + " SETTINGS max_partitions_per_insert_block = 0");
        cluster.restart("s1r1");
        assertThat(manifestLoads()).isZero();
        assertThat(loadsOf("SELECT n FROM days WHERE at BETWEEN '2020-01-03 00:00:00' AND '2020-01-03 23:59:59'", "2"))
                .isEqualTo(1);
        assertThat(loadsOf("SELECT n FROM days WHERE tenant = 't77'", "77")).isEqualTo(1);
        assertThat(loadsOf("SELECT sum(n) FROM days WHERE tenant IN ('t100', 't200') OR day = '2020-01-11'", "310"))
                .isEqualTo(3);
        assertThat(loadsOf("SELECT tenant FROM days FINAL WHERE day = '2020-02-01'", "t31")).isEqualTo(1);
        assertThat(loadsOf("SELECT day, sum(n) FROM days WHERE day = '2020-02-02' GROUP BY day", "2020-02-02\t32"))
                .isLessThanOrEqualTo(1);
        assertThat(loadsOf("SELECT count() FROM days WHERE n > 1000", "0")).isZero();
    }

    /** Parts from before a change of the column have no bounds that hold, and are judged by what they have. */
    @Test
    void skippingByGroupsOfPartsAndGranulesLeavesTheRowsOfAFullScan() throws Exception {
        first().run(
                "CREATE TABLE mixed (p UInt16, k UInt32, v Nullable(Int32), f Float64) ENGINE = MergeTree PARTITION BY p ORDER BY k",
                "SYSTEM STOP MERGES mixed",
                "INSERT INTO mixed SELECT number % 40, number, if(number % 3 = 0 OR number % 40 = 5, NULL, number % 40 * 10 - 200), if(number = 77, nan, number % 40) FROM numbers(400)",
                "ALTER TABLE mixed ADD COLUMN late UInt32 DEFAULT 500",
                "INSERT INTO mixed SELECT 100 + number % 30, number, NULL, -1, number % 30 FROM numbers(90)",
                "INSERT INTO mixed SELECT 200, number, intDiv(number, 1000), number, intDiv(number, 7) FROM numbers(300000)");
        Random random = new Random(9);
        List<String> comparisons = List.of("=", "!=", "<", "<=", ">", ">=");
        List<Integer> constants = List.of(-200, -150, -1, 0, 5, 17, 39, 110, 200, 299, 500, 8191, 8192, 42_857, 131_072,
                299_999);
        Supplier<String> atom = () -> List.of("p", "k", "v", "f", "late").get(random.nextInt(5))
                + (random.nextInt(5) == 0
                        ? " IN (" + Math.abs(constants.get(random.nextInt(constants.size()))) % 256 + ", 17)"
                        : " " + comparisons.get(random.nextInt(comparisons.size())) + " "
                                + constants.get(random.nextInt(constants.size())));
        for (int round = 0; round < 120; round++) {
            String filter = atom.get() + (random.nextBoolean() ? " AND " : " OR ") + atom.get();
            assertThat(first().ask("SELECT count(), sum(k) FROM mixed WHERE " + filter)).as(filter)
                    .isEqualTo(first().ask("SELECT countIf(" + filter + "), sumIf(k, " + filter + ") FROM mixed"))
                    .doesNotContain("DB::Exception");
        }
    }

    /** Each merge but the last goes to a replica by chance. That all of them go to one happens in less than one of 100,000 runs. */
    @Test
    void theMergesOfOneTablePartitionAreMadeBySeveralReplicas() throws Exception {
        first().run("CREATE TABLE busy (k UInt64) ENGINE = MergeTree ORDER BY k"
                + " SETTINGS max_parts_to_merge_at_once = 2, min_age_to_force_merge_seconds = 1");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM STOP MERGES busy");
        }
        for (int i = 0; i < 16; i++) {
            first().run("INSERT INTO busy SELECT intHash64(number) FROM numbers(" + i * 80_000 + ", 80000)");
        }
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM SYNC REPLICA busy");
        }
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM START MERGES busy");
        }
        List<Long> merges = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            node.await("SELECT count(), sum(rows) FROM system.parts WHERE table = 'busy' AND active", "1\t1280000");
        }
        for (TestNode node : cluster.nodes()) {
            node.await("SELECT count() FROM system.merges", "0");
            merges.add(Long.valueOf(node.ask(
                    "SELECT count() FROM system.part_log WHERE table = 'busy' AND event_type = 'MergeParts' AND error = 0")));
        }
        assertThat(merges.stream().mapToLong(Long::longValue).sum()).isEqualTo(15);
        assertThat(merges).filteredOn(count -> count > 0).hasSizeGreaterThan(1);
    }
}
