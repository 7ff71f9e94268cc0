package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.time.ZoneOffset;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames that are too long for recorded answers. */
class WindowFramesTest {
    private static final long TIMEOUT_NS = 60_000_000_000L;

    /** The expected value comes from a join of each row with the rows of its frame. */
    @ParameterizedTest
    @ValueSource(strings = {"sum(v)", "min(toString(v))", "groupArray(v)", "groupArrayLast(3)(v)", "any(v)",
        "anyLast(v)", "argMax(n, v)", "uniqExact(v)", "uniqIf(v, n > 9)", "median(v)", "quantilesExact(0, 0.3, 1)(v)",
        "sumDistinct(v)"})
    void equalsTheAggregateOfEachFrame(String call) {
        Random random = new Random(call.hashCode());
        for (int round = 0; round < 4; round++) {
            boolean isRange = round % 2 == 0;
            int start = random.nextInt(-90, 20);
            int end = start + random.nextInt(120);
            String rows = "WITH t AS (SELECT number AS n, n > 130 AS p, " + (isRange ? "intDiv(n * n, 150)" : "n")
                    + " AS k, nullIf(cityHash64(n, " + round + ") % 40, 0) AS v FROM numbers(170)) ";
            String window = "(PARTITION BY p ORDER BY k " + (isRange ? "RANGE" : "ROWS") + " BETWEEN " + edge(start)
                    + " AND " + edge(end) + ")";
            String expected = answer(rows + "SELECT m, " + call
                    + " FROM t, (SELECT n AS m, p AS q, k AS j FROM t) AS c WHERE p = q AND k - j BETWEEN " + start
                    + " AND " + end + " GROUP BY m ORDER BY m", TIMEOUT_NS);
            assertThat(answer(
                    rows + "SELECT n, " + call + " OVER w FROM t WINDOW w AS " + window + " QUALIFY count() OVER w > 0",
                    TIMEOUT_NS)).as(window).isNotEmpty().isEqualTo(expected);
        }
    }

    /** More frames than are computed at once. The expected values come from groupArray, which adds row after row. */
    @ParameterizedTest
    @ValueSource(strings = {"ORDER BY n", "ORDER BY intDiv(n, 3)",
        "ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND 2 PRECEDING",
        "ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND 2 FOLLOWING", ""})
    void growingFramesOfManyPartitions(String frame) {
        assertThat(answer("""
                SELECT count(), countIf(c != length(a) OR s != arraySum(a) OR m != arrayMax(a))
                FROM (SELECT n, v, count() OVER w AS c, sum(v) OVER w AS s, max(v) OVER w AS m, groupArray(v) OVER w AS a
                    FROM (SELECT number AS n, intHash32(n) % 1000 AS v FROM numbers(4000))
                    WINDOW w AS (PARTITION BY if(n < 2500, intDiv(n, 2), 2500 + intDiv(n, 300)) $))"""
                .replace("$", frame), TIMEOUT_NS)).isEqualTo("4000\t0\n");
    }

    private static String edge(int offset) {
        return Math.abs(offset) + (offset < 0 ? " PRECEDING" : " FOLLOWING");
    }

    /** Frame by frame, each would add 2 * 10^10 rows. */
    @ParameterizedTest
    @CsvSource({"argMin, 'number, number', 19999900000", "uniqExact, number, 20000100000",
        "quantileExact(0), number, 19999900000"})
    void longFramesDoNotTakeQuadraticTime(String function, String arguments, String sum) {
        assertThat(answer(
                "SELECT sum(x) FROM (SELECT " + function + "(" + arguments
                        + ") OVER (ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) AS x FROM numbers(200000))",
                TIMEOUT_NS)).isEqualTo(sum + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT sumDistinct(number) OVER (ROWS 20000 PRECEDING) FROM numbers(50000)",
        "SELECT count() FROM (SELECT 0::UInt64 AS x ORDER BY x WITH FILL TO 1000000000000)"})
    void longWorkEndsWhenTimeIsUp(String sql) {
        assertThatThrownBy(() -> answer(sql, 100_000_000)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT_EXCEEDED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT rank() OVER () FROM numbers(2000000)",
        "SELECT groupArray(number) OVER (ORDER BY number) FROM numbers(9000)",
        "SELECT groupArray(number) OVER () FROM numbers(90000)"})
    void memoryIsLimited(String sql) {
        assertThatThrownBy(() -> answer(sql, TIMEOUT_NS)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED));
    }

    /** ClickHouse wraps around, never ends, or takes NULL for a neighbour. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"SELECT 254 AS x ORDER BY x WITH FILL TO 258 | 254 255",
        "SELECT bitNot(number * 2) AS x FROM numbers(2) ORDER BY x WITH FILL | 18446744073709551613 18446744073709551614 18446744073709551615",
        "SELECT arrayJoin([1, nan, 3]) AS x ORDER BY x WITH FILL TO 5 | 1 2 3 4 nan",
        "SELECT count() OVER (ORDER BY arrayJoin([1, NULL, 2, NULL, 5]) RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING) | 2 2 1 2 2"})
    void seriesAndRangesStopAtTheEndOfTheValues(String sql, String rows) {
        assertThat(answer(sql, TIMEOUT_NS).lines()).containsExactly(rows.split(" ", -1));
    }

    private static String answer(String sql, long limitNs) {
        Query query = ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
        try (Allowance allowance = new Allowance(new MemoryBudget(48 << 20), 0, limitNs, false);
                SelectResult result = SelectExecutor.execute(query,
                        QueryContext.builder(Principal.NODE).allowance(allowance).build(),
                        new MemoryTables())) {
            BlockEncoder encoder = OutputFormats.encoder("TSV", result.schema(),
                    FormatSettings.defaults(ZoneOffset.UTC));
            ByteSink out = new ByteSink(64);
            for (Block block = result.next(); block != null; block = result.next()) {
                encoder.write(block, out);
            }
            return out.copyString();
        }
    }
}
