package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.server.main.TestNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries skip columns and granules of parts. A Memory table with the same rows in the same order tells the right answers. */
@Tag("repeated")
class LazyReadsIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", Boolean.getBoolean("millrace.tests.long") ? 60 : 20);
    private static final List<String> KEYS = List.of("k", "t", "few", "f", "n", "low", "s", "big", "added", "(few, n)",
            "t % 7", "1 + 1");
    private static final List<String> TERMS = List.of("k > 9000", "k % 5000 = 1", "few != 0", "n > 10", "n IS NULL",
            "f < 30000", "f",
            "low = 'l3'", "low IN ('l1', 'l2')", "s LIKE '%77%'", "(t < 3 OR t > 30)",
            "few != 0 AND intDiv(9, few) = 3", "added = 7", "0", "few = -3", "t = 7", "k = 33333",
            "big = 9223372036854775808", "mixed = -77", "12345 = mixed", "mixed = 4294967219", "word != ''",
            "word != '' AND toUInt8(word) > 20", "reverse(word) IN ('01', '02')");
    private static final List<String> PATHS = List.of("j.n", "j.n.:Int64", "j.n::UInt8", "j.n + j.some", "j.some = 5",
            "j.some.:Int64.null", "j.word", "j.word.:String", "j.word::String", "j.word LIKE '%1'", "j.word.:Date",
            "upper(j.word.:String)", "j.word.:String IN ('w1', 'w2')", "toString(j.mixed)", "j.mixed.:Float64",
            "j.mixed::Nullable(String)", "if(k % 4 = 0, j.mixed > 3, 0)", "j.o.day::Date", "j.o.list[].x", "j.^o",
            "j.typed",
            "j.low", "j.rare.:Int64", "j.own7", "j.absent IS NULL", "arrayMap(x -> x + j.n::Int64, [1, 2])", "j");

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"), "");
        node.run("""
                CREATE TABLE parts ENGINE = MergeTree PARTITION BY k < 20000 ORDER BY (low, k) AS
                SELECT number AS k, toUInt32(intDiv(k, 1000)) AS t, toInt8(k % 7 - 3) AS few, if(k % 15000 = 5, nan, k * 1.5) AS f,
                    nullIf(k % 50, 3) AS n, toLowCardinality(concat('l', toString(intDiv(k, 9000)))) AS low, toString(intHash64(k)) AS s,
                    bitShiftLeft(k, 48) AS big, toInt32(intHash32(k) % 20000 - 5000) AS mixed,
                    if(k % 3 = 0, '', toString(k % 40)) AS word
                FROM numbers(45000)""");
        node.run("ALTER TABLE parts ADD COLUMN added UInt8 DEFAULT 7");
        node.run("CREATE TABLE plain ENGINE = Memory AS SELECT * FROM parts");
        node.run("""
                CREATE TABLE objects (k UInt64, j JSON(max_dynamic_paths = 6, typed String, low LowCardinality(String)))
                ENGINE = ReplacingMergeTree PARTITION BY k < 50 ORDER BY k AS
                SELECT k, concat('{"n":', toString(k), if(k % 3 = 0, '', concat(',"some":', toString(k % 9))),
                    if(k % 10 = 0, '', concat(',"word":"w', toString(k % 20), '","typed":"t', toString(k % 5), '","low":"', low, '"')),
                    ',"mixed":', [toString(k), '1.5', '"text"', 'true'][k % 4 + 1], if(k % 50 = 0, ',"rare":1', ''),
                    ',"o":{"day":"2020-01-02","list":[{"x":', toString(k), '}]},"own', toString(k), '":1}')
                FROM parts WHERE k < 8500""");
        node.run("CREATE TABLE plain_objects ENGINE = Memory AS SELECT * FROM objects");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String any(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String key(Random random) {
        return any(random, KEYS) + any(random, List.of("", " DESC", " NULLS FIRST", " DESC NULLS FIRST"));
    }

    private static String source(Random random) {
        return any(random,
                List.of("$table", "$table", "$table WHERE " + any(random, TERMS) + " AND " + any(random, TERMS),
                        "(SELECT * FROM $table WHERE " + any(random, TERMS) + ") WHERE " + any(random, TERMS)));
    }

    private static String answer(String query, String table) throws Exception {
        return node.ask(query.replace("$table", table));
    }

    private static long read(String what, String query) throws Exception {
        HttpResponse<String> response = node.send("wait_end_of_query=1", query);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Long.parseLong(response.headers()
                .firstValue("X-ClickHouse-Summary")
                .orElseThrow()
                .replaceAll(".*\"read_" + what + "\":\"(\\d+).*", "$1"));
    }

    @Test
    void aLimitedSortGivesTheStartOfTheWholeSort() throws Exception {
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            String sort = "SELECT *, length(s) FROM " + source(random) + " ORDER BY " + key(random)
                    + any(random, List.of("", ", " + key(random)));
            String limit = " LIMIT " + any(random, List.of("1", "10", "1500, 5", "9000, 5", "12000, 5"));
            assertThat(answer(sort + limit, "parts")).as("seed %d: %s", SEED, sort + limit)
                    .doesNotContain("Exception")
                    .isEqualTo(answer("SELECT * FROM (" + sort + ")" + limit, "plain"));
        }
    }

    @Test
    void readingInKeyOrderGivesThePlainSort() throws Exception {
        node.run("""
                CREATE TABLE overlapping ENGINE = MergeTree PARTITION BY k % 2 ORDER BY (low, n, word)
                SETTINGS allow_nullable_key = 1 AS SELECT * FROM parts""");
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS / 4; round++) {
            String keys = Stream.of("low", "n", "word")
                    .limit(1 + random.nextInt(3))
                    .map(key -> key + any(random, List.of("", "", " DESC", " DESC", " NULLS FIRST")))
                    .collect(Collectors.joining(", "));
            String query = "SELECT count(), cityHash64(groupArray(k)) FROM (SELECT k FROM " + source(random)
                    + " ORDER BY " + keys
                    + any(random, List.of("", "", " LIMIT 7", " LIMIT 12000")) + ")";
            // Without the table's bounds, but with its rows in the same order.
            String plain = answer(query, "(SELECT * FROM overlapping LIMIT 99999)");
            assertThat(answer(query, "overlapping")).as("seed %d: %s", SEED, query)
                    .doesNotContain("Exception")
                    .isEqualTo(plain);
        }
    }

    @Test
    void readingInKeyOrderStopsAtTheLimit() throws Exception {
        String query = "SELECT s FROM parts WHERE few != 0 ORDER BY low DESC, k DESC LIMIT 10001";
        String off = " SETTINGS optimize_read_in_order = 0";
        assertThat(read("rows", query)).isLessThan(30_000);
        assertThat(read("rows", query + off)).isEqualTo(45_000);
        assertThat(read("rows", query.replace("10001", "1 FORMAT JSON"))).isLessThan(10_000);
        assertThat(node.ask("EXPLAIN " + query)).contains("reads in order");
        assertThat(node.ask("EXPLAIN " + query + off)).doesNotContain("reads in order");
        assertThat(node.ask("EXPLAIN SELECT s FROM parts WHERE low = 'l1' ORDER BY k")).contains("reads in order");
        assertThat(node.ask("EXPLAIN SELECT s FROM parts ORDER BY k")).doesNotContain("reads in order");
    }

    @Test
    void explainDoesNotPromiseAnOrderThatTheScanCannotGive() throws Exception {
        for (String query : List.of("SELECT _part FROM parts ORDER BY low, k",
                "SELECT s FROM parts ORDER BY low, k SETTINGS max_bytes_before_external_sort = 1000")) {
            assertThat(node.ask("EXPLAIN " + query)).contains("Sorting").doesNotContain("reads in order");
        }
    }

    @Test
    void explainShowsASortThatGuardsRefuse() throws Exception {
        for (String guard : List.of("force_primary_key = 1", "max_partitions_to_read = 1",
                "force_data_skipping_indices = 'none'")) {
            String query = "SELECT k FROM parts ORDER BY low, k LIMIT 1 SETTINGS " + guard;
            assertThat(node.ask(query)).contains("Exception");
            assertThat(node.ask("EXPLAIN " + query)).contains("reads in order");
        }
    }

    @Test
    void groupsGetTheSameRowsInTheSameOrder() throws Exception {
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS; round++) {
            String query = "SELECT few, count(), any(s), cityHash64(groupArray(k)) FROM " + source(random)
                    + " GROUP BY few WITH TOTALS";
            assertThat(answer(query, "parts")).as("seed %d: %s", SEED, query)
                    .doesNotContain("Exception")
                    .isEqualTo(answer(query, "plain"));
        }
    }

    /** Each filter comes twice, so that the second run meets what the first one has noted. */
    @Test
    void theConditionCacheAndRunsOfKeysDoNotChangeAnswers() throws Exception {
        Random random = new Random(SEED);
        for (int round = 0; round < ROUNDS / 2; round++) {
            String source = source(random);
            for (String query : List.of(
                    "SELECT t, count(), sum(few), avg(mixed), avg(length(s)), quantileExact(f) FROM %s GROUP BY t ORDER BY t",
                    "SELECT count(DISTINCT intDiv(k, 5), low), sum(cityHash64(s)) FROM %s SETTINGS group_by_two_level_threshold = 9000")) {
                assertThat(answer(query.formatted(source), "parts")).as("seed %d: %s", SEED, query.formatted(source))
                        .doesNotContain("Exception")
                        .isEqualTo(answer(query.formatted(source), "(SELECT * FROM plain ORDER BY intHash32(k))"));
            }
        }
    }

    @Test
    void aFilterSkipsTheGranulesInWhichItHasFoundNoRow() throws Exception {
        String query = "SELECT sum(k) FROM parts WHERE s LIKE '%" + node.ask("SELECT s FROM parts WHERE k = 77").strip()
                + "%'";

        long firstBytes = read("bytes", query);

        assertThat(read("bytes", query)).isLessThan(firstBytes / 3);
        assertThat(read("bytes", query + " SETTINGS use_query_condition_cache = 0")).isEqualTo(firstBytes);
        assertThat(node.ask(query).strip()).isEqualTo("77");
    }

    @Test
    void theSameTextIsAnotherConditionIfItMeansSomethingElse() throws Exception {
        node.run(
                "CREATE TABLE notes ENGINE = MergeTree ORDER BY () AS SELECT number % 10 AS a, number % 20 AS b, toDateTime(a) AS at FROM numbers(20000)",
                "CREATE TABLE names (k UInt8, v UInt8) ENGINE = Join(ANY, LEFT, k)",
                "ALTER TABLE notes ADD COLUMN late UInt8 DEFAULT 1");
        Map<String, String> changes = new LinkedHashMap<>();
        changes.put("joinGet('names', 'v', a) = 1", "INSERT INTO names VALUES (3, 1)");
        changes.put("a IN (SELECT k FROM names WHERE v = 2)", "INSERT INTO names VALUES (4, 2)");
        changes.put("late + a * 0 = 2", "ALTER TABLE notes MODIFY COLUMN late DEFAULT 2");
        changes.put("a % 100 = 15",
                "ALTER TABLE notes RENAME COLUMN a TO c;ALTER TABLE notes RENAME COLUMN b TO a");
        for (Map.Entry<String, String> change : changes.entrySet()) {
            String query = "SELECT count() FROM notes WHERE " + change.getKey();
            assertThat(node.ask(query).strip()).as(query).isEqualTo("0");

            node.run(change.getValue().split(";", -1));

            assertThat(node.ask(query)).as(query)
                    .isEqualTo(node.ask(query + " SETTINGS use_query_condition_cache = 0"));
        }
        String ofZone = "SELECT count() FROM notes WHERE toString(toHour(at)) LIKE '9' SETTINGS session_timezone = ";
        assertThat(node.ask(ofZone + "'UTC'").strip()).isEqualTo("0");
        assertThat(node.ask(ofZone + "'Asia/Tokyo'").strip()).isEqualTo("20000");
    }

    /** For a longer run: {@code -Drounds=4000 -Dseed=2}. */
    @Test
    void threadsSpillingRulesAndProjectionsDoNotChangeAnswers() throws Exception {
        node.run(RandomQueries.tables(Math.clamp(ROUNDS * 200L, 70_000, 300_000)).toArray(String[]::new));
        RandomQueries queries = new RandomQueries(SEED);
        EqualAnswers answers = new EqualAnswers(node, SEED);
        for (int round = 0; round < ROUNDS / 4; round++) {
            answers.check(queries.next());
        }
        for (int round = 0; round < 1000 && !answers.unseen().isEmpty(); round++) {
            RandomQueries.Query query = queries.next();
            if (answers.isNew(query)) {
                answers.check(query);
            }
        }
        assertThat(answers.unseen()).as("never came into play with seed %d", SEED).isEmpty();
    }

    /** Its smallest granule is stored whole, and the others are split. */
    @Test
    void pathsOfJsonAreThoseOfTheWholeValues() throws Exception {
        Random random = new Random(SEED);
        for (String path : PATHS) {
            String source = any(random, List.of("$table", "$table WHERE j.some != 4 AND j.word::String < 'w5'",
                    "(SELECT * FROM $table ORDER BY k LIMIT 5000) WHERE j.typed != 't1'",
                    "(SELECT * FROM $table WHERE k % 2 UNION ALL SELECT k, j FROM $table WHERE j.n < 99)",
                    "$table ARRAY JOIN j.o.list[].x.:Int64 AS x WHERE x % 5 = 1",
                    "$table JOIN numbers(5) AS b ON j.some::UInt64 = b.number",
                    "$table RIGHT JOIN numbers(8400, 200) AS b ON k = b.number"));
            String query = "SELECT count(), sum(cityHash64(toString(tuple(v, w)), c)) FROM (SELECT %s AS v, %s AS w, sum(k) AS c FROM %s GROUP BY v, w)"
                    .formatted(path, any(random, PATHS.stream().filter(other -> other.length() > 1).toList()), source);
            assertThat(answer(query, "objects")).as("seed %d: %s", SEED, query)
                    .doesNotContain("Exception")
                    .isEqualTo(answer(query, "plain_objects"));
        }
    }

    @Test
    void onePathOfJsonIsReadAlone() throws Exception {
        node.run("CREATE VIEW all_objects AS SELECT * FROM objects");
        node.run("CREATE TABLE spread_objects AS objects ENGINE = Distributed(default, currentDatabase(), objects)");
        for (String source : List.of("objects", "all_objects WHERE k > 0", "spread_objects")) {
            String query = "SELECT sum(j.n::Int64) FROM " + source;
            assertThat(node.ask(query).strip()).isEqualTo("36120750");
            assertThat(read("bytes", query)).as(source)
                    .isLessThan(read("bytes", query + " SETTINGS optimize_functions_to_subcolumns = 0") / 4);
        }
    }

    @Test
    void pathsOfJsonFollowChangesOfTheTable() throws Exception {
        node.run("CREATE TABLE changed ENGINE = ReplacingMergeTree ORDER BY k AS SELECT * FROM objects WHERE k < 300");
        node.run("ALTER TABLE changed ADD COLUMN same JSON DEFAULT '{\"a\":2}', ADD COLUMN copy JSON DEFAULT j.^o");
        node.run("ALTER TABLE changed ADD COLUMN `j.some` UInt8 DEFAULT 100");
        node.run("SYSTEM STOP MERGES changed");
        String sums = "SELECT sum(j.n::Int64), sum(same.a::Int64), max(getSubcolumn(j, 'some')::Int64) FROM changed";
        assertThat(node.ask(sums).strip()).isEqualTo("44850\t600\t8");
        assertThat(node.ask("SELECT max(copy.day::Date), uniq(_part) FROM changed").strip()).isEqualTo("2020-01-02\t1");
        node.run("ALTER TABLE changed MODIFY COLUMN j JSON(n UInt16) SETTINGS alter_sync = 0");
        assertThat(node.ask(sums).strip()).isEqualTo("44850\t600\t8");
        node.run("DELETE FROM changed WHERE k >= 200 SETTINGS lightweight_deletes_sync = 0");
        assertThat(node.ask(sums).strip()).isEqualTo("19900\t400\t8");
        node.run("INSERT INTO changed (k, j) VALUES (0, '{\"n\":1}')");
        assertThat(node.ask(sums + " FINAL").strip()).isEqualTo("19901\t400\t8");
        node.run("SYSTEM START MERGES changed");
        node.run("OPTIMIZE TABLE changed FINAL");
        assertThat(node.ask(sums).strip()).isEqualTo("19901\t400\t8");
    }

    @Test
    void onlyAFilterBelowASortLetsItPassOverAColumnOfTheKey() throws Exception {
        assertThat(node.ask("EXPLAIN SELECT k FROM parts WHERE low = 'l1' ORDER BY k")).contains("reads in order");
        assertThat(node.ask("EXPLAIN indexes = 1 SELECT k FROM (SELECT * FROM (SELECT * FROM parts ORDER BY k)"
                + " WHERE arrayExists(x -> rand(x) >= 0, [k])) WHERE low = 'l1'")).contains("Min-Max (low)")
                .doesNotContain("reads in order");
    }

    @Test
    void spareThreadsReadAhead() throws Exception {
        assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "there is no spare core");
        String query = "SELECT cityHash64(groupArray(s)) FROM parts WHERE s LIKE '%7%'";
        assertThat(node.ask(query)).doesNotContain("Exception")
                .isEqualTo(node.ask(query + " SETTINGS max_threads = 1"));
        assertThat(Thread.getAllStackTraces().keySet()).anyMatch(thread -> thread.getName().startsWith("query-"));
    }

    @Test
    void rowsBeforeTheLimitAreCountedExactly() throws Exception {
        assertThat(node.ask("SELECT * FROM parts ORDER BY k DESC LIMIT 1 FORMAT JSON")).contains("at_least\": 45000");
        assertThat(node.ask("SELECT * FROM parts WHERE k % 2 ORDER BY k DESC LIMIT 1 FORMAT JSON"))
                .contains("at_least\": 22500");
        assertThat(read("rows", "SELECT * FROM parts WHERE k % 2 ORDER BY k DESC LIMIT 1")).isLessThan(10_000);
    }

    @Test
    void otherColumnsAreReadOnlyWhereRowsRemain() throws Exception {
        long all = read("bytes", "SELECT * FROM parts FORMAT Null");
        assertThat(read("bytes", "SELECT * FROM parts WHERE k + 1 = 5")).isLessThan(all / 2);
        assertThat(read("bytes", "SELECT * FROM parts ORDER BY -k LIMIT 5")).isLessThan(all / 2);
        assertThat(read("rows", "SELECT * FROM parts ORDER BY k DESC LIMIT 5")).isLessThan(20_000);
    }

    @Test
    void longStringsAreNotReadForTheirLengths() throws Exception {
        // The second granule is stored with a dictionary, and the second part is too small to bother.
        node.run("""
                CREATE TABLE pages ENGINE = MergeTree PARTITION BY k < 42000 ORDER BY k AS
                SELECT k, if(intDiv(k, 8192) = 1, word, repeat(s, k % 5)) AS text FROM plain""");
        node.run("CREATE TABLE plain_pages ENGINE = Memory AS SELECT * FROM pages");
        String lengths = "SELECT sum(length(text) * k), countIf(empty(text)), countIf(notEmpty(text)), countIf('' = text),"
                + " sum(arraySum(x -> x + length(text), [1, 2])) FROM $table WHERE text != '' OR k % 2";
        String texts = "SELECT sum(length(text)), max(text) FROM $table WHERE text != ''";

        for (String query : List.of(lengths, texts)) {
            assertThat(answer(query, "pages")).doesNotContain("Exception").isEqualTo(answer(query, "plain_pages"));
        }
        assertThat(read("bytes", lengths.replace("$table", "pages"))).isEqualTo(45_000 * (8 + 4));
    }

    @Test
    void aGranuleWithoutASoughtIntegerIsNotDecoded() throws Exception {
        node.run(
                "CREATE TABLE ids ENGINE = MergeTree ORDER BY () AS SELECT toUInt32(k * 7919 % 45001) AS id FROM parts");
        String query = "SELECT count() FROM ids WHERE id = 23757";
        assertThat(node.ask(query).strip()).isEqualTo("1");
        assertThat(read("bytes", query)).isLessThanOrEqualTo(8192 * 4);
        node.run("ALTER TABLE ids UPDATE id = 23757 WHERE id = 7919 * 9000 % 45001 SETTINGS mutations_sync = 1");
        assertThat(node.ask(query).strip()).isEqualTo("2");
        node.run("ALTER TABLE ids MODIFY COLUMN id UInt8");
        assertThat(node.ask("SELECT count() FROM ids WHERE id = 205"))
                .isEqualTo(node.ask("SELECT count() FROM ids WHERE id + 0 = 205"));
    }

    @Test
    void aScanKnowsItsRowsBeforeItReadsThem() throws Exception {
        node.run("CREATE TABLE latest ENGINE = ReplacingMergeTree ORDER BY k AS SELECT k FROM parts WHERE k < 20000");
        for (String rows : List.of("k FROM parts", "k FROM latest FINAL")) {
            assertThat(node.send("max_threads=1", "SELECT " + rows + " WHERE k < 20000 LIMIT 1")
                    .headers()
                    .firstValue("X-ClickHouse-Summary")
                    .orElseThrow())
                    .as(rows)
                    .contains("\"total_rows_to_read\":\"20000\"")
                    .doesNotContain("\"read_rows\":\"20000\"");
        }
    }
}
