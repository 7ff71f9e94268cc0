package io.millrace.jobs.decision;

import static io.millrace.jobs.state.SampleJobs.MARK;
import static io.millrace.jobs.state.SampleJobs.POPULATE;
import static io.millrace.jobs.state.SampleJobs.REBUILD;
import static io.millrace.jobs.state.SampleJobs.REPROCESS;
import static io.millrace.jobs.state.SampleJobs.SHARDS;
import static io.millrace.jobs.state.SampleJobs.SOURCES;
import static io.millrace.jobs.state.SampleJobs.TARGET;
import static io.millrace.jobs.state.SampleJobs.TARGETS;
import static io.millrace.jobs.state.SampleJobs.compared;
import static io.millrace.jobs.state.SampleJobs.ended;
import static io.millrace.jobs.state.SampleJobs.heads;
import static io.millrace.jobs.state.SampleJobs.sealed;
import static io.millrace.jobs.state.SampleJobs.share;
import static io.millrace.jobs.state.SampleJobs.swapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.jobs.decision.JobStep.BoundHistory;
import io.millrace.jobs.decision.JobStep.BoundRound;
import io.millrace.jobs.decision.JobStep.ClaimTopics;
import io.millrace.jobs.decision.JobStep.CompareRebuild;
import io.millrace.jobs.decision.JobStep.CompareTargets;
import io.millrace.jobs.decision.JobStep.CopyMessages;
import io.millrace.jobs.decision.JobStep.CopyParts;
import io.millrace.jobs.decision.JobStep.CutOverLogs;
import io.millrace.jobs.decision.JobStep.CutOverTopics;
import io.millrace.jobs.decision.JobStep.EndHold;
import io.millrace.jobs.decision.JobStep.FinishReprocess;
import io.millrace.jobs.decision.JobStep.Freeze;
import io.millrace.jobs.decision.JobStep.FreezeTargets;
import io.millrace.jobs.decision.JobStep.Hold;
import io.millrace.jobs.decision.JobStep.OpenRound;
import io.millrace.jobs.decision.JobStep.OpenTopicRound;
import io.millrace.jobs.decision.JobStep.ReplacePartitions;
import io.millrace.jobs.decision.JobStep.Seal;
import io.millrace.jobs.decision.JobStep.StartInLog;
import io.millrace.jobs.decision.JobStep.Thaw;
import io.millrace.jobs.decision.JobStep.Wait;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.TopicShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The next step of each kind of job, by table. The deciding node is in shard 01, and the first marks or share of a row are its own. */
final class DecisionsTest {
    private static final Timeouts IN_TIME = new Timeouts(false, false);
    private static final Timeouts ROUND_DUE = new Timeouts(true, false);
    private static final Timeouts OVERDUE = new Timeouts(false, true);

    private static final JobCursor START = JobCursor.start(MARK, "n1");
    private static final JobMarks NONE = JobMarks.NONE;
    private static final JobMarks OPEN = NONE.with(START);
    private static final JobMarks READING = NONE.with(START.boundRound(9, ""));
    private static final JobMarks FAR = NONE.with(START.boundRound(9, "").endRound(false));
    private static final JobMarks NEAR = NONE.with(START.boundRound(9, "").endRound(true));
    private static final JobMarks FROZEN = frozen(NEAR, "first");
    private static final JobMarks READ_WHOLE = FROZEN.with(cursorIn(FROZEN).skipRound(FROZEN.freeze()));
    private static final JobMarks FROZEN_AGAIN = frozen(READ_WHOLE.thawed(), "second");
    private static final JobMarks FROZEN_BY_OTHER = NEAR.frozen(JobCursor.start("other", "n1"), "x");

    record Row(String situation, Class<? extends JobStep> expected, Supplier<JobStep> decision) {
        @Override
        public String toString() {
            return situation + ": " + expected.getSimpleName();
        }
    }

    private static JobCursor cursorIn(JobMarks marks) {
        return marks.cursorOf(MARK).orElseThrow();
    }

    private static JobMarks frozen(JobMarks marks, String token) {
        return marks.frozen(cursorIn(marks), token);
    }

