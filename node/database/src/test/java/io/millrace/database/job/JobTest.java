package io.millrace.database.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.text.Utf8;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobTest {
    private static final String JOB = "j";
    private static final JobCursor NEAR = JobCursor.start(JOB, "n1").roundUpTo(9, "").afterRound(true);

    private static PartFact part(String partition, long minBlock, long maxBlock) {
        return new PartFact(new PartId(partition.hashCode(), minBlock), partition, 1, 1, new ContentChecksum(0, 0), "",
                0, minBlock,
                maxBlock, 0, List.of());
    }

    private static JobMarks afterLastRound(JobMarks frozen) {
        JobCursor cursor = frozen.cursorOf(JOB).orElseThrow();
        return frozen.with(cursor.roundUpTo(12, frozen.freezeOf(JOB)).afterRound(true));
    }

    @Test
    void aLateReportOfWaitingDoesNotEndTheChanceToRollBack() {
        assertThat(JobCursor.start("j", "n1").waiting("n2", "room").report().waitsFor()).isEqualTo("room");
        assertThat(JobCursor.mirroring("j").waiting("n2", "room").isBroken()).isFalse();
        assertThat(JobCursor.mirroring("j").broken("too large").waiting("n2", "").isBroken()).isTrue();
    }

    @Test
    void theCutNeedsARoundUnderTheSameFreezeInEveryLog() {
        JobMarks near = JobMarks.NONE.with(NEAR);
        JobMarks frozen = near.frozen(NEAR, "first");
        JobMarks read = afterLastRound(frozen);
        JobMarks again = read.thawed().frozen(read.cursorOf(JOB).orElseThrow(), "second");

        assertThat(JobCut.Step.of(JOB, List.of(near, JobMarks.NONE))).isEqualTo(JobCut.Step.WAIT);
        assertThat(JobCut.Step.of(JOB, List.of(near, near))).isEqualTo(JobCut.Step.FREEZE);
        assertThat(JobCut.Step.of(JOB, List.of(read, frozen))).isEqualTo(JobCut.Step.WAIT);
        assertThat(JobCut.Step.of(JOB, List.of(read, read))).isEqualTo(JobCut.Step.CUT);
        assertThat(JobCut.Step.of(JOB, List.of(read, read.thawed()))).isEqualTo(JobCut.Step.THAW);
        assertThat(JobCut.Step.of(JOB, List.of(again, again))).as("rows may have come between")
                .isEqualTo(JobCut.Step.WAIT);
        assertThat(JobCut.Step.of(JOB, List.of(near, frozen.thawed()))).as("one is down").isEqualTo(JobCut.Step.WAIT);
        assertThat(JobCut.Step.of(JOB, List.of(near.frozen(JobCursor.start("other", "n1"), "x"))))
                .isEqualTo(JobCut.Step.WAIT);
    }

    /** A model of one log: the job reads a part at a time, and inserts and all merges that its cursor allows go on meanwhile. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void eachBlockIsReadOnceWhateverIsMerged(int seed) {
        Random random = new Random(seed);
        Map<PartFact, List<Long>> parts = new HashMap<>();
        List<Long> read = new ArrayList<>();
        JobCursor cursor = JobCursor.start(JOB, "n1");
        long end = -1;
        int mergeCount = 0;
        for (int step = 0; step < 2000 || !cursor.isBetweenRounds() || cursor.doneUpTo() < end; step++) {
            String partition = "p" + random.nextInt(3);
            List<PartFact> neighbours = parts.keySet()
                    .stream()
                    .filter(part -> part.tablePartition().equals(partition))
                    .sorted(Comparator.comparingLong(PartFact::minBlock))
                    .toList();
            int action = step < 2000 ? random.nextInt(4) : 3;
            if (action == 0) {
                end++;
                parts.put(part(partition, end, end), List.of(end));
            } else if (action == 1 && neighbours.size() > 1) {
                int at = Math.max(0, neighbours.size() - 2 - random.nextInt(3));
                PartFact first = neighbours.get(at);
                PartFact second = neighbours.get(at + 1);
                if (cursor.allowsMerge(first.minBlock(), second.maxBlock())) {
                    List<Long> both = Stream.concat(parts.remove(first).stream(), parts.remove(second).stream())
                            .toList();
                    parts.put(part(partition, first.minBlock(), second.maxBlock()), both);
                    mergeCount++;
                }
            } else if (cursor.isBetweenRounds() || cursor.upTo() == JobCursor.OPEN) {
                cursor = cursor.roundUpTo(cursor.isBetweenRounds() ? JobCursor.OPEN : end, "");
            } else {
                List<PartFact> unread = JobBatch.unread(List.copyOf(parts.keySet()), cursor);
                unread.stream().limit(1).forEach(part -> read.addAll(parts.get(part)));
                cursor = unread.size() < 2 ? cursor.afterRound(false)
                        : cursor.at(new JobCursor.Place(unread.get(1).minBlock(), unread.get(1).tablePartition(), 0));
            }
        }

        assertThat(read).as("seed %d", seed)
                .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(0, end).boxed().toList());
        assertThat(mergeCount).isGreaterThan(50);
    }

    @Test
    void aPartThatSpansTheCursorIsNotRead() {
        assertThatThrownBy(() -> JobBatch.unread(List.of(part("all", 8, 11)), NEAR.roundUpTo(20, "")))
                .hasMessageContaining("all_8_11_0 has rows of two rounds");
    }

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
    void tablePartitionsAreReplacedOnceEach() {
        List<Job.Target> rest = List.of(new Job.Target(new UUID(0, 1), Set.of("c", "a", "b")),
                new Job.Target(new UUID(0, 2), Set.of("b", "a")));
        List<List<Set<String>>> turns = new ArrayList<>();
        for (; !rest.isEmpty(); rest = PartitionSwap.split(rest, 2, false)) {
            turns.add(PartitionSwap.split(rest, 2, true).stream().map(Job.Target::partitions).toList());
        }

        assertThat(turns).containsExactly(List.of(Set.of("a", "b")), List.of(Set.of("c"), Set.of("a")),
                List.of(Set.of("b")));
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
                        Map.of("01", new PartitionSwap.Offer(new FenceToken("n1", 2),
                                List.of(new PartitionSwap.Change("/tables/t/01", new UUID(0, 5), Map.of("b", 3),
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

    @ParameterizedTest
    @CsvSource({"5000000, 2, 2500000", "9000000, 2, 2250000", "8000000, 64, 2000000", "4000000, 1, 4000000"})
    void theRowsOfARollUpAreCutIntoEqualBatchesUnlessTheirSizeIsSet(long rowCount, int threadCount, long batchRows) {
        assertThat(Batches.largestBatch(rowCount, threadCount, SettingValues.of(Map.of())).rowCount())
                .isEqualTo(batchRows);
        assertThat(Batches.largestBatch(rowCount, threadCount, SettingValues.of(Map.of("max_insert_block_size", "70")))
                .rowCount()).isEqualTo(70);
    }
}
