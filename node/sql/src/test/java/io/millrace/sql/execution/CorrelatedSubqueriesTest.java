package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.type.LongInput;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What correlated subqueries cost. Their answers are among the recorded statements. */
class CorrelatedSubqueriesTest {
    private static final String OUTER = "(SELECT number AS id FROM numbers(200000))";
    private static final String INNER = "(SELECT number * 2 AS k, number % 3 AS few FROM numbers(150000))";

    private final QueryContext context = QueryContext.builder(Principal.NODE)
            .allowance(new Allowance(new MemoryBudget(100 << 20), 0, Duration.ofMinutes(1).toNanos(), false))
            .build();

    /** Trying all pairs would take hours, and the outer rows come in several blocks. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"EXISTS (SELECT * FROM %s WHERE k = id) | 100000",
        "NOT EXISTS (SELECT 1 FROM %s WHERE id <=> k AND few < id) | 100001",
        "(SELECT count() FROM %s WHERE few = id %% 4) = 50000 | 150000",
        "(SELECT k FROM %s WHERE k = id ORDER BY few LIMIT 1) = id | 100000",
        "EXISTS (SELECT 1 FROM %s WHERE k = id AND EXISTS (SELECT 1 WHERE few = 0 AND id > 0)) | 33333"})
    void anEqualityMakesAJoinThatReadsEachSideOnce(String condition, long expected) {
        assertThat(count("SELECT count() FROM " + OUTER + " WHERE " + condition.formatted(INNER))).isEqualTo(expected);
        assertThat(context.readRows()).isEqualTo(350_000);
    }

    @Test
    void answersForValuesThatNeverRepeatDoNotFillTheMemory() {
        assertThat(count("SELECT count() FROM numbers(150000) WHERE (SELECT leftPad(toString(number), 1000)) != ''"
                + " SETTINGS max_block_size = 5000")).isEqualTo(150_000);
    }

    @Test
    void onlyAnalysisTellsWhetherASubqueryIsCorrelated() {
        String sql = "SELECT 1 FROM numbers(1) WHERE EXISTS (SELECT 1 FROM %s WHERE number = 0)";
        assertThat(isCorrelated(sql.formatted("zeros(1)"))).isTrue();
        assertThat(isCorrelated(sql.formatted("numbers(1)"))).isFalse();
    }

    private boolean isCorrelated(String sql) {
        return SelectExecutor.hasCorrelatedSubquery(query(sql), context, new MemoryTables());
    }

    private long count(String sql) {
        try (SelectResult result = SelectExecutor.execute(query(sql), context, new MemoryTables())) {
            return LongInput.of(Objects.requireNonNull(result.next()).column(0), false).at(0);
        }
    }

    private static Query query(String sql) {
        return ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
    }
}