    private static Supplier<JobStep> inLogs(Job job, Timeouts timeouts, JobMarks... marks) {
        JobHeads heads = heads(SOURCES, marks);
        HeadAndEnd own = new HeadAndEnd(SOURCES.getFirst(), heads.byLog().get(SOURCES.getFirst()), 9);
        return new LogDecision(job, own, SOURCES, () -> heads, timeouts)::next;
    }

    private static Stream<Row> fromLogs() {
        Job halfCompared = compared(REBUILD, SOURCES.getFirst().path());
        Job compared = compared(halfCompared, SOURCES.getLast().path());
        return Stream.of(new Row("no cursor yet", StartInLog.class, inLogs(POPULATE, IN_TIME, NONE, NEAR)),
                new Row("an open round", BoundRound.class, inLogs(POPULATE, IN_TIME, OPEN, NEAR)),
                new Row("rows to read", CopyParts.class, inLogs(POPULATE, IN_TIME, READING, NEAR)),
                new Row("the job has taken effect meanwhile", Wait.class,
                        inLogs(POPULATE, ROUND_DUE, NONE.with(START.boundRound(9, "").endRound(true).seal()), NEAR)),
                new Row("the last round was long", OpenRound.class, inLogs(POPULATE, IN_TIME, FAR, NEAR)),
                new Row("the other shard has not begun", Wait.class, inLogs(POPULATE, IN_TIME, NEAR, NONE)),
                new Row("the other shard has no log yet", Wait.class, inLogs(POPULATE, IN_TIME, NEAR)),
                new Row("the other shard is behind", Wait.class, inLogs(POPULATE, IN_TIME, NEAR, FAR)),
                new Row("the other shard stays behind", OpenRound.class, inLogs(POPULATE, ROUND_DUE, NEAR, FAR)),
                new Row("all rounds were short", Freeze.class, inLogs(POPULATE, IN_TIME, NEAR, NEAR)),
                new Row("another job has a freeze", Wait.class, inLogs(POPULATE, IN_TIME, NEAR, FROZEN_BY_OTHER)),
                new Row("no round under the freeze", OpenRound.class, inLogs(POPULATE, IN_TIME, FROZEN, READ_WHOLE)),
                new Row("the other shard still reads", Wait.class, inLogs(POPULATE, ROUND_DUE, READ_WHOLE, FROZEN)),
                new Row("the other shard does not answer", Thaw.class, inLogs(POPULATE, OVERDUE, READ_WHOLE, FROZEN)),
                new Row("a writer has thawed one log", Thaw.class,
                        inLogs(POPULATE, IN_TIME, READ_WHOLE, READ_WHOLE.thawed())),
                new Row("a shard is down since the last freeze", Wait.class,
                        inLogs(POPULATE, IN_TIME, NEAR, FROZEN.thawed())),
                new Row("rows may have come between two freezes", OpenRound.class,
                        inLogs(POPULATE, IN_TIME, FROZEN_AGAIN, FROZEN_AGAIN)),
                new Row("the other shard has read under an earlier freeze", Wait.class,
                        inLogs(POPULATE, IN_TIME,
                                FROZEN_AGAIN.with(cursorIn(FROZEN_AGAIN).skipRound(FROZEN_AGAIN.freeze())),
                                FROZEN_AGAIN)),
                new Row("a shard was added during the freeze", Wait.class, inLogs(POPULATE, IN_TIME, READ_WHOLE)),
                new Row("all logs are read", CutOverLogs.class, inLogs(POPULATE, OVERDUE, READ_WHOLE, READ_WHOLE)),
                new Row("a rebuild is still far", OpenRound.class, inLogs(REBUILD, IN_TIME, FAR, NEAR)),
                new Row("a rebuild is near", CompareRebuild.class, inLogs(REBUILD, IN_TIME, NEAR, NEAR)),
                new Row("the other shard has not compared", Wait.class, inLogs(halfCompared, IN_TIME, NEAR, NEAR)),
                new Row("all shards have compared", Freeze.class, inLogs(compared, IN_TIME, NEAR, NEAR)),
                new Row("the heads are newer than the job", Wait.class,
                        inLogs(halfCompared, IN_TIME, READ_WHOLE, READ_WHOLE)),
                new Row("a rebuild is read", CutOverLogs.class, inLogs(compared, IN_TIME, READ_WHOLE, READ_WHOLE)),
                new Row("another node has swapped", Wait.class,
                        inLogs(compared, ROUND_DUE, NONE.with(JobCursor.dualWrite(MARK)), NEAR)));
    }

