package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Queries find keys inside granules. A Memory table with all rows, read without a filter, tells the right answers.
 * {@code -Dseek.seeds=N} runs more seeds.
 */
@Tag("repeated")
class KeySeekIT {
    private static final int SEEDS = Integer.getInteger("seek.seeds",
            Boolean.getBoolean("millrace.tests.long") ? 100 : 7);
    private static final int FILTERS = 14;
    private static final List<String> ENGINES = List.of("ReplacingMergeTree(v)", "MergeTree", "SummingMergeTree(v)",
            "ReplacingMergeTree", "CollapsingMergeTree(sign)", "AggregatingMergeTree",
            "VersionedCollapsingMergeTree(sign, v)");
    private static final List<String> COMPARISONS = List.of("=", "=", "<", "<=", ">", ">=", "!=");

    /**
     * A type of a key's column.
     *
     * @param value  of the number {@code $}
     * @param others constants of other types, or at the ends of this one
     */
    private record Kind(String type, String value, List<String> others) {
        Kind(String type, String value, String... others) {
            this(type, value, List.of(others));
        }

        String of(String number) {
            return value.replace("$", "(" + number + ")");
        }
    }

    private static final List<Kind> KINDS = List.of(
            new Kind("UInt16", "toUInt16($)", "$", "$ + 65536", "$ - 65536", "$ + 0.5", "toString($)", "NULL", "65535"),
            new Kind("Int32", "toInt32($ - 2)", "$ - 2", "$ + 4294967294", "toDecimal32($ - 1.5, 1)", "-2147483648"),
            new Kind("UInt64", "bitShiftLeft(toUInt64($), 62) + $", "$", "-1 - $", "18446744073709551615"),
            new Kind("Nullable(Int16)", "nullIf(toInt16($), 1)", "$", "toNullable($ + 65536)", "NULL"),
            new Kind("String", "if($ = 0, '', concat('\\xff', toString($)))",
                    "toFixedString(concat('\\xff', toString($)), 7)"),
            new Kind("LowCardinality(String)", "toString($)", "toLowCardinality(toString($))", "''"),
            new Kind("LowCardinality(Nullable(String))", "nullIf(toString($), '2')", "toString($)"),
            new Kind("FixedString(6)", "toFixedString(toString($), 6)", "toString($)",
                    "concat(toString($), '0000000')"),
            new Kind("DateTime('Asia/Tokyo')", "toDateTime(1e9 + $ * 43200, 'Asia/Tokyo')",
                    "toDate(11574 + intDiv($, 2))",
                    "toString(toDateTime(1e9 + $ * 43200, 'Asia/Tokyo'))", "toDateTime64(1e9 + $ * 43200 + 0.5, 3)",
                    "1000000000 + $ * 43200"),
            new Kind("DateTime64(3)", "toDateTime64(1e9 + $ / 2, 3)", "toDateTime(1e9 + intDiv($, 2))"),
            new Kind("Date", "toDate(10000 + $)", "toString(toDate(10000 + $))", "toDateTime((10000 + $) * 86400 + 5)"),
            new Kind("UUID", "reinterpretAsUUID(MD5(toString($)))", "toString(reinterpretAsUUID(MD5(toString($))))"),
            new Kind("UInt128", "toUInt128($)", "$", "-1 - $"),
            new Kind("Decimal(9, 1)", "toDecimal32($ / 2, 1)", "intDiv($, 2)", "toDecimal64($ / 2 + 0.01, 2)"),
            new Kind("Enum8('b' = -1, 'a' = 0, 'c' = 1)", "['b', 'a', 'c'][$ % 3 + 1]", "$ % 3 - 1"),
            new Kind("Float64", "[0, -0., nan, $][least($, 3) + 1]", "0", "$"));

    /** @param count of its distinct values */
    private record Key(String name, Kind kind, int count) {
        String constant(Random random) {
            String number = Integer.toString(random.nextInt(count + 1));
            return random.nextInt(3) > 0 ? kind.of(number) : any(random, kind.others()).replace("$", number);
        }

