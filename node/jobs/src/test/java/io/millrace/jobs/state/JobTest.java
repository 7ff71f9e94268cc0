package io.millrace.jobs.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.JobCursor;
import io.millrace.values.text.Utf8;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JobTest {
    @Test
    void theTotalsOfAllShardsAreJudgedTogether() {
        BiFunction<Double, Double, Totals.Measure> rows = (before, after) -> new Totals.Measure("rows", Totals.Kind.SUM,
                before, after);
        BiFunction<Double, Double, Totals.Measure> first = (before, after) -> new Totals.Measure("first",
                Totals.Kind.FIRST_OFFSET, before, after);
        Totals gives = new Totals(new UUID(0, 1), "t", List.of(rows.apply(5.0, 0.0), first.apply(3.0, Totals.NO_ROWS)),
                List.of("a"), List.of());
        Totals takes = new Totals(new UUID(0, 1), "t", List.of(rows.apply(1.0, 7.0), first.apply(9.0, 3.0)), List.of(),
                List.of("a", "b"));

        assertThat(Totals.differences(List.of(gives, takes), true)).isEmpty();
        assertThat(Totals.differences(List.of(gives, takes), false)).containsExactly("in t, rows is 6, and would be 7");
        assertThat(Totals.differences(List.of(gives), true)).containsExactly("partition a of t would have no rows",
                "in t, rows is 5, and would be 0", "in t, first is 3, and would be none");
    }

    @Test
    void retentionMovesOnlyACursorThatHasReadNothing() {
        List<SourceRange> held = List.of(new SourceRange("id", "t", 0, 50, 200));

        assertThat(new TopicShare.Cursor("/kafka/g/t/0", "id", 10, 10, 100).within(held))
                .isEqualTo(new TopicShare.Cursor("/kafka/g/t/0", "id", 50, 50, 100));
        assertThatThrownBy(() -> new TopicShare.Cursor("/kafka/g/t/0", "id", 10, 20, 100).within(held))
                .hasMessageContaining("deleted the offsets 20 to 49 of t-0");
        assertThatThrownBy(() -> new TopicShare.Cursor("/kafka/g/t/0", "old", 60, 60, 100).within(held))
                .hasMessageContaining("Topic t was deleted");
    }

    @Test
    void storedJobsStayReadable() {
        JobCursor.Report report = new JobCursor.Report("n1", 7, 8, 9, 10, "");
        Job.Progress progress = new Job.Progress(List.of("/tables/t/01"),
                Map.of("01",
                        new TopicShare(List.of(new TopicShare.Cursor("/kafka/g/t/0", "id", 1, 2, 3)), true, false, true,
                                report, 0)),
                "hold",
                Map.of("01",
                        List.of(new Totals(new UUID(0, 5), "db.t",
                                List.of(new Totals.Measure("rows", Totals.Kind.SUM, 1, Totals.NO_ROWS)), List.of("a"),
                                List.of("b")))),
                Optional.of(new Job.Sealed(List.of(new Job.Target(new UUID(0, 5), Set.of("b"))),
                        Map.of("01", new PartitionOffer(new FenceToken("n1", 2),
                                List.of(new PartitionOffer.Change("/tables/t/01", new UUID(0, 5), Map.of("b", 3),
                                        List.of("entry"))))),
                        List.of())));
        List<Job> jobs = Stream.<Job.Work> of(
                new Job.Populate(Optional.of(new UUID(0, 2)), List.of("/tables/u/01"), true, false),
                new Job.Rebuild(60),
                new Job.Reprocess(new UUID(0, 4), List.of(new Job.Target(new UUID(0, 5), Set.of("202603")))))
                .map(work -> new Job(new UUID(0, 1), new Job.Subject("db", "v", new UUID(0, 3), work),
                        new Job.Terms("ann", 4, 5, 11, true),
                        work instanceof Job.Reprocess ? progress : Job.Progress.NONE,
                        Optional.of(new Job.End(Job.Outcome.FAILED, 6, report, 153, "Division by zero", 12))))
                .toList();
        String golden = Utf8.resource(JobTest.class, "job-v1.txt").strip();

        assertThat(jobs.stream().map(job -> Job.CODEC.text(job).strip()).collect(Collectors.joining("\n\n")))
                .isEqualTo(golden);
        assertThat(Stream.of(golden.split("\n\n", -1)).map(text -> Job.CODEC.parse(text, "golden"))).isEqualTo(jobs);
    }
}