    /** The consumers of both topic partitions have committed up to {@code ledgerOffset}. */
    private static Supplier<JobStep> inTopics(TopicShare own, TopicShare other, String hold, long ledgerOffset,
            Timeouts timeouts) {
        Job job = POPULATE.withShares(Map.of("01", own, "02", other), hold);
        Versioned<LedgerState> ledger = new Versioned<>(
                new LedgerState("id", ledgerOffset, 0, "n1", 1, Counters.ZERO, List.of(), "t"), 1);
        return new TopicDecision(job, "01", SHARDS,
                () -> Map.of("/kafka/g/t/0", ledger, "/kafka/g/t/1", ledger), timeouts)::next;
    }

    private static Stream<Row> fromTopics() {
        TopicShare far = share(0, 5, 5);
        TopicShare near = far.withNearEnd(true);
        TopicShare otherFar = share(1, 5, 5);
        TopicShare otherNear = otherFar.withNearEnd(true);
        return Stream.of(
                new Row("nothing is claimed", OpenTopicRound.class,
                        inTopics(TopicShare.NONE, otherNear, "", 9, ROUND_DUE)),
                new Row("no consumer has come", Wait.class, inTopics(TopicShare.NONE, otherNear, "", 9, IN_TIME)),
                new Row("messages to read", CopyMessages.class, inTopics(share(0, 2, 5), otherNear, "h", 5, OVERDUE)),
                new Row("the last round was long", OpenTopicRound.class, inTopics(far, otherNear, "", 5, IN_TIME)),
                new Row("the other shard has no share", Wait.class, inTopics(near, TopicShare.NONE, "", 5, IN_TIME)),
                new Row("the other shard is behind", Wait.class, inTopics(near, otherFar, "", 9, IN_TIME)),
                new Row("it stays behind", OpenTopicRound.class, inTopics(near, otherFar, "", 9, ROUND_DUE)),
                new Row("all rounds were short", Hold.class, inTopics(near, otherNear, "", 9, OVERDUE)),
                new Row("one ledger is at its cursor", Hold.class,
                        inTopics(near, share(1, 2, 2).withNearEnd(true), "", 5, IN_TIME)),
                new Row("a seek went below the cursors", Wait.class, inTopics(near, otherNear, "", 3, IN_TIME)),
                new Row("held consumers are ahead", OpenTopicRound.class, inTopics(near, otherNear, "h", 9, IN_TIME)),
                new Row("the hold lasts too long", EndHold.class, inTopics(far, otherFar, "h", 9, OVERDUE)),
                new Row("held consumers are reached", CutOverTopics.class, inTopics(far, otherFar, "h", 5, IN_TIME)),
                new Row("idle consumers need no hold", CutOverTopics.class, inTopics(near, otherFar, "", 5, IN_TIME)));
    }

    private static ReprocessDecision reprocessing(Job job, boolean isOwnEmptied, JobHeads targets,
            JobMarks... sources) {
        return new ReprocessDecision(job, new ReprocessDecision.Shards(SHARDS, "01", isOwnEmptied),
                new ReprocessDecision.Logs(TARGETS, targets),
                new ReprocessDecision.Logs(sources.length == 0 ? List.of() : SOURCES, heads(SOURCES, sources)),
                Stream.of(sources).findFirst().flatMap(marks -> marks.cursorOf(MARK)));
    }

    /** Without marks for the source, the job reads a Kafka table. */
    private static Supplier<JobStep> reprocessing(Job job, JobHeads targets, JobMarks... sources) {
        return reprocessing(job, false, targets, sources)::next;
    }

