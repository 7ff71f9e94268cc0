package io.millrace.sql.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.execution.Answers;
import io.millrace.sql.table.TestMachine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries give by partitions, on any threads and from files, what they give from one table. */
class LargeGroupsTest {
    private static final String ROWS = "(SELECT number AS n, cityHash64(n) AS r,"
            + " r % [3, 900, 20][intDiv(n, 300) % 3 + 1] AS k, toString(intDiv(r, 7) % 50) AS s,"
            + " toLowCardinality(nullIf(s, '7')) AS c FROM numbers(2400))";
    private static final String ONE_TABLE = "max_block_size = 50, group_by_two_level_threshold = 0";
    private static final String PARTITIONS = "max_block_size = 50, group_by_two_level_threshold = 100";
    private static final String SPILLED = PARTITIONS + ", max_bytes_before_external_group_by = 1";

    private final TestMachine machine = new TestMachine();

    private List<String> rows(String sql, String settings) {
        List<String> rows = Answers.rows(sql.replace("ROWS", ROWS), machine.context(settings));
        assertThat(machine.openFileCount()).isZero();
        return rows;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT k, count(), any(s), anyLast(c), groupArray(n), quantile(n) FROM ROWS GROUP BY k",
        "SELECT c, k, [s], sum(n), deltaSum(r % 100), varPop(n) FROM ROWS GROUP BY ALL HAVING count() < 3",
        "SELECT uniq(r), uniqExact(s, k), count(DISTINCT c), uniqIf(k, n % 3), uniq(toFloat64(k)) FROM ROWS",
        "SELECT k, uniq(r), uniqExact(r), uniq(c) FROM ROWS GROUP BY k",
        "SELECT k, uniqIf(c, n % 7 = 0) FROM ROWS GROUP BY k",
        "SELECT s, uniq(k), uniq(s), min(n), stddevPop(n) FROM ROWS GROUP BY s",
        "SELECT k, c, count(), uniq(r), max(s) FROM ROWS GROUP BY CUBE(k, c)",
        "SELECT k, s, sumKahan(n) FROM ROWS GROUP BY GROUPING SETS ((k), (s, k), ())"})
    void groupsAreTheSame(String sql) {
        List<String> partitioned = rows(sql, PARTITIONS);
        assertThat(partitioned.stream().sorted()).isEqualTo(rows(sql, ONE_TABLE).stream().sorted().toList());
        assertThat(rows(sql, PARTITIONS + ", max_threads = 1")).isEqualTo(partitioned);
        assertThat(machine.spilledBytes()).isZero();
        assertThat(rows(sql, SPILLED)).isEqualTo(partitioned);
        assertThat(machine.spilledBytes()).isPositive();
    }

    @Test
    void floatSumsDependOnNeitherThreadsNorFiles() {
        String sql = "SELECT k, sum(1 / r), avg(sqrt(n)) FROM ROWS GROUP BY k";
        assertThat(rows(sql, SPILLED)).isEqualTo(rows(sql, PARTITIONS + ", max_threads = 1"));
    }

    @Test
    void fewGroupsComeInTheOrderOfTheirFirstRows() {
        String sql = "SELECT r % 30 AS g, count(), uniq(r) FROM ROWS GROUP BY g";
        assertThat(rows(sql, PARTITIONS)).isEqualTo(rows(sql, ONE_TABLE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT DISTINCT k, c FROM ROWS", "SELECT DISTINCT ON (k) n, k, [s] FROM ROWS",
        "SELECT DISTINCT s, k FROM (SELECT * FROM ROWS ORDER BY s DESC, k LIMIT 1000 BY s UNION ALL SELECT * FROM ROWS)",
        "SELECT k FROM ROWS UNION DISTINCT SELECT n FROM ROWS"})
    void distinctRowsComeInTheOrderOfTheInput(String sql) {
        List<String> expected = rows(sql, "max_rows_in_distinct = 1000000");
        assertThat(rows(sql, PARTITIONS)).isEqualTo(expected);
        assertThat(rows(sql, SPILLED)).isEqualTo(expected);
        assertThat(machine.spilledBytes()).isPositive();
    }

    @Test
    void withoutFilesRowsOfKnownGroupsDoNotFillTheMemory() {
        assertThat(rows("SELECT count(), min(c) FROM (SELECT toUInt64(number % 10000) AS k, count() AS c"
                + " FROM numbers(1000000) GROUP BY k)",
                "max_block_size = 10000, group_by_two_level_threshold = 10000, max_memory_usage = 6000000,"
                        + " max_bytes_ratio_before_external_group_by = 0, max_threads = 1"))
                .containsExactly("10000|100");
    }

    @Test
    void arraysOfWideValuesSpillWithoutCopiesOfThem() {
        assertThat(rows("SELECT count(), sum(length(a)) FROM (SELECT groupArray(leftPad(toString(number), 500)) AS a"
                + " FROM numbers(60000) GROUP BY number % 2000)",
                "max_block_size = 4096, group_by_two_level_threshold = 16384, max_memory_usage = 36000000, max_threads = 1"))
                .containsExactly("2000|60000");
    }

    @Test
    void distinctEndsAtALimit() {
        assertThat(rows("SELECT DISTINCT intDiv(number, 2) FROM system.numbers WHERE number < 2000 LIMIT 1000",
                PARTITIONS))
                .hasSize(1000)
                .endsWith("999");
        assertThat(rows("SELECT DISTINCT arrayJoin([1, 2]) FROM system.numbers WHERE number < 5 LIMIT 2", ""))
                .containsExactly("1", "2");
    }

    @Test
    void aLimitWithoutAnOrderKeepsWholeFirstGroups() {
        String sql = "SELECT number % 5000 AS k, count(), sum(number) FROM numbers(10000) GROUP BY k LIMIT 1, 2";
        assertThat(rows(sql, "max_block_size = 2000, group_by_two_level_threshold = 2000,"
                + " max_bytes_before_external_group_by = 1")).containsExactly("1|2|5002", "2|2|5004");
        assertThat(machine.spilledBytes()).isZero();
    }
}
