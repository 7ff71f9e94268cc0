package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Entries for several tables are appended all or not at all, and the receipt tells which after a lost reply. */
final class JointCommitTest extends MemoryCommitFixture {
    private static final TablePath FROM = new TablePath("/tables/from/01");
    private static final TablePath TO = new TablePath("/tables/to/01");
    private static final UUID ID = new UUID(0, 1);

    @BeforeEach
    void createTables() {
        for (TablePath table : List.of(FROM, TO)) {
            tables.create(table, ID.toString(), new TableSchema(0, ""));
            other.ensurePath(table.structure("all"));
        }
    }

    private JointCommit joint(String token) {
        return new JointCommit(znodes, fence, FROM, token);
    }

    /** Moves a part, expecting this version of the structure of both table partitions. */
    private boolean move(String token, int structureVersion) {
        Map<String, Integer> versions = Map.of("all", structureVersion);
        return joint(token).commit(List.of(
                new JointCommit.Entries(FROM, ID, versions,
                        List.of(new LogEntry.PartsDropped(token, "r1", List.of(), "moved"))),
                new JointCommit.Entries(TO, ID, versions, List.of(target(token, TO, -1).entry()))), deadline());
    }

    private Deadline deadline() {
        return Deadline.after(ticker, TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "LOST_BEFORE_APPLY", "LOST_AFTER_APPLY", "DELAYED"})
    void eachLogGetsItsEntryOnceWhateverHappensToTheRequest(MultiFault fault) {
        for (int version = 0; version < 2; version++) {
            znodes.failNext(fault);
            assertThat(move("t" + version, version)).isTrue();
        }

        assertThat(znodes.deliverDelayed()).doesNotContain(true);
        assertThat(tokensIn(FROM)).containsExactly("t0", "t1");
        assertThat(tokensIn(TO)).containsExactly("t0", "t1");
    }

    @Test
    void aMoveThatWasDecidedBeforeAnotherOneWritesNothing() {
        assertThat(move("first", 0)).isTrue();

        assertThat(move("second", 0)).isFalse();
        assertThat(tokensIn(FROM)).containsExactly("first");
        assertThat(tokensIn(TO)).containsExactly("first");
    }

    @Test
    void theReceiptTellsWhichCommitWasAppliedUntilItsTableIsDropped() {
        assertThat(joint("first").settle(deadline())).isFalse();
        assertThat(move("first", 0)).isTrue();

        assertThat(joint("first").settle(deadline())).isTrue();
        assertThat(joint("second").settle(deadline())).isFalse();
        tables.drop(FROM, ID.toString());
        assertThatThrownBy(() -> joint("first").settle(deadline())).isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void aLogThatAJobUsesLosesNoRowsAndGetsOnlyThoseThatTheJobAllows() {
        JobCursor reading = JobCursor.start("job", "n1");
        JointCommit.Entries adding = new JointCommit.Entries(TO, ID, Map.of(), List.of(target("t", TO, -1).entry()));
        JointCommit.Entries dropping = new JointCommit.Entries(TO, ID, Map.of(),
                List.of(new LogEntry.PartsDropped("t", "r1", List.of(), "moved")));
        Consumer<JobMarks> mark = marks -> other.multi(LogHead.mark(TO, tables.head(TO).orElseThrow(), marks));

        mark.accept(JobMarks.NONE.with(reading));
        assertThat(adding.plan(znodes, false)).isNotEmpty();
        assertThatThrownBy(() -> dropping.plan(znodes, false)).isInstanceOf(RetriableException.class);
        mark.accept(JobMarks.NONE.with(JobCursor.dualWrite("job")));
        assertThat(adding.plan(znodes, true)).isNotEmpty();
        assertThatThrownBy(() -> adding.plan(znodes, false)).isInstanceOf(RetriableException.class);
        mark.accept(JobMarks.NONE.frozen(reading, "token"));
        assertThatThrownBy(() -> adding.plan(znodes, true)).isInstanceOf(RetriableException.class);
    }

    @Test
    void rowsThatAreMovedInEndTheClaimOfAJobToBeTheOnlyWriter() {
        other.multi(LogHead.mark(TO, tables.head(TO).orElseThrow(), JobMarks.NONE.withOnlyWriter("job")));

        assertThat(move("first", 0)).isTrue();
        assertThat(tables.head(TO).orElseThrow().value().jobs().onlyWriter()).isEmpty();
    }
}