    private static Stream<Row> ofReprocessing() {
        Job begun = REPROCESS.withLogs(Stream.concat(TARGETS.stream(), SOURCES.stream()));
        Job claimed = REPROCESS.withShare("01", share(0, 0, 0)).withShare("02", share(1, 0, 0));
        Job ofTopics = claimed.withLogs(TARGETS.stream());
        JobMarks frozenOpen = frozen(OPEN, "first");
        JobHeads untouched = heads(TARGETS, NONE, NONE);
        JobHeads bounded = heads(TARGETS, FAR, FAR);
        return Stream.of(new Row("a new job", FreezeTargets.class, reprocessing(REPROCESS, untouched, NONE, NONE)),
                new Row("a target is not open", Wait.class, reprocessing(REPROCESS, heads(TARGETS, NONE), NONE, NONE)),
                new Row("a source is not open", Wait.class, reprocessing(REPROCESS, untouched, NONE)),
                new Row("the targets are frozen", BoundHistory.class,
                        reprocessing(begun, heads(TARGETS, frozenOpen, frozenOpen), OPEN, OPEN)),
                new Row("a writer has thawed a target", FreezeTargets.class,
                        reprocessing(begun, heads(TARGETS, frozenOpen, OPEN), OPEN, OPEN)),
                new Row("a shard has no share", ClaimTopics.class,
                        reprocessing(REPROCESS.withShare("01", share(0, 0, 0)), untouched)),
                new Row("all shards have shares", FreezeTargets.class, reprocessing(claimed, untouched)),
                new Row("parts to read", CopyParts.class, reprocessing(begun, bounded, READING, FAR)),
                new Row("the other shard reads parts", Wait.class, reprocessing(begun, bounded, FAR, READING)),
                new Row("messages to read", CopyMessages.class,
                        reprocessing(ofTopics.withShare("01", share(0, 2, 5)), bounded)),
                new Row("the other shard reads messages", Wait.class,
                        reprocessing(ofTopics.withShare("02", share(1, 2, 5)), bounded)),
                new Row("all is read", CompareTargets.class, reprocessing(compared(begun, "02"), bounded, FAR, FAR)),
                new Row("this shard has no rows", Wait.class, reprocessing(begun, true, bounded, FAR, FAR)::next),
                new Row("the other shard has not compared", Wait.class,
                        reprocessing(compared(begun, "01"), bounded, FAR, FAR)),
                new Row("all shards have compared", Seal.class,
                        reprocessing(compared(begun, "01", "02"), bounded, FAR, FAR)),
                new Row("partitions are left", ReplacePartitions.class,
                        () -> ReprocessDecision.whileReplacing(sealed(begun, new Job.Target(TARGET, Set.of("a"))))),
                new Row("all are replaced", FinishReprocess.class,
                        () -> ReprocessDecision.whileReplacing(sealed(begun))));
    }

