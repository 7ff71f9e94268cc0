package io.millrace.coordination.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.JsonCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobCursorTest {
    private static final JsonCodec<JobCursor> CODEC = JsonCodec.bare(JobCursor.class);
    private static final JobCursor OPENING = JobCursor.start("j", "");
    private static final JobCursor READING = OPENING.boundRound(3, "").endRound(false).openRound().boundRound(9, "j/f");
    private static final JobCursor BETWEEN = READING.endRound(true);
    private static final JobCursor DUAL_WRITE = JobCursor.dualWrite("j");
    private static final List<JobCursor> ALL = List.of(OPENING, READING, BETWEEN, BETWEEN.seal(), DUAL_WRITE,
            DUAL_WRITE.loseRollback("too large"));
    private static final List<UnaryOperator<JobCursor>> MOVES = List.of(JobCursor::openRound,
            cursor -> cursor.skipRound(""), cursor -> cursor.boundRound(20, ""), cursor -> cursor.boundRound(-1, ""),
            cursor -> cursor.at(new JobCursor.Place(5, "all", 1)), cursor -> cursor.endRound(true), JobCursor::seal,
            cursor -> cursor.loseRollback("why"));

    @Test
    void theMovesOfACursorVisitExactlyTheListedTransitions() {
        assertThat(ALL).<Class<?>> extracting(cursor -> cursor.phase().getClass())
                .containsExactlyInAnyOrder(CursorPhase.class.getPermittedSubclasses());
        for (JobCursor cursor : ALL) {
            Set<Class<?>> visited = new HashSet<>();
            for (UnaryOperator<JobCursor> move : MOVES) {
                try {
                    visited.add(move.apply(cursor).phase().getClass());
                } catch (IllegalStateException refused) {
                    assertThat(refused).hasMessageContaining(cursor.phase().toString());
                }
            }
            assertThat(visited).as("from %s", cursor.phase()).isEqualTo(cursor.phase().successors());
        }
    }

    /** The values are those that release 0.4 writes and reads. */
    @ParameterizedTest
    @CsvSource({"0, -1, 9223372036854775807, '', false, ''", "1, 3, 9, j/f, false, ''", "2, 9, 9, j/f, true, ''",
        "3, -1, 9, sealed, false, ''", "4, 9223372036854775807, 9223372036854775807, '', false, ''",
        "5, 9223372036854775807, 9223372036854775807, '', false, too large"})
    void eachPhaseIsStoredAsAtFormatLevel8(int index, long doneUpTo, long upTo, String freeze, boolean isNear,
            String waitsFor) {
        String stored = """
                {"job":"j","doneUpTo":%d,"upTo":%d,"next":{"minBlock":-1,"partition":"","granule":0},"freeze":"%s","near":%b,\
                "report":{"node":"","readRows":0,"totalRows":0,"writtenRows":0,"writtenBytes":0,"waitsFor":"%s"}}"""
                .formatted(doneUpTo, upTo, freeze, isNear, waitsFor);

        assertThat(CODEC.text(ALL.get(index))).isEqualTo(stored);
        assertThat(CODEC.parse(stored, "test")).isEqualTo(ALL.get(index));
    }

    @Test
    void aLateReportOfWaitingNeitherEndsNorRestoresTheChanceToRollBack() {
        UnaryOperator<JobCursor> reported = cursor -> CODEC
                .parse(CODEC.text(cursor.with(cursor.report().waiting("n2", "room"))), "test");

        assertThat(reported.apply(READING).report().waitsFor()).isEqualTo("room");
        assertThat(reported.apply(DUAL_WRITE)).isEqualTo(DUAL_WRITE);
        assertThat(reported.apply(ALL.getLast()).phase()).isEqualTo(new CursorPhase.RollbackLost("too large"));
        assertThatThrownBy(() -> DUAL_WRITE.loseRollback("")).isInstanceOf(IllegalArgumentException.class);
    }

    /** The columns are the phase, the blocks of a part, and whether it may be made by a merge, dropped and repaired. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0, false, false, true", "0, 50, 60, false, false, true", "1, 0, 3, true, true, true",
        "1, 3, 4, false, false, true", "1, 9, 10, false, false, true", "1, 10, 11, true, false, true",
        "2, 0, 9, true, true, true", "2, 9, 10, false, false, true", "2, 10, 11, true, false, true",
        "3, 9, 9, false, false, false", "3, 10, 11, true, false, true", "4, 0, 50, true, true, true",
        "5, 0, 50, true, true, true"})
    void aCursorProtectsThePartsThatItsJobStillNeeds(int index, long minBlock, long maxBlock, boolean mayMerge,
            boolean mayDrop, boolean mayRepair) {
        JobMarks marks = JobMarks.NONE.with(ALL.get(index));

        assertThat(List.of(marks.allowsMerge(minBlock, maxBlock), marks.allowsDrop(maxBlock),
                marks.allowsRepair(minBlock))).containsExactly(mayMerge, mayDrop, mayRepair);
        assertThat(ALL.get(index).allowsOnlyInserts()).isEqualTo(index >= 4);
    }

    @Test
    void aCursorIsAtAnotherPlaceAfterEachBatch() {
        assertThat(READING.isAtPlaceOf(READING.with(READING.report().waiting("n2", "room")))).isTrue();
        assertThat(READING.isAtPlaceOf(READING.at(new JobCursor.Place(4, "all", 1)))).isFalse();
        assertThat(READING.isAtPlaceOf(BETWEEN)).isFalse();
        assertThat(READING.isAtPlaceOf(BETWEEN.openRound().boundRound(12, "j/f"))).isFalse();
    }
}
