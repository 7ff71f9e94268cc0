package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.type.Block;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sorts and windows over several ranges of rows, on threads and spilled. */
class SortingTest {
    private static final String SPILLED = "max_bytes_before_external_sort = 1";
    /** Each number below 140,000 once. */
    private static final String SHUFFLED = "(SELECT number * 7919 % 140000 AS n FROM numbers(140000))";

    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private final TestMachine machine = new TestMachine(memory);

    @AfterEach
    void leavesNothingBehind() {
        assertThat(machine.openFileCount()).isZero();
        assertThat(memory.takenBytes()).isZero();
    }

    private List<String> rows(String sql, String settings) {
        return Answers.rows(sql, machine.context(settings));
    }

    @ParameterizedTest
    @ValueSource(strings = {"max_threads = 1", "max_threads = 4", SPILLED})
    void theBlocksOfASortDependOnItsRowsAlone(String settings) {
        List<Block> blocks = Answers.blocks("SELECT n FROM " + SHUFFLED + " ORDER BY n DESC",
                machine.context(settings));

        assertThat(blocks).extracting(Block::rowCount).containsExactly(65_536, 65_536, 8928);
        assertThat(blocks).extracting(block -> Blocks.text(block, 0, 0)).containsExactly("139999", "74463", "8927");
        assertThat(machine.spilledBytes() > 0).isEqualTo(settings.equals(SPILLED));
    }

    @Test
    void theBlocksOfASortDoNotDependOnItsDictionaries() {
        String sql = "SELECT number AS n, toLowCardinality(leftPad(toString(n % 100), 2000)) FROM numbers(70000) ORDER BY 1 DESC"
                + " SETTINGS query_plan_execute_functions_after_sorting = 0, max_block_size = 1000";

        assertThat(Answers.blocks(sql, machine.context(SPILLED)).stream().map(Block::rowCount))
                .isEqualTo(Answers.blocks(sql, machine.context("")).stream().map(Block::rowCount).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"query_plan_join_swap_table = 0",
        "query_plan_join_swap_table = 0, max_bytes_before_external_join = 1"})
    void sortsAndGroupsFreeTheirInputBeforeTheirFirstRow(String settings) {
        String join = " FROM numbers(100) AS a JOIN numbers(100000) AS b USING number ";
        for (String end : List.of("ORDER BY n", "GROUP BY n")) {
            QueryContext context = machine.context(settings);
            try (Allowance allowance = context.allowance();
                    SelectResult result = SelectExecutor.execute(Blocks.query("SELECT number AS n" + join + end),
                            context, new MemoryTables())) {
                assertThat(result.next()).isNotNull();
                assertThat(allowance.recentBytes()).isLessThan(1 << 20);
                assertThat(machine.openFileCount()).isZero();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"max_threads = 4", SPILLED})
    void equalRowsStayInTheirOrderUpToTheLimit(String settings) {
        String sort = "SELECT number FROM numbers(140000) ORDER BY number % 2 DESC LIMIT ";

        assertThat(rows(sort + "3", settings)).containsExactly("1", "3", "5");
        assertThat(rows(sort + "69999, 3", settings)).containsExactly("139999", "0", "2");
    }

    @Test
    void sortsMoreThanFitsTheQuery() {
        String sql = "SELECT count(), countIf(n != rowNumberInAllBlocks()), sum(length(s)) FROM (SELECT n, leftPad(toString(n), 200) AS s"
                + " FROM " + SHUFFLED + " ORDER BY s) SETTINGS max_block_size = 5000";

        assertThat(rows(sql, "max_threads = 1, max_memory_usage = 28000000")).containsExactly("140000|0|28000000");
        assertThat(machine.spilledBytes()).isPositive();
    }

    @Test
    void aSortThatFailsOrIsLeftRemovesItsFile() {
        assertThatThrownBy(
                () -> rows("SELECT number FROM numbers(140000) ORDER BY intDiv(1, number - 139999)", SPILLED))
                .hasMessageContaining("Division by zero");
        assertThat(rows("SELECT n FROM " + SHUFFLED + " ORDER BY n LIMIT 1 WITH TIES", SPILLED)).containsExactly("0");
    }

    /** Partitions that are tiny, that end with a batch of the sort, and that reach over three batches. */
    @ParameterizedTest
    @ValueSource(ints = {7, 32_768, 135_000})
    void windowsSeeWholePartitions(int size) {
        String sql = """
                SELECT count(), countIf(place != n % $ + 1), countIf(total != least($, 140000 - (n - n % $))),
                    countIf(earlier != if(n % $ = 0, 0, n - 1))
                FROM (SELECT n, row_number() OVER w AS place, lag(n) OVER w AS earlier,
                        count() OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) AS total
                    FROM %s WINDOW w AS (PARTITION BY intDiv(n, $) ORDER BY n))"""
                .replace("%s", SHUFFLED)
                .replace("$", String.valueOf(size));

        assertThat(rows(sql, size == 7 ? SPILLED : "")).containsExactly("140000|0|0|0");
    }

    @Test
    void floatsOfWindowsDoNotDependOnThreadsOrSpilling() {
        String sql = "SELECT sum(cityHash64(n, s)) FROM (SELECT n, sum(1 / (n + 1)) OVER (PARTITION BY n % 100 ORDER BY n ROWS 40 PRECEDING)"
                + " AS s FROM " + SHUFFLED + ")";

        assertThat(rows(sql, SPILLED)).isEqualTo(rows(sql, "max_threads = 1"));
    }
}