    static Stream<Row> rows() {
        return Stream.of(fromLogs(), fromTopics(), ofReprocessing()).flatMap(rows -> rows);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void decides(Row row) {
        assertThat(row.decision().get()).isInstanceOf(row.expected());
    }

    @Test
    void everyStepIsDecidedInSomeRow() {
        assertThat(rows().<Class<?>> map(Row::expected).distinct())
                .containsExactlyInAnyOrder(JobStep.class.getPermittedSubclasses());
    }

    @Test
    void aShardWithWorkOfItsOwnDoesNotReadWhatTheOthersHave() {
        for (JobMarks marks : List.of(NONE, OPEN, READING, FAR, FROZEN)) {
            HeadAndEnd own = new HeadAndEnd(SOURCES.getFirst(), heads(SOURCES, marks).byLog().firstEntry().getValue(),
                    9);
            assertThat(new LogDecision(POPULATE, own, SOURCES, () -> fail("read"), IN_TIME).next())
                    .isNotInstanceOf(Wait.class);
        }
        Job oneShare = POPULATE.withShare("01", share(0, 5, 5).withNearEnd(true));
        assertThat(new TopicDecision(oneShare, "01", SHARDS, () -> fail("read"), IN_TIME).next())
                .isInstanceOf(Wait.class);
    }

    @Test
    void anOverdueFreezeIsEndedOnlyWhereItWasSeen() {
        assertThat(inLogs(POPULATE, OVERDUE, READ_WHOLE, FROZEN).get()).isEqualTo(new Thaw(heads(SOURCES, READ_WHOLE)));
    }

    @Test
    void aJobStopsIfItCannotKnowWhatItHasRead() {
        JobHeads bounded = heads(TARGETS, FAR, FAR);
        Job beforeNewShard = REPROCESS.withLogs(Stream.of(TARGETS.getFirst(), SOURCES.getFirst()));
        Job beforeRemoval = REPROCESS.withLogs(Stream.concat(TARGETS.stream(), Stream.of(TablePath.of(TARGET, "03"))));
        TopicShare ofOldTopic = share(0, 5, 5).withNearEnd(true)
                .with(List.of(new TopicShare.Cursor("/kafka/g/t/0", "old", 0, 5, 5)));

        assertThatThrownBy(inLogs(POPULATE.withLogs(SOURCES.stream()), IN_TIME, NONE, NEAR)::get)
                .hasMessageContaining("has lost the progress");
        assertThatThrownBy(reprocessing(beforeNewShard, bounded, FAR, FAR)::get)
                .hasMessageContaining("shard was added");
        assertThatThrownBy(reprocessing(beforeRemoval, bounded, FAR, FAR)::get).hasMessageContaining("or removed");
        assertThatThrownBy(inTopics(ofOldTopic, ofOldTopic, "", 5, IN_TIME)::get).hasMessageContaining("created again");
        Job withLostShard = POPULATE.withShare("03", share(1, 0, 0));
        assertThatThrownBy(new TopicDecision(withLostShard, "01", SHARDS, () -> fail("read"), IN_TIME)::next)
                .hasMessageContaining("Shard 03 was given up");
    }

    @Test
    void tablePartitionsAreReplacedOnceEach() {
        // With so many logs, a transaction has room for two table partitions.
        Job job = sealed(
                REPROCESS.withLogs(IntStream.range(0, ReprocessDecision.MOST_PARTITIONS / 2)
                        .mapToObj(shard -> TablePath.of(TARGET, "s" + shard))),
                new Job.Target(TARGET, Set.of("c", "a", "b")), new Job.Target(new UUID(0, 9), Set.of("b", "a")));
        List<List<Set<String>>> turns = new ArrayList<>();
        while (ReprocessDecision.whileReplacing(job) instanceof ReplacePartitions step && turns.size() < 9) {
            turns.add(step.now().stream().map(Job.Target::partitions).toList());
            job = sealed(job, step.later().toArray(Job.Target[]::new));
        }

        assertThat(turns).containsExactly(List.of(Set.of("a", "b")), List.of(Set.of("c"), Set.of("a")),
                List.of(Set.of("b")));
    }

    @Test
    void aJobThatIsNotAtWorkIsTidiedUp() {
        Optional<Job> failed = Optional.of(ended(POPULATE, Job.Outcome.FAILED));
        Optional<Job> swapped = Optional.of(swapped(REBUILD));

        assertThat(EndingStep.of(Optional.empty(), false, false, 0)).isEqualTo(EndingStep.STOP);
        assertThat(EndingStep.of(Optional.empty(), true, false, 0)).isEqualTo(EndingStep.RECORD_LOSS);
        assertThat(EndingStep.of(Optional.of(POPULATE), true, false, 0)).isEqualTo(EndingStep.AWAIT_TABLES);
        assertThat(EndingStep.of(Optional.of(POPULATE), false, false, 0)).isEqualTo(EndingStep.CANCEL);
        assertThat(EndingStep.of(failed, true, false, 0)).isEqualTo(EndingStep.REMOVE);
        assertThat(EndingStep.of(failed, false, false, 0)).isEqualTo(EndingStep.STOP);
        assertThat(EndingStep.of(swapped, true, false, 99)).isEqualTo(EndingStep.KEEP_FORMER_TABLE);
        assertThat(EndingStep.of(swapped, true, false, 100)).isEqualTo(EndingStep.REMOVE);
        assertThat(EndingStep.of(swapped, true, true, 0)).isEqualTo(EndingStep.REMOVE);
        assertThat(EndingStep.of(swapped, false, false, 0)).isEqualTo(EndingStep.REMOVE);
    }
}
