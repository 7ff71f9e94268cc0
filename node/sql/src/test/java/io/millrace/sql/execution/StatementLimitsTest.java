package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that want more than they may have end, and give back what they had. */
class StatementLimitsTest {
    private static final long MEBIBYTE = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(24 * MEBIBYTE);

    @ParameterizedTest
    @ValueSource(strings = {
        "SELECT length(range(100000000))",
        "SELECT 1 EXCEPT SELECT number FROM numbers(10000000)",
        "SELECT 1 FROM numbers(1) a ASOF JOIN numbers(10000000) b ON a.number % 2 = b.number % 2 AND a.number > b.number",
        "WITH RECURSIVE t AS (SELECT toUInt64(1) AS n UNION ALL SELECT number FROM t, numbers(100)) SELECT count() FROM t",
        "SELECT * FROM generateRandom('a Array(Array(String))', 1, 100000, 100000)",
        "SELECT arraySum(range(number * 100000)) FROM numbers(50)",
        "SELECT arrayMap(x -> toString(x), range(1500000))",
        "SELECT length(arrayMap(x -> [x, x, x, x], materialize(range(800000))))",
        "SELECT leftPad(toString(number), 100000, '-') FROM numbers(10000)",
        "SELECT repeat('ab', 1000000) FROM numbers(100)",
        "SELECT space(1000000) FROM numbers(100)",
        "SELECT replaceAll(repeat('a', 1000000), 'a', repeat('b', 1000)) FROM numbers(2)",
        "SELECT arrayWithConstant(100000000, 'x')",
        "SELECT range(1000000) FROM numbers(10)",
        "SELECT number FROM numbers(10000000) ORDER BY cityHash64(number)",
        "SELECT toString(number) AS s, count() FROM numbers(10000000) GROUP BY s",
        "SELECT count(DISTINCT toString(number)) FROM numbers(10000000)",
        "SELECT length(groupArray(number)) FROM numbers(20000000)",
        "SELECT quantileExact(number) FROM numbers(20000000)",
        "SELECT count() FROM (SELECT DISTINCT number FROM numbers(10000000))",
        "SELECT count() FROM numbers(10) WHERE number IN (SELECT number FROM numbers(10000000))",
        "SELECT count() FROM numbers(10) a JOIN (SELECT number, toString(number) AS s FROM numbers(10000000)) b"
                + " ON a.number = b.number SETTINGS query_plan_join_swap_table = 0",
    })
    void doesNotTakeMoreMemoryThanThereIs(String sql) {
        assertThatThrownBy(() -> rowCount(sql, new Allowance(budget, 0, 0, false)))
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED));
        assertThat(budget.takenBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"length(arrayMap(x -> x + 1, range(50000))) = 50000",
        "arrayMap(x -> x + 1, range(50000))[number + 1] = number + 1",
        "has(arraySort(x -> -x, range(3000)), number)",
        "arraySum(arrayMap(x -> range(50000)[x + 1], range(50000))) = 1249975000",
        "arrayAll(x -> x <= arrayMax(range(50000)), range(50000))",
        "arrayMap(y -> arrayCount(x -> x < y, range(40)), [1, 2]) = [1, 2]",
        "arrayCount(x -> x < number, range(3000)) = number",
        "arrayFilter(x -> x = number, range(3000)) = [number]"})
    void aConstantArrayIsNotCopiedForAllRows(String condition) {
        assertThat(rowCount("SELECT 1 FROM numbers(2000) WHERE " + condition, new Allowance(budget, 0, 0, false)))
                .isEqualTo(2000);
    }

    @Test
    void obeysTheLimitOfTheQuery() {
        String sql = "SELECT number FROM numbers(500000) ORDER BY number DESC";

        assertThatThrownBy(() -> rowCount(sql, new Allowance(budget, 2 * MEBIBYTE, 0, false)))
                .hasMessageContaining("Query memory limit exceeded")
                .hasMessageContaining("maximum: 2.00 MiB");
        assertThat(rowCount(sql, new Allowance(budget, 20 * MEBIBYTE, 0, false))).isEqualTo(500_000);
    }

    @Test
    void recursionGivesBackTheMemoryOfEarlierSteps() {
        String sql = "WITH RECURSIVE t AS (SELECT 1 AS n FROM numbers(1000) UNION ALL SELECT n + 1 FROM t WHERE n < 400) SELECT n FROM t";

        assertThat(rowCount(sql, new Allowance(budget, MEBIBYTE, 0, false))).isEqualTo(400_000);
    }

    @Test
    void endlessRecursionEndsWhenTimeIsUp() {
        String sql = "WITH RECURSIVE t AS (SELECT 1 AS n UNION ALL SELECT n FROM t) SELECT count() FROM t"
                + " SETTINGS max_recursive_cte_evaluation_depth = 1000000000";

        assertThatThrownBy(() -> rowCount(sql, new Allowance(budget, 0, 100_000_000, false)))
                .hasMessageContaining("Timeout exceeded");
    }

    /** Each name stands for two of the one before: a short statement, and a plan of millions of subqueries. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT x FROM %1$s UNION ALL SELECT x FROM %1$s",
        "SELECT a.x FROM %1$s a JOIN %1$s b USING x"})
    void subqueriesThatDoubleAreRefused(String twice) {
        StringBuilder sql = new StringBuilder("WITH c0 AS (SELECT 1 AS x)");
        for (int i = 1; i <= 30; i++) {
            sql.append(", c").append(i).append(" AS (").append(twice.formatted("c" + (i - 1))).append(')');
        }

        assertThatThrownBy(() -> rowCount(sql + " SELECT count() FROM c30", new Allowance(budget, 0, 0, false)))
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED));
        assertThat(budget.takenBytes()).isZero();
    }

    /** Each of them tries more than 10^18 ways to match: a look-ahead needs Java's engine. */
    @ParameterizedTest
    @ValueSource(strings = {
        "match(s, 'a*a*a*a*a*a*(?=b)')",
        "match(s, materialize('a*a*a*a*a*a*(?=b)'))",
        "extract(s, 'a*a*a*a*a*a*(?=b)')",
        "extractAll(s, 'a*a*a*a*a*a*(?=b)')",
        "extractAllGroupsVertical(s, '(a*a*a*a*a*a*(?=b))')",
        "extractGroups(s, '(a*a*a*a*a*a*(?=b))')",
        "regexpExtract(s, '(a*a*a*a*a*a*(?=b))')",
        "countMatches(s, 'a*a*a*a*a*a*(?=b)')",
        "multiMatchAny(s, ['a*a*a*a*a*a*(?=b)'])",
        "replaceRegexpAll(s, 'a*a*a*a*a*a*(?=b)', '')",
        "splitByRegexp('a*a*a*a*a*a*(?=b)', s)",
    })
    void regularExpressionsEndWhenTimeIsUp(String call) {
        String sql = "SELECT " + call + " FROM (SELECT materialize(repeat('a', 2000)) AS s)";

        assertThatThrownBy(() -> rowCount(sql, new Allowance(budget, 0, 20_000_000, false)))
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.TIMEOUT_EXCEEDED));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "SELECT sum(length(leftPad(toString(number), 80, '-'))) FROM numbers(200000)",
        "SELECT count() FROM numbers(1000) a CROSS JOIN numbers(1000) b",
        "SELECT count() FROM (SELECT number % 10 AS k FROM numbers(3000)) a JOIN"
                + " (SELECT number % 10 AS k FROM numbers(3000)) b ON a.k = b.k",
        "SELECT max(x) FROM (SELECT arrayJoin(range(1500000)) AS x)",
        "SELECT number, count() FROM numbers(100000) GROUP BY number ORDER BY number DESC LIMIT 5",
    })
    void needsLittleMemoryForWhatPassesBy(String sql) {
        assertThat(rowCount(sql, new Allowance(budget, 0, 0, false))).isPositive();
        assertThat(budget.takenBytes()).isZero();
    }

    private static long rowCount(String sql, Allowance allowance) {
        Query query = ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
        QueryContext context = QueryContext.builder(Principal.NODE).allowance(allowance).build();
        long rows = 0;
        try (allowance; SelectResult result = SelectExecutor.execute(query, context, new MemoryTables())) {
            Block block;
            while ((block = result.next()) != null) {
                rows += block.rowCount();
            }
        }
        return rows;
    }
}
