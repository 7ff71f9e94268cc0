package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import io.millrace.storage.part.PartLayout;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Skip indexes and projections read less, and never change an answer. {@code -Dseed}, {@code -Dconditions} and {@code -Dchanges} vary the random parts. */
@Tag("repeated")
final class SkipIndexIT {

    private static final Pattern READ_ROWS = Pattern.compile("\"read_rows\":\"(\\d+)\"");
    private static final long SEED = Long.getLong("seed", 1);
    private static final int CONDITIONS = Integer.getInteger("conditions",
            Boolean.getBoolean("millrace.tests.long") ? 300 : 100);
    private static final int CHANGES = Integer.getInteger("changes", 16);
    private static final int GRANULE = PartLayout.GRANULE_ROWS;

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"), "");
        for (String table : List.of("inserted", "merged")) {
            run("CREATE TABLE " + table + """
                     (k UInt32, g String, id String, body String, m Map(LowCardinality(String), String), tags Array(String),
                        low String ALIAS lower(body), INDEX a g TYPE minmax, INDEX b upper(g) TYPE set(10) GRANULARITY 2,
                        INDEX c id TYPE bloom_filter(0.001), INDEX d lower(body) TYPE tokenbf_v1(512, 3, 0),
                        INDEX e body TYPE ngrambf_v1(3, 512, 3, 0), INDEX f mapKeys(m) TYPE bloom_filter,
                        INDEX g mapValues(m) TYPE bloom_filter, INDEX h tags TYPE bloom_filter,
                        INDEX i arrayMap(x -> upper(x), tags) TYPE bloom_filter)
                    ENGINE = MergeTree ORDER BY k""");
            run("INSERT INTO " + table
                    + " SELECT 24575 - number AS k, concat('g', toString(intDiv(k, 8192))) AS g, toString(k),"
                    + " concat('Word ', g, 'É end'), map(g, 'v', 'all', g), [g, 'all'] FROM numbers(24576)");
        }
        run("OPTIMIZE TABLE merged FINAL");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpResponse<String> send(String statement) throws Exception {
        return node.send("wait_end_of_query=1&mutations_sync=1", statement);
    }

    private static HttpResponse<String> run(String statement) throws Exception {
        HttpResponse<String> response = send(statement);
        assertThat(response.statusCode()).as("seed %d: %s: %s", SEED, statement, response.body()).isEqualTo(200);
        return response;
    }