        String term(Random random) {
            return switch (random.nextInt(6)) {
                case 0 -> name + " IN (" + kind.of("1") + ", " + kind.of("" + random.nextInt(count)) + ")";
                case 1 -> name + " IN (SELECT " + kind.of("intHash32(number) % " + count) + " FROM numbers("
                        + any(random, List.of(0, 3, 40, 1500)) + "))";
                case 2 -> constant(random) + " " + any(random, COMPARISONS) + " " + name;
                case 3 -> name + " = " + constant(random);
                default -> name + " " + any(random, COMPARISONS) + " " + constant(random);
            };
        }
    }

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"), "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static <T> T any(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    static IntStream seeds() {
        return IntStream.range(0, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void filtersOfKeysGiveTheRowsThatAPlainFilterGives(int seed) throws Exception {
        Random random = new Random(seed * 7919L);
        List<Integer> counts = any(random, List.of(List.of(9000, 3), List.of(3, 5000), List.of(60, 60)));
        List<Key> keys = List.of(new Key("a", KINDS.get(seed * 3 % KINDS.size()), counts.getFirst()),
                new Key("b", any(random, KINDS), counts.getLast()));
        String engine = ENGINES.get(seed % ENGINES.size());
        String create = create(keys, engine, random);
        String source = engine.equals("MergeTree") ? "t" : "t FINAL";
        node.run("CREATE OR REPLACE TABLE plain ENGINE = Memory AS SELECT *, _part_offset AS place FROM " + source);
        int comparedCount = 0;
        for (int round = 0; round < FILTERS; round++) {
            String filter = filter(keys, random);
            String query = random.nextInt(4) > 0
                    ? "SELECT count(), sum(cityHash64(id, v, text, list%s)) FROM %s WHERE %s"
                    : "SELECT id, v, text, list%s FROM %s WHERE %s ORDER BY id DESC LIMIT 7";
            boolean hasPlace = random.nextInt(5) == 0;
            HttpResponse<String> expected = node.send("", query.formatted(hasPlace ? ", place" : "", "plain", filter));
            String asked = query.formatted(hasPlace ? ", _part_offset" : "", source, filter);
            for (String masks : expected.statusCode() == 200 ? List.of("0", "1000000000") : List.<String> of()) {
                assertThat(node.ask("min_rows_for_final_masks=" + masks, asked))
                        .as("seed %d, masks from %s rows: %s; %s", seed, masks, create, asked)
                        .isEqualTo(expected.body().strip());
                comparedCount++;
            }
        }
        assertThat(comparedCount).as("seed %d: comparisons, two for each filter that is valid", seed)
                .isGreaterThanOrEqualTo(FILTERS);
    }

    /** Without {@code optimize_on_insert}, the rows of a key are in several granules of a part. */
    private static String create(List<Key> keys, String engine, Random random) throws Exception {
        String create = ("CREATE OR REPLACE TABLE t (a %s, b %s, id UInt64, v UInt32, sign Int8, text String, list Array(UInt8))"
                + " ENGINE = %s ORDER BY (%s) SETTINGS allow_nullable_key = 1, allow_experimental_reverse_key = 1,"
                + " allow_dimensions_outside_sorting_key = 1, max_bytes_to_merge_at_max_space_in_pool = 0")
                .formatted(keys.getFirst().kind().type(), keys.getLast().kind().type(), engine,
                        keys.stream()
                                .map(key -> key.name() + (random.nextInt(3) == 0 ? " DESC" : ""))
                                .collect(Collectors.joining(", ")));
        node.run(create);
        List<Integer> sizes = List.of(random.nextInt(5) == 0 ? 70_000 : 18_000, any(random, List.of(1, 9000)), 500);
        for (int part = 0; part < sizes.size(); part++) {
            node.run(("INSERT INTO t SETTINGS optimize_on_insert = 0 SELECT %s, %s, %d + number AS id, 1 + id %% 5,"
                    + " if(id %% 4 = 0, -1, 1), repeat(toString(id), id %% 5), range(id %% 3) FROM numbers(%d)")
                    .formatted(keys.getFirst().kind().of("cityHash64(id, 1) % " + keys.getFirst().count()),
                            keys.getLast().kind().of("cityHash64(id, 2) % " + keys.getLast().count()), part * 100_000,
                            sizes.get(part)));
        }
        if (random.nextInt(5) == 0) {
            node.run("SYSTEM STOP MERGES t",
                    "DELETE FROM t WHERE id % 7 = 0 AND id >= 100000 SETTINGS lightweight_deletes_sync = 0");
        }
        return create;
    }

    private static String filter(List<Key> keys, Random random) {
        Key a = keys.getFirst();
        Key b = keys.getLast();
        List<String> terms = new ArrayList<>();
        terms.add(random.nextInt(5) > 0 ? a.term(random)
                : "(b, a) IN (SELECT " + b.kind().of("cityHash64(number, 2) % " + b.count()) + ", "
                        + a.kind().of("cityHash64(number, 1) % " + a.count()) + " FROM numbers(200))");
        for (int more = random.nextInt(4); more > 0; more--) {
            terms.add(any(random, List.of(a.term(random), b.term(random), b.term(random), "id % 9 = 1", "text != ''")));
        }
        return String.join(" AND ", terms);
    }

    @Test
    void fewKeysDecodeFewBytesButCountTheRowsOfTheirGranules() throws Exception {
        node.run("""
                CREATE TABLE orders (shop UInt8, id UInt64, note String) ENGINE = ReplacingMergeTree ORDER BY (shop, id)
                SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0""",
                "INSERT INTO orders SELECT intDiv(number, 50000), number % 50000, 'old' FROM numbers(100000)",
                "INSERT INTO orders VALUES (1, 9000, 'new')");
        for (String source : List.of("orders", "orders FINAL")) {
            for (String masks : List.of("0", "1000000000")) {
                HttpResponse<String> answer = node.send("wait_end_of_query=1&min_rows_for_final_masks=" + masks,
                        "SELECT min(note), max(id) FROM " + source
                                + " WHERE (shop, id) IN ((1, 9000), (0, 20), (7, 7))");

                assertThat(answer.body()).isEqualTo("new\t9000\n");
                assertThat(summed(answer, "read_rows")).isBetween(2 * 8192L, 2 * 8192L + 1);
                assertThat(summed(answer, "read_bytes")).isLessThan(100);
            }
        }
    }

    @Test
    void marksChooseTheGranulesOfALongRangeOfKeys() throws Exception {
        node.run("CREATE TABLE long ENGINE = MergeTree ORDER BY (a, b) AS"
                + " SELECT intDiv(number, 200000) AS a, number % 200000 AS b FROM numbers(220000)");

        HttpResponse<String> answer = node.send("wait_end_of_query=1",
                "SELECT count() FROM long WHERE (a, 0) IN ((0, 0), (5, 0)) AND b >= 8193");

        assertThat(answer.body()).isEqualTo("191807\n");
        assertThat(summed(answer, "read_rows")).isEqualTo(24 * 8192);
    }

    /**
     * A refresh is the node's own work, so it seeks keys also under a row policy. The policy is then tried only on the sought rows, and
     * hides all of these in the first granule.
     */
    @Test
    void aFilterThatSawOnlySomeRowsIsNotRememberedAsEmpty() throws Exception {
        String some = "SELECT count() AS n FROM noted WHERE k >= 8190 AND k < 30000";
        node.run("CREATE TABLE noted ENGINE = MergeTree ORDER BY k AS SELECT number AS k FROM numbers(50000)",
                "CREATE ROW POLICY half ON noted USING k % 100 < 50 TO ALL",
                "CREATE MATERIALIZED VIEW refreshed REFRESH EVERY 1 YEAR ENGINE = MergeTree ORDER BY n"
                        + " DEFINER = default SQL SECURITY DEFINER AS " + some,
                "SYSTEM WAIT VIEW refreshed");

        assertThat(node.ask("SELECT n FROM refreshed")).isEqualTo("10900");
        assertThat(node.ask(some)).isEqualTo("10900");
        assertThat(node.ask("SELECT count() FROM noted")).isEqualTo("25000");
    }

    @Test
    void theBytesReadDoNotTellWhetherAHiddenKeyExists() throws Exception {
        node.run("CREATE TABLE secret (k UInt64, owner UInt8) ENGINE = ReplacingMergeTree ORDER BY k",
                "INSERT INTO secret SELECT 2 * number, 1 FROM numbers(5000)",
                "CREATE ROW POLICY own ON secret USING owner % 2 = 0 TO ALL",
                "CREATE TABLE behind AS secret", "INSERT INTO behind SELECT 2 * number, 1 FROM numbers(5000)",
                "CREATE VIEW shown DEFINER = default SQL SECURITY DEFINER AS SELECT * FROM behind WHERE owner % 2 = 0");
        for (String source : List.of("secret", "secret FINAL", "shown")) {
            for (String masks : List.of("0", "1000000000")) {
                String options = "wait_end_of_query=1&min_rows_for_final_masks=" + masks;
                String query = "SELECT * FROM " + source + " WHERE k = ";

                assertThat(summed(node.send(options, query + 100), "read_bytes")).as(source + masks)
                        .isEqualTo(summed(node.send(options, query + 101), "read_bytes"));
            }
        }
    }

    @Test
    void aFilterThatCountsRowsSeesThoseOfOtherKeys() throws Exception {
        node.run("CREATE TABLE counted ENGINE = MergeTree ORDER BY k AS SELECT number AS k FROM numbers(100)");

        assertThat(node.ask("SELECT k FROM counted WHERE rowNumberInAllBlocks() = 7 AND k = 7")).isEqualTo("7");
    }

    private static long summed(HttpResponse<String> answer, String name) {
        Matcher found = Pattern.compile('"' + name + "\":\"(\\d+)")
                .matcher(answer.headers().firstValue("X-ClickHouse-Summary").orElseThrow());
        assertThat(found.find()).isTrue();
        return Long.parseLong(found.group(1));
    }
}
