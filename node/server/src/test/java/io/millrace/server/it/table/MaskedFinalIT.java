package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FINAL with masks, against FINAL that merges and a model. {@code -Dfinal.seeds=N} runs more seeds. */
@Tag("repeated")
final class MaskedFinalIT {
    private static final int STEPS = Boolean.getBoolean("millrace.tests.long") ? 24 : 8;

    private static final String MASKED = "min_rows_for_final_masks=0";
    private static final String MERGING = "min_rows_for_final_masks=1000000000000";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    /** The table's key is made of {@code k} alone, and tells all of its values apart. */
    private record Shape(String engine, String key, String partition, int keyCount) {
        static Shape of(int seed, Random random) {
            List<String> engines = List.of("(v, deleted)", "", "(v)");
            List<String> keys = List.of("k", "(k % 7, s)", "k DESC", "(n, k)", "(low, intDiv(k, 3), k)");
            return new Shape(engines.get(seed % engines.size()), keys.get(seed % keys.size()),
                    List.of("tuple()", "p", "k % 2").get(random.nextInt(3)),
                    List.of(40, 9_000, 60_000).get(random.nextInt(3)));
        }
    }

    private record Row(long key, long version, boolean isDeleted, long payload) {}

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestNode one() {
        return cluster.node("s1r1");
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("final.seeds", 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void masksGiveTheRowsOfTheModelAfterAnyChanges(int seed) throws Exception {
        Random random = new Random(seed * 7919L);
        Shape shape = Shape.of(seed, random);
        String table = "t" + seed;
        one().run("CREATE TABLE " + table
                + " (k UInt32, v UInt8, deleted UInt8, p UInt8, payload UInt64, s String MATERIALIZED toString(k),"
                + " n Nullable(UInt8) MATERIALIZED nullIf(k % 3, 0), low LowCardinality(String) MATERIALIZED toString(k % 5),"
                + " expires DateTime DEFAULT if(payload % 11 = 0, toDateTime(1), toDateTime('2100-01-01')))"
                + " ENGINE = ReplacingMergeTree" + shape.engine() + " PARTITION BY " + shape.partition() + " ORDER BY "
                + shape.key()
                + " SETTINGS allow_nullable_key = 1, allow_experimental_reverse_key = 1");
        for (int step = 0; step < STEPS; step++) {
            String change = step < 2 ? insert(table, shape, step, random) : change(table, shape, step, random);
            if (step == STEPS * 5 / 8 && seed % 5 == 1) {
                cluster.restart("s1r2");
            }
            one().run(change.replace("$", table).split(";", -1));
            TestNode reader = cluster.node(random.nextInt(3) == 0 ? "s1r2" : "s1r1");
            reader.run("SYSTEM SYNC REPLICA " + table);
            compare(reader, table, shape, random, "seed " + seed + ", " + shape + ", step " + step + ": " + change);
        }
        one().run(insert(table, shape, STEPS, random));
        compare(one(), table, shape, random, "seed " + seed + ", at the end");
        assertThat(maskBytes()).isPositive();
        one().run("DROP TABLE " + table + " SYNC");
        assertThat(maskBytes()).isZero();
    }

    private static double maskBytes() throws Exception {
        return one().page("/metrics")
                .lines()
                .filter(line -> line.startsWith("millrace_final_masks_bytes "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", 2)[1]))
                .findFirst()
                .orElseThrow();
    }

    /** Payloads are unique. Without {@code optimize_on_insert}, a part has several rows of a key. */
    private static String insert(String table, Shape shape, int step, Random random) {
        int from = random.nextBoolean() ? 0 : random.nextInt(shape.keyCount());
        return "INSERT INTO %s (k, v, deleted, p, payload) SETTINGS optimize_on_insert = %d SELECT %d + h %% %d, intDiv(h, 100000) %% 4, intDiv(h, 1000000) %% 9 = 0, intDiv(h, 10000000) %% 3, id FROM (SELECT %d + number AS id, cityHash64(id) AS h FROM numbers(%d))"
                .formatted(table, random.nextInt(2), from, from == 0 ? shape.keyCount() : 1 + shape.keyCount() / 5,
                        step * 100_000L,
                        List.of(1, 30, 3_000, 30_000).get(random.nextInt(4)));
    }

    private static String change(String table, Shape shape, int step, Random random) throws Exception {
        String sync = " SETTINGS mutations_sync = 2";
        List<String> partitions = one().ask("SELECT DISTINCT _partition_id FROM " + table + " ORDER BY 1")
                .lines()
                .toList();
        String partition = partitions.isEmpty() ? ""
                : " PARTITION ID '" + partitions.get(random.nextInt(partitions.size())) + "'";
        return switch (partition.isEmpty() ? -1 : random.nextInt(18)) {
            case 0, 1 -> "OPTIMIZE TABLE $" + partition;
            case 2 -> "OPTIMIZE TABLE $ FINAL";
            case 3 -> "ALTER TABLE $ DELETE WHERE payload % 3 = " + random.nextInt(3) + sync;
            case 4 -> "DELETE FROM $ WHERE intDiv(payload, 100000) = " + (step - 1)
                    + " SETTINGS lightweight_deletes_sync = 2";
            case 5 -> "ALTER TABLE $ UPDATE payload = payload + 50000000 WHERE k % 4 = 1" + sync;
            case 6 -> "ALTER TABLE $ DROP" + partition;
            case 7 -> "ALTER TABLE $ DETACH" + partition + ";ALTER TABLE $ ATTACH" + partition;
            case 8 -> "ALTER TABLE $ MODIFY TTL expires" + sync + ";ALTER TABLE $ REMOVE TTL";
            default -> insert(table, shape, step, random);
        };
    }

    /** Merges in the background do not change the rows of FINAL. */
    private static void compare(TestNode node, String table, Shape shape, Random random, String where)
            throws Exception {
        Map<Long, Row> latest = new HashMap<>();
        node.ask("SELECT k, v, deleted, payload FROM " + table + " WHERE _part != ''").lines().forEach(line -> {
            long[] values = Stream.of(line.split("\t", -1)).mapToLong(Long::parseLong).toArray();
            latest.merge(values[0],
                    new Row(values[0], shape.engine().isEmpty() ? 0 : values[1],
                            shape.engine().contains("deleted") && values[2] == 1, values[3]),
                    (earlier, later) -> later.version() >= earlier.version() ? later : earlier);
        });
        List<Row> shown = latest.values().stream().filter(row -> !row.isDeleted()).toList();
        long least = random.nextInt(shape.keyCount());
        long payload = random.nextInt(24) * 100_000L;
        Map<String, Predicate<Row>> filters = Map.of("1", _ -> true, "k >= " + least, row -> row.key() >= least,
                "payload < " + payload, row -> row.payload() < payload, "payload % 1000 = 7",
                row -> row.payload() % 1000 == 7);
        for (Map.Entry<String, Predicate<Row>> filter : filters.entrySet()) {
            List<Row> rows = shown.stream().filter(filter.getValue()).toList();
            String query = "SELECT count(), sum(payload), sum(k * (payload % 97)) FROM " + table + " FINAL WHERE "
                    + filter.getKey();
            assertThat(List.of(node.ask(MASKED, query), node.ask(MERGING, query))).as("%s: %s", where, query)
                    .containsOnly(rows.size() + "\t" + rows.stream().mapToLong(Row::payload).sum() + "\t"
                            + rows.stream().mapToLong(row -> row.key() * (row.payload() % 97)).sum());
        }
        assertThat(node.ask(MASKED, "SELECT payload FROM " + table + " FINAL ORDER BY payload LIMIT 3")).as(where)
                .isEqualTo(shown.stream()
                        .map(Row::payload)
                        .sorted()
                        .limit(3)
                        .map(String::valueOf)
                        .collect(Collectors.joining("\n")));
    }

    @Test
    void hiddenRowsMeetNoExpressionAndLeaveNoOutcomeForOtherScans() throws Exception {
        one().run(
                "CREATE TABLE mended (k UInt32, d UInt8) ENGINE = ReplacingMergeTree ORDER BY k SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
                "INSERT INTO mended SELECT number, number % 2 FROM numbers(100000)",
                "INSERT INTO mended SELECT 2 * number, 3 FROM numbers(50000)");

        assertThat(one().ask("SELECT sum(intDiv(3, d)), countIf(d = 0) FROM mended FINAL")).isEqualTo("200000\t0");
        assertThat(one().ask("SELECT count() FROM mended FINAL WHERE d * 2 = 0")).isEqualTo("0");
        assertThat(one().ask("SELECT count() FROM mended WHERE d * 2 = 0")).isEqualTo("50000");
        assertThat(one().send("", "SELECT count() FROM mended FINAL").headers().firstValue("X-ClickHouse-Summary"))
                .hasValueSatisfying(summary -> assertThat(summary).contains("\"read_bytes\":\"0\""));
        one().run("DROP TABLE mended SYNC");
    }

    @Test
    void masksFollowAnAlterOfTheKeyAndASmallLimitMakesNone() throws Exception {
        one().run(
                "CREATE TABLE altered (e Enum8('a' = 1, 'b' = 2), k UInt32, v UInt8) ENGINE = ReplacingMergeTree ORDER BY (e, k)"
                        + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
                "INSERT INTO altered SELECT 1 + number % 2, number, 0 FROM numbers(100000)",
                "OPTIMIZE TABLE altered FINAL",
                "ALTER TABLE altered MODIFY COLUMN e Enum8('z' = 0, 'a' = 1, 'b' = 2)",
                "ALTER TABLE altered ADD COLUMN more UInt8, MODIFY ORDER BY (e, k, more)",
                "INSERT INTO altered SELECT number % 3, number, 1, number % 5 = 0 FROM numbers(30000)");

        assertThat(one().ask("SELECT k FROM altered FINAL LIMIT 3").lines()).hasSize(3);
        assertThat(maskBytes()).isZero();
        String query = "SELECT count(), sum(v) FROM altered FINAL";
        assertThat(one().ask(query)).isEqualTo("122000\t30000").isEqualTo(one().ask(MERGING, query));
        assertThat(maskBytes()).isPositive();
        one().run("DROP TABLE altered SYNC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SummingMergeTree(v) ORDER BY (k % 3, k)", "CollapsingMergeTree(sign) ORDER BY k DESC",
        "VersionedCollapsingMergeTree(sign, v) ORDER BY intDiv(k, 20000)", "CoalescingMergeTree ORDER BY toString(k)"})
    void threadsGiveTheRowsOfOneThreadInTheirOrder(String engine) throws Exception {
        one().run("CREATE OR REPLACE TABLE ranged (k UInt32, v UInt32, sign Int8) ENGINE = " + engine
                + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0, allow_experimental_reverse_key = 1");
        for (int rows : List.of(400_000, 50_000, 7, 120_000)) {
            one().run(
                    "INSERT INTO ranged SETTINGS optimize_on_insert = 0 SELECT h % 150000, intDiv(h, 1000000) % 3, if(intDiv(h, 10000000) % 3 = 0, -1, 1)"
                            + " FROM (SELECT cityHash64(number, " + rows + ") AS h FROM numbers(" + rows + "))");
        }

        for (String filter : List.of("1", "k BETWEEN 20000 AND 90000")) {
            String query = "SELECT count(), cityHash64(groupArray((k, v, sign))) FROM ranged FINAL WHERE " + filter;
            assertThat(one().ask("max_threads=2", query)).matches("[1-9]\\d{3,}\t\\d+")
                    .isEqualTo(one().ask("max_threads=1", query));
        }
    }

    @Test
    void aTableMayHaveFinalAsItsDefault() throws Exception {
        one().run(
                "CREATE TABLE current (k UInt32, v UInt8) ENGINE = ReplacingMergeTree ORDER BY k SETTINGS force_select_final = 1, max_bytes_to_merge_at_max_space_in_pool = 0",
                "CREATE TABLE current_all AS current ENGINE = Distributed(default, default, current, k)",
                "CREATE TABLE current_wide (k UInt64, v UInt8) ENGINE = Buffer(default, current, 1, 1, 1, 1, 1, 1, 1)",
                "CREATE VIEW current_view AS SELECT * FROM current_all",
                "CREATE MATERIALIZED VIEW changes ENGINE = MergeTree ORDER BY k AS SELECT * FROM current",
                "INSERT INTO current_all VALUES (1, 1), (2, 1)", "INSERT INTO current_all VALUES (1, 2), (2, 2)");
        cluster.node("s1r2").run("SYSTEM SYNC REPLICA current");

        for (String from : List.of("current_all", "current_view", "cluster(default, default.current)",
                "merge('^current_all$')",
                "numbers(3) AS n JOIN current_all AS c ON n.number = c.k")) {
            assertThat(one().ask("SELECT count(), sum(v) FROM " + from)).as(from).isEqualTo("2\t4");
            assertThat(one().ask("SELECT count(), sum(v) FROM " + from + " SETTINGS final = 0")).as(from)
                    .isEqualTo("4\t6");
        }
        assertThat(one().ask("SELECT count() FROM current")).isEqualTo("1");
        assertThat(one().ask(
                "SELECT count(k) + (SELECT count(k) FROM (SELECT k FROM current_wide SETTINGS final = 0)) FROM current_wide"))
                .isEqualTo("3");
        assertThat(one().ask("SELECT count() FROM changes")).isEqualTo("2");
        one().run("ALTER TABLE current RESET SETTING force_select_final");
        assertThat(one().ask("SELECT count() FROM current_all")).isEqualTo("4");
        assertThat(
                one().ask("CREATE TABLE plain (k UInt8) ENGINE = MergeTree ORDER BY k SETTINGS force_select_final = 1"))
                .contains("Code: 181", "its engine combines no rows");
    }
}