    private static long readRows(HttpResponse<String> response) {
        return Long.parseLong(READ_ROWS.matcher(response.headers().firstValue("X-ClickHouse-Summary").orElseThrow())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    /** The rows that indexes save; -1 if the query is invalid. Fails if they change the answer. */
    private static long skippedRows(String table, String condition) throws Exception {
        return savedRows("SELECT count(), sum(intHash32(k)) FROM " + table + " WHERE " + condition, "use_skip_indexes");
    }

    private static long savedRows(String query, String setting) throws Exception {
        HttpResponse<String> without = send(query + " SETTINGS " + setting + " = 0");
        if (without.statusCode() != 200) {
            return -1;
        }
        HttpResponse<String> with = run(query);
        assertThat(with.body()).as("seed %d: %s", SEED, query).isEqualTo(without.body());
        return readRows(without) - readRows(with);
    }

    @ParameterizedTest
    @ValueSource(strings = {"g = 'g1'", "NOT g <= 'g1'", "g IN ('g0', 'x')", "g LIKE 'g2%'", "reverse(upper(g)) = '2G'",
        "id = '9000'", "NOT (id != '1' AND id NOT IN ('2', '3'))", "has(['1'], id)", "hasToken(low, 'g1É')",
        "lower(body) LIKE '% g1É %'", "body LIKE '%1É e%'", "startsWith(body, 'Word g0')", "endsWith(body, '0É end')",
        "multiSearchAny(body, ['d g2', 'none'])", "mapContains(m, 'g1')", "m['g1'] != ''", "m['all'] = 'g1'",
        "m['all'] IN ('g1', 'x')", "has(tags, 'g1')", "hasAny(tags, ['g1', 'x'])", "hasAll(tags, ['g1', 'all'])",
        "hasAllTokens(low, 'g1É word')", "hasAnyTokens(tags, 'g1', 'array')",
        "has(arrayMap(t -> upper(t), tags), 'G1')", "(id = '1' OR g = 'g0') AND k % 2 = 0"})
    void readsOneOfThreeGranules(String condition) throws Exception {
        assertThat(skippedRows("inserted", condition)).isEqualTo(2 * GRANULE);
        assertThat(skippedRows("merged", condition)).isEqualTo(2 * GRANULE);
    }

    @Test
    void usesOnlySummariesOfTheCurrentDefinition() throws Exception {
        run("CREATE TABLE t (k UInt8, s String, u String, INDEX i u TYPE bloom_filter) ENGINE = MergeTree PARTITION BY k ORDER BY k");
        run("INSERT INTO t VALUES (1, '01', 'x'), (2, '02', 'x'), (3, '03', 'x')");
        run("ALTER TABLE t DROP INDEX i, ADD INDEX i s TYPE bloom_filter");
        assertThat(skippedRows("t", "s = '01'")).isZero();
        run("ALTER TABLE t MATERIALIZE INDEX i IN PARTITION 2");
        assertThat(skippedRows("t", "s = '01'")).isEqualTo(1);
        run("ALTER TABLE t MATERIALIZE INDEX i");
        assertThat(skippedRows("t", "s = '01'")).isEqualTo(2);
        run("ALTER TABLE t CLEAR INDEX i IN PARTITION 3");
        assertThat(skippedRows("t", "s = '01'")).isEqualTo(1);
        run("SYSTEM STOP MERGES t");
        run("ALTER TABLE t RENAME COLUMN s TO v SETTINGS alter_sync = 0, mutations_sync = 0");
        assertThat(skippedRows("t", "v = '01'")).isEqualTo(1);
        run("ALTER TABLE t MODIFY COLUMN v UInt8 SETTINGS alter_sync = 0, mutations_sync = 0");
        assertThat(skippedRows("t", "v = 1")).isZero();
        run("ALTER TABLE t MODIFY COLUMN v String SETTINGS alter_sync = 0, mutations_sync = 0");
        assertThat(skippedRows("t", "v = '1'")).isZero();
    }

    @Test
    void aValueThatFailsTheExpressionIsStoredAndRead() throws Exception {
        run("CREATE TABLE odd (k UInt8, s String, INDEX i toUInt8(s) TYPE set(0)) ENGINE = MergeTree PARTITION BY k ORDER BY k");
        run("INSERT INTO odd VALUES (1, 'x'), (1, '5'), (2, '6')");
        assertThat(skippedRows("odd", "s != 'x' AND toUInt8(s) = 5")).isEqualTo(1);
    }

    @Test
    void randomConditionsHaveTheSameAnswersWithoutIndexes() throws Exception {
        RandomIndexCases cases = new RandomIndexCases(SEED);
        run("CREATE TABLE r (" + RandomIndexCases.elements()
                + ") ENGINE = ReplacingMergeTree PARTITION BY p ORDER BY k");
        run("INSERT INTO r VALUES " + cases.rows());
        int skipping = 0;
        for (int i = 0; i < CONDITIONS; i++) {
            skipping += skippedRows(i % 4 == 0 ? "r FINAL" : "r", cases.condition()) > 0 ? 1 : 0;
        }
        assertThat(skipping).isGreaterThan(CONDITIONS / 3);
    }

    /** Each row is a part of its own, so an index can hide any of them. The second table has the definition, but no summaries. */
    @ParameterizedTest
    @ValueSource(strings = {"splitByNonAlpha", "splitByString([', ', ',', 'aa'])", "ngrams(2)", "array"})
    void randomTokenSearchesHaveTheSameAnswersWithoutTheIndex(String tokenizer) throws Exception {
        Random random = new Random(SEED);
        String indexes = Stream.of("s", "f", "a")
                .map(column -> "INDEX %s %s TYPE text(tokenizer = %s)".formatted(column, column, tokenizer))
                .collect(Collectors.joining(", "))
                + ", INDEX p p TYPE text(tokenizer = %s, preprocessor = lower(p)), INDEX q q TYPE text(tokenizer = %s, preprocessor = upper(q))"
                        .formatted(tokenizer, tokenizer);
        run("CREATE OR REPLACE TABLE late (k UInt8, s Nullable(String), f FixedString(12), a Array(Nullable(String)), p LowCardinality(String),"
                + " q Array(String)) ENGINE = MergeTree PARTITION BY k ORDER BY k");
        run("CREATE OR REPLACE TABLE searched AS late");
        run("ALTER TABLE searched " + indexes.replace("INDEX", "ADD INDEX"));
        run("INSERT INTO late VALUES " + IntStream.range(0, 12)
                .mapToObj(k -> "(%d, %s, %s, [%s, NULL, %s], %s, [%s])".formatted(k,
                        k == 0 ? "NULL" : text(random), text(random), text(random), text(random), text(random),
                        text(random)))
                .collect(Collectors.joining(", ")));
        run("INSERT INTO searched SELECT * FROM late");
        run("ALTER TABLE late " + indexes.replace("INDEX", "ADD INDEX"));
        int skipping = 0;
        for (int i = 0; i < CONDITIONS / 4; i++) {
            String column = List.of("s", "f", "a", "p", "q", "lower(p)").get(random.nextInt(6));
            String function = random.nextBoolean() ? "hasAnyTokens" : "hasAllTokens";
            boolean isArray = column.matches("[aq]");
            String condition = (random.nextInt(6) == 0 ? "NOT " : "") + switch (random.nextInt(6)) {
                case 0, 1 -> "%s(%s, %s)".formatted(function, column, text(random));
                case 2 -> "%s(%s, [%s, %s])".formatted(function, column, text(random), text(random));
                case 3 -> "%s(%s, %s, '%s')".formatted(function, column, text(random),
                        List.of("array", "ngrams(1)", "splitByNonAlpha").get(random.nextInt(3)));
                case 4 -> (isArray ? "has(%s, %s)" : "%s = %s").formatted(column, text(random));
                default -> isArray ? "notEmpty(" + column + ")"
                        : "%s LIKE concat('%%', %s, '%%')".formatted(column, text(random));
            };
            String query = "SELECT arraySort(groupArray(k)) FROM %s WHERE ";
            HttpResponse<String> unindexed = run(query.formatted("late") + condition);
            HttpResponse<String> indexed = run(query.formatted("searched") + condition);
            assertThat(indexed.body()).as("seed %d: %s", SEED, condition)
                    .isEqualTo(unindexed.body())
                    .isEqualTo(run(query.formatted("searched") + condition + " SETTINGS use_skip_indexes = 0").body());
            skipping += readRows(indexed) < readRows(unindexed) ? 1 : 0;
        }
        assertThat(skipping).isGreaterThan(CONDITIONS / 20);
    }

    private static String text(Random random) {
        List<String> pieces = List.of("a", "a", "A", "b", "é", " ", ",", "-", "\\0");
        return random.ints(random.nextInt(5), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining("", "'", "'"));
    }

    @Test
    void theTokensOfAnIndexAreThoseOfWhatTheReaderMaySee() throws Exception {
        node.run(
                "CREATE TABLE guarded (k UInt8, s String, u String, INDEX s s TYPE text(tokenizer = array), INDEX u u TYPE text(tokenizer = array))"
                        + " ENGINE = MergeTree ORDER BY k",
                "INSERT INTO guarded VALUES (1, 'open', 'x'), (2, 'secret', 'y')",
                "CREATE USER lister IDENTIFIED WITH no_password");
        String tokens = "SELECT %s FROM mergeTreeTextIndex(default, guarded, %s)";
        assertThat(node.ask("user=lister", tokens.formatted("token", "s"))).contains("Code: 497");

        node.run("GRANT SELECT(s) ON guarded TO lister", "CREATE ROW POLICY first ON guarded USING k = 1 TO lister");
        assertThat(node.ask("user=lister", tokens.formatted("token, cardinality", "s"))).isEqualTo("open\t1");
        assertThat(node.ask("user=lister", tokens.formatted("token", "u"))).contains("Code: 497");
        assertThat(node.ask("user=lister", tokens.formatted("part_name", "s"))).contains("Code: 497");

        node.run("GRANT SELECT, CREATE TABLE, INSERT ON default.* TO lister");
        assertThat(node.ask("user=lister", tokens.formatted("token, part_name != ''", "u"))).isEqualTo("x\t1");
        assertThat(node.ask("user=lister", "CREATE TABLE unguarded CLONE AS guarded")).contains("Code: 497");
    }

    /** For a longer run: {@code -Drounds=8000 -Dseed=2}. */
    @Test
    void edgeValuesAreNotSkipped() throws Exception {
        EdgeValueCases cases = new EdgeValueCases(SEED);
        node.run(cases.statements());
        int rounds = Integer.getInteger("rounds", 150);
        int skipping = 0;
        List<String> faults = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            String query = "SELECT arraySort(groupArray(k)) FROM %s WHERE " + cases.condition();
            HttpResponse<String> expected = send(query.formatted("plain_edges"));
            if (expected.statusCode() == 200) {
                HttpResponse<String> actual = run(query.formatted("edges"));
                skipping += readRows(actual) < readRows(expected) ? 1 : 0;
                if (!actual.body().equals(expected.body())) {
                    faults.add(query + " gives " + actual.body().strip() + ", not " + expected.body().strip());
                }
            }
        }
        assertThat(faults).as("seed %d", SEED).isEmpty();
        assertThat(skipping).isGreaterThan(rounds / 4);
    }

    /** Parts of earlier releases are in that order, and would not be merged in another. */
    @Test
    void roundedTimesInKeysStillWrapAround() throws Exception {
        run("CREATE TABLE wrapped (t DateTime('Europe/Berlin')) ENGINE = MergeTree ORDER BY toStartOfDay(t)");
        run("INSERT INTO wrapped VALUES (0), (86400)");
        assertThat(node.ask("SELECT groupArray(toUInt32(toStartOfDay(t))) FROM wrapped")).isEqualTo("[82800,0]");
    }

    /** The rows that projections save. Fails if they change the answer. */
    private static long projectedAway(String query) throws Exception {
        long saved = savedRows(query, "optimize_use_projections");
        assertThat(saved).as("seed %d: %s", SEED, query).isNotNegative();
        return saved;
    }

    @Test
    void projectionsKeepTheAnswersThroughRandomChanges() throws Exception {
        RandomProjectionCases cases = new RandomProjectionCases(SEED);
        run(RandomProjectionCases.CREATE);
        for (int partition = 0; partition < RandomProjectionCases.PARTITIONS; partition++) {
            run(cases.insert(partition, GRANULE));
        }
        int[] saving = new int[2];
        for (int i = 0; i < CHANGES; i++) {
            for (String statement : cases.change()) {
                run(statement);
            }
            saving[0] += projectedAway(cases.grouping()) > 0 ? 1 : 0;
            saving[1] += projectedAway(cases.search()) > 0 ? 1 : 0;
        }
        assertThat(Arrays.stream(saving)).as("seed %d", SEED).allMatch(count -> count > CHANGES / 3);
    }

    @Test
    void theStatesOfProjectionsGiveTheAnswersOfPlainCalls() throws Exception {
        String calls = """
                uniq(k), uniq(s), uniq(k, s), uniqExact(n), uniqHLL12(n), count(DISTINCT s), median(k), quantile(0.2)(k), quantile(0.7)(k), quantiles(0.1, 0.9)(n),
                quantileExact(k), quantileTiming(k % 900), topK(1)(intDiv(k * k, 1000000)), avg(n), sumOrNull(n),
                sumIf(k, s = ''), minOrDefault(s), argMax(s, k), sumDistinct(k % 7), sumMap(map(k % 2, k)), sumForEach([k, 1]),
                uniqArray([k, k + 1]), groupBitOr(k), sum(toDecimal64(k, 2)), length(groupUniqArray(s)), groupBitmap(k), sumState(k)""";
        run("CREATE TABLE calls (k UInt32, g UInt8, s String, n Nullable(Int32), PROJECTION p (SELECT " + calls
                + " GROUP BY g)) ENGINE = MergeTree PARTITION BY k % 2 ORDER BY k");
        run("INSERT INTO calls SELECT number, number % 5, toString(number % 9001), if(number % 5 = 1, NULL, number) FROM numbers(20000)");
        run("ALTER TABLE calls CLEAR PROJECTION p IN PARTITION 1");

        assertThat(projectedAway("SELECT " + calls + " FROM calls")).isEqualTo(10_000 - 5);
        assertThat(projectedAway("SELECT " + calls + " FROM calls WHERE g < 2 GROUP BY g ORDER BY g")).isPositive();
        projectedAway("SELECT " + calls + " FROM calls WHERE g % 9 = 8");
    }

    @Test
    void aCallThatDependsOnAllItsRowsReadsThem() throws Exception {
        run("CREATE TABLE deltas (k UInt8, PROJECTION p (SELECT deltaSum(k) GROUP BY k % 2), PROJECTION q (SELECT deltaSum(k)))"
                + " ENGINE = MergeTree ORDER BY k AS SELECT number AS k FROM numbers(9)");

        assertThat(projectedAway("SELECT deltaSum(k) FROM deltas")).isZero();
    }

    @Test
    void aProjectionIsSearchedByTheValuesOfItsKey() throws Exception {
        run("CREATE TABLE hashed (k UInt32, s String, PROJECTION p (SELECT k ORDER BY intHash32(k)), PROJECTION q (SELECT count() GROUP BY reverse(s)))"
                + " ENGINE = MergeTree ORDER BY k AS SELECT number AS k, toString(k) AS s FROM numbers(8192)");

        assertThat(projectedAway("SELECT k FROM hashed WHERE intHash32(k) = intHash32(7)")).isEqualTo(GRANULE - 2048);
        assertThat(projectedAway("SELECT count() FROM hashed WHERE reverse(s) = '71'")).isEqualTo(GRANULE - 2048);
        assertThat(projectedAway("SELECT k FROM hashed WHERE intHash32(k) > 7")).isZero();
        String last = "SELECT k FROM hashed WHERE k % 2 = 0 ORDER BY k DESC LIMIT 2 SETTINGS force_optimize_projection = 1";
        assertThat(run(last).body()).as("it lacks the order of the table").isEqualTo("8190\n8188\n");
    }

    @Test
    void aLimitInTheOrderOfTheTableTakesAProjectionOnlyForRareRows() throws Exception {
        run("CREATE TABLE sooner (k UInt32, g UInt32, PROJECTION p (SELECT * ORDER BY g)) ENGINE = MergeTree ORDER BY k"
                + " AS SELECT number AS k, intHash32(k) % 1000 AS g FROM numbers(40000)");

        assertThat(projectedAway("SELECT k FROM sooner WHERE g < 400 ORDER BY k LIMIT 5")).isZero();
        assertThat(projectedAway("SELECT k FROM sooner WHERE g = 400 ORDER BY k LIMIT 5")).isPositive();
        assertThat(projectedAway("SELECT k FROM sooner WHERE g < 400 ORDER BY k LIMIT 20000")).isPositive();
    }

    @Test
    void aPartIsReadItselfWhileItsProjectionIsOutOfDate() throws Exception {
        run("CREATE TABLE stale (k UInt8, s String, at DateTime, PROJECTION p (SELECT s, toHour(at), count() GROUP BY s, toHour(at)))"
                + " ENGINE = MergeTree PARTITION BY k ORDER BY k SETTINGS lightweight_mutation_projection_mode = 'rebuild'");
        run("INSERT INTO stale SELECT number % 2, '01', 0 FROM numbers(20)");
        String query = "SELECT s, toHour(at) AS h, count() FROM stale GROUP BY s, h";
        assertThat(projectedAway(query)).isEqualTo(18);
        run("CREATE TABLE spread AS stale ENGINE = Distributed(default, default, stale)");
        assertThat(projectedAway(query.replace("stale", "spread"))).isEqualTo(18);
        assertThat(run("EXPLAIN " + query).body()).contains("ReadFromMergeTree (p)");
        run("SYSTEM FLUSH LOGS");
        assertThat(run("SELECT DISTINCT projections FROM system.query_log WHERE type = 'QueryFinish' AND query = '"
                + query + "'").body())
                .isEqualTo("['default.stale.p']\n");
        assertThat(run(query + " SETTINGS session_timezone = 'Asia/Tokyo'").body()).isEqualTo("01\t9\t20\n");

        run("SYSTEM STOP MERGES stale");
        run("DELETE FROM stale IN PARTITION 1 WHERE 1 SETTINGS lightweight_deletes_sync = 0");
        assertThat(projectedAway(query)).isEqualTo(9);
        run("ALTER TABLE stale MODIFY COLUMN s UInt8 SETTINGS alter_sync = 0, mutations_sync = 0");
        assertThat(projectedAway(query)).isZero();
    }
}
