package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The marks of a job in the head of a log decide whether, and when, a block may be committed there. */
final class ViewsGuardTest extends MemoryCommitFixture {
    private static final TablePath TABLE = new TablePath("/tables/read/01");

    @BeforeEach
    void createTable() {
        tables.create(TABLE, "id", new TableSchema(0, ""));
    }

    private void mark(JobMarks marks) {
        other.multi(LogHead.mark(TABLE, tables.head(TABLE).orElseThrow(), marks));
    }

    private JobMarks marks() {
        return tables.head(TABLE).orElseThrow().value().jobs();
    }

    private void commit(long ddlIndex, String job) {
        String token = newToken();
        BlockCommit block = new BlockCommit(token, List.of(), List.of(target(token, TABLE, -1)), List::of,
                new ViewsGuard(znodes, ticker, ddlIndex, job), Map.of());
        assertThat(committer.commit(block)).isInstanceOf(CommitOutcome.Committed.class);
    }

    @Test
    void aBlockNeedsTheViewsOfTheCatalogThatTheHeadDemands() {
        commit(-1, "");
        mark(JobMarks.NONE.withViewsSince(5));

        assertThatThrownBy(() -> commit(4, "")).isInstanceOf(StaleViewsException.class);
        assertThat(log(TABLE)).hasSize(1);
        commit(5, "");
        assertThat(log(TABLE)).hasSize(2);
    }

    @Test
    void aBlockWaitsForAFreezeAndEndsOneThatLastsTooLong() {
        mark(JobMarks.NONE.frozen(JobCursor.start("job", "n1"), "token"));
        long startNs = ticker.nanoTime();

        commit(0, "");

        assertThat(ticker.nanoTime() - startNs).isGreaterThanOrEqualTo(JobMarks.LONGEST_FREEZE.toNanos());
        assertThat(marks().isFrozen()).isFalse();
        assertThat(marks().cursorOf("job")).isPresent();
    }

    @Test
    void onlyTheJobItselfStaysTheOnlyWriter() {
        mark(JobMarks.NONE.withOnlyWriter("job"));

        commit(0, "job");
        assertThat(marks().onlyWriter()).isEqualTo("job");
        commit(0, "");
        assertThat(marks().onlyWriter()).isEmpty();
        assertThat(log(TABLE)).hasSize(2);
    }
}
