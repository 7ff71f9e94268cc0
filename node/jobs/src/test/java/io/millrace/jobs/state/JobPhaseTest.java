package io.millrace.jobs.state;

import static io.millrace.jobs.state.SampleJobs.MARK;
import static io.millrace.jobs.state.SampleJobs.POPULATE;
import static io.millrace.jobs.state.SampleJobs.REBUILD;
import static io.millrace.jobs.state.SampleJobs.REPROCESS;
import static io.millrace.jobs.state.SampleJobs.SOURCES;
import static io.millrace.jobs.state.SampleJobs.compared;
import static io.millrace.jobs.state.SampleJobs.ended;
import static io.millrace.jobs.state.SampleJobs.heads;
import static io.millrace.jobs.state.SampleJobs.sealed;
import static io.millrace.jobs.state.SampleJobs.share;
import static io.millrace.jobs.state.SampleJobs.swapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.znode.Versioned;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JobPhaseTest {
    private record Transition(JobPhase from, JobPhase to) {}

    /** Returns each way through which the runners take a job, as the records that they write one after the other. */
    private static List<List<Job>> lives() {
        Job held = POPULATE.withShares(Map.of(), "token");
        Job rebuilt = compared(REBUILD, "log");
        Job reprocessed = compared(REPROCESS, "01");
        Job replacing = sealed(reprocessed);
        Job rolledBack = swapped(swapped(rebuilt));
        List<List<Job>> lives = new ArrayList<>(List.of(List.of(POPULATE, done(POPULATE)),
                List.of(POPULATE, held, held.withShares(Map.of(), ""), held, done(held)),
                List.of(REBUILD, rebuilt, swapped(rebuilt), closed(swapped(rebuilt))),
                List.of(REBUILD, rebuilt, swapped(rebuilt), rolledBack, closed(rolledBack)),
                List.of(REPROCESS, reprocessed, replacing, sealed(replacing), done(replacing)),
                List.of(replacing, ended(replacing, Job.Outcome.CANCELLED)),
                List.of(replacing, ended(replacing, Job.Outcome.FAILED))));
        for (Job running : List.of(POPULATE, held, rebuilt)) {
            lives.add(List.of(running, ended(running, Job.Outcome.FAILED)));
            lives.add(List.of(running, ended(running, Job.Outcome.CANCELLED)));
        }
        return lives;
    }

    private static Job done(Job job) {
        return job.done(0, JobCursor.Report.NONE, 0);
    }

    private static Job closed(Job job) {
        return job.ended(job.end().orElseThrow());
    }

    @Test
    void everyListedTransitionIsVisited() {
        Set<Transition> visited = new HashSet<>();
        for (List<Job> life : lives()) {
            for (int i = 1; i < life.size(); i++) {
                var _ = JobZnodes.replacement(new Versioned<>(life.get(i - 1), i), life.get(i));
                visited.add(new Transition(life.get(i - 1).phase(), life.get(i).phase()));
            }
        }
        visited.removeIf(each -> each.from() == each.to());

        assertThat(visited).containsExactlyInAnyOrderElementsOf(Stream.of(JobPhase.values())
                .flatMap(from -> from.successors().stream().map(to -> new Transition(from, to)))
                .toList());
    }

    @Test
    void aJobCannotSkipItsComparisonOrFailAfterItsSwap() {
        assertThatThrownBy(() -> JobZnodes.replacement(new Versioned<>(REBUILD, 1), swapped(REBUILD)))
                .hasMessageContaining("from READING to KEEPING_FORMER_TABLE");
        assertThatThrownBy(
                () -> JobZnodes.replacement(new Versioned<>(swapped(REBUILD), 1), ended(REBUILD, Job.Outcome.FAILED)))
                .hasMessageContaining("from KEEPING_FORMER_TABLE to FAILED");
    }

    @Test
    void aJobIsShownAsReadingUntilItsFirstRoundIsOverEverywhere() {
        JobCursor start = JobCursor.start(MARK, "");
        JobMarks first = JobMarks.NONE.with(start.boundRound(9, ""));
        JobMarks empty = JobMarks.NONE.with(start.boundRound(-1, ""));
        JobMarks later = JobMarks.NONE.with(start.boundRound(9, "").endRound(false).openRound().boundRound(12, ""));
        Job oneShare = POPULATE.withShare("01", share(0, 5, 5));

        assertThat(JobStage.of(POPULATE, heads(SOURCES))).isEqualTo(JobStage.READING);
        assertThat(JobStage.of(POPULATE, heads(SOURCES, later, first))).isEqualTo(JobStage.READING);
        assertThat(JobStage.of(POPULATE, heads(SOURCES, later, empty))).isEqualTo(JobStage.CATCHING_UP);
        assertThat(JobStage.of(REBUILD, heads(SOURCES, later, later))).isEqualTo(JobStage.COMPARING);
        assertThat(JobStage.of(oneShare.withShare("02", share(1, 0, 5)), heads(SOURCES))).isEqualTo(JobStage.READING);
        assertThat(JobStage.of(oneShare.withShare("02", share(1, 0, 0)), heads(SOURCES)))
                .isEqualTo(JobStage.CATCHING_UP);
        assertThat(JobStage.of(POPULATE, heads(SOURCES, empty, empty))).isEqualTo(JobStage.READING);
        assertThat(JobStage.of(POPULATE.withShare("01", share(0, 0, 0)), heads(SOURCES))).isEqualTo(JobStage.READING);
        assertThat(JobStage.of(sealed(REPROCESS), heads(SOURCES))).isEqualTo(JobStage.REPLACING);
        assertThat(JobStage.of(swapped(REBUILD), heads(SOURCES))).isEqualTo(JobStage.ENDING);
        assertThat(JobStage.values()).extracting(JobStage::shownName)
                .containsExactly("reading", "catching up", "comparing", "replacing", "ending");
    }
}
