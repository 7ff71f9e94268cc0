package io.millrace.database.job;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.InsertPlans;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.RetypedColumns;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import io.millrace.storage.store.DiskRoom;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sizes, paces and commits the batches of one job on this node, whatever its source. Owned by the job's thread. */
final class Batches {
    private static final long MOST_BATCH_BYTES = 32 << 20;
    /** A view that aggregates writes fewer rows for larger batches, and its input is not copied. */
    private static final Limits MOST_AGGREGATED = new Limits(4 << 20, 2 * MOST_BATCH_BYTES);
    /** Batches under way. Up to this limit there is one more than threads, so that no thread is idle during a read or a commit. */
    private static final int MOST_AT_ONCE = 5;
    /** After this time a step reads no more, and the next one looks at the job, the disk and the consumers again. */
    private static final Duration STEP_TIME = Duration.ofSeconds(1);
    /** Threads are idle at both ends of a step. So in the first round it goes on for this time, unless something changes. */
    static final Duration QUIET_STEP_TIME = Duration.ofSeconds(10);
    /** A job leaves a twentieth of the disk free, or this much. */
    private static final long MOST_SPARED_BYTES = 4L << 30;
    /** The last round, during which ingestion waits, is about as long as the one before. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);
    /** Where every commit is slow, no round is that short. So the limit follows the number of late rounds, and stays well within a freeze. */
    private static final Duration GAIN_OF_LATE_ROUND = Duration.ofMillis(75);
    private static final Duration LONGEST_SHORT_ROUND = JobMarks.LONGEST_FREEZE.dividedBy(2);

    private final JobServices shared;
    private final BooleanSupplier isStopping;
    /** Until when the present round counts as short. One that another node has begun does not. */
    private Deadline shortUntil;
    private long lateRoundCount;
    /** When the limit of the rate allows the next batch. */
    private Deadline nextBatch;
    /** Halved whenever a batch is too large for the memory or for one transaction, and then raised slowly. */
    private long mostRows = Long.MAX_VALUE;

    /**
     * The next rows of a round.
     *
     * @param rows     gives them, joined unless the writer takes pieces. Any thread may ask, once
     * @param readRows how many count for the rate
     * @param heldBytes what the reader holds for them of the allowance
     * @param advance  the operations that move the cursor past them; empty once it is no longer before them
     * @param next     empty at the end of the round
     */
    record Batch(Supplier<List<Block>> rows, long readRows, long heldBytes,
            Function<HistoryWriter.Written, Optional<List<ZnodeOp>>> advance,
            Optional<Reader> next) {}

    private record WrittenBatch(Batch batch, Optional<HistoryWriter.Prepared> parts) {}

    /** At least one granule or message is read, however large. */
    record Limits(long rowCount, long sizeBytes) {}

    @FunctionalInterface
    interface Reader {
        Batch read(HistoryWriter writer, Limits limits, QueryContext context);
    }

    Batches(JobServices shared, BooleanSupplier isStopping) {
        this.shared = shared;
        this.isStopping = isStopping;
        this.shortUntil = shared.deadline(Duration.ZERO);
        this.nextBatch = shortUntil;
    }

    void beginRound() {
        lateRoundCount += isRoundShort() ? 0 : 1;
        shortUntil = shared.deadline(Duration.ofMillis(Math.clamp(lateRoundCount * GAIN_OF_LATE_ROUND.toMillis(),
                SHORT_ROUND.toMillis(), LONGEST_SHORT_ROUND.toMillis())));
    }

    boolean isRoundShort() {
        return !shortUntil.isPassed();
    }

    /**
     * Step 3, unless the rate forbids it yet. Returns the pause after it.
     *
     * @param storedRows how many the round has still to read from parts; 0 for topics
     */
    Duration copy(JobScene scene, boolean isInFirstRound, long storedRows, Reader reader) {
        if (!nextBatch.isPassed()) {
            return Duration.ofNanos(Math.clamp(nextBatch.remainingNs(), 0, JobTask.INTERVAL.toNanos()));
        }
        lackOfRoom().ifPresent(why -> {
            throw new RetriableException("the rest of the disk is left to ingestion. " + why);
        });
        // Later rounds have no limit, or the job might never catch up.
        long limit = scene.job().terms().rowsPerSecond();
        long rate = isInFirstRound && limit > 0 ? limit : Long.MAX_VALUE;
        QueryContext context = besideConsumers(shared.contextOf(scene.query(), scene.job().subject().database()));
        long rowLimit = 1;
        long startNs = shared.storage().ticker().nanoTime();
        try (Allowance allowance = context.allowance()) {
            HistoryWriter writer = allowance.during(() -> writerOf(scene, context));
            Limits largest = largestBatch(writer.takesPieces() ? storedRows : 0, context.workers().threadCount(),
                    context.settings());
            rowLimit = Math.max(1, Math.min(Math.min(rate, mostRows), largest.rowCount()));
            int count = rate < Long.MAX_VALUE || rowLimit == 1 ? 1
                    : Math.min(context.workers().threadCount() + 1, MOST_AT_ONCE);
            Limits limits = new Limits(rowLimit, Math.min(largest.sizeBytes(), allowance.budgetBytes() / 16 / count));
            BooleanSupplier goesOn = count == 1 ? () -> false : whileStepLasts(scene, isInFirstRound);
            long pacedRows = allowance.during(() -> copy(scene, reader, writer, count, limits, goesOn));
            mostRows += mostRows < rowLimit * 2 ? mostRows / 16 + 1 : 0;
            long spentNs = shared.storage().ticker().nanoTime() - startNs;
            nextBatch = shared.deadline(Duration.ofNanos(Math.max(0, (long) (pacedRows * 1e9 / rate) - spentNs)));
        } catch (RequestTooLargeException e) {
            shrink(rowLimit, new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "The rows of one granule make too many parts for one ZooKeeper transaction: " + e.getMessage(), e));
        } catch (UserException e) {
            if (e.code() != ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                throw e;
            }
            shrink(rowLimit, e);
        }
        return Duration.ZERO;
    }

    /**
     * Many rows for a view that aggregates are cut into equal batches, so that all threads end together. Pure.
     *
     * @param aggregatedRows how many such rows are left, or 0
     */
    static Limits largestBatch(long aggregatedRows, int threadCount, SettingValues settings) {
        long usualRows = settings.get(QuerySettings.MAX_INSERT_BLOCK_SIZE);
        long rowsByThread = Math.ceilDiv(aggregatedRows, Math.min(threadCount, MOST_AT_ONCE - 1));
        if (rowsByThread <= usualRows || settings.isSet(QuerySettings.MAX_INSERT_BLOCK_SIZE)) {
            return new Limits(usualRows, MOST_BATCH_BYTES);
        }
        long batchesByThread = Math.ceilDiv(rowsByThread, MOST_AGGREGATED.rowCount());
        return new Limits(Math.ceilDiv(rowsByThread, batchesByThread), MOST_AGGREGATED.sizeBytes());
    }

    private Optional<String> lackOfRoom() {
        DiskRoom room = shared.node().store().room();
        return room.refusal(MOST_AT_ONCE * MOST_BATCH_BYTES, Math.min(MOST_SPARED_BYTES, room.totalBytes() / 20));
    }

    /** A cancel needs no check here: it makes the next commit fail. */
    private BooleanSupplier whileStepLasts(JobScene scene, boolean isInFirstRound) {
        Deadline end = shared.deadline(STEP_TIME);
        Deadline quietEnd = isInFirstRound ? shared.deadline(QUIET_STEP_TIME) : end;
        int freeCoreCount = shared.resources().threads().freeCoreCount();
        return () -> !end.isPassed() || (!quietEnd.isPassed() && !isStopping.getAsBoolean()
                && shared.resources().threads().freeCoreCount() == freeCoreCount
                && shared.catalog().applied().get().ddlIndex() == scene.catalog().ddlIndex() && lackOfRoom().isEmpty());
    }

    /** With no more threads than the cores that busy consumers leave. */
    private QueryContext besideConsumers(QueryContext context) {
        int threadCount = Math.min(context.workers().threadCount(), shared.resources().threads().freeCoreCount());
        return context.withSettings(context.settings()
                .with(QuerySettings.MAX_THREADS, Integer.toString(threadCount)));
    }

    private void shrink(long rowLimit, UserException unlessSmaller) {
        if (rowLimit == 1) {
            throw unlessSmaller;
        }
        mostRows = rowLimit / 2;
    }

    /** Returns the rows that count for the rate, which are none at the end of the round. */
    private long copy(JobScene scene, Reader first, HistoryWriter writer, int count, Limits limits,
            BooleanSupplier goesOn) {
        QueryContext context = writer.profile();
        Queue<Reader> unread = new ArrayDeque<>(List.of(first));
        Set<HistoryWriter.Prepared> unclosed = ConcurrentHashMap.newKeySet();
        Supplier<@Nullable Supplier<WrittenBatch>> tasks = () -> {
            Reader reader = unread.poll();
            if (reader == null) {
                return null;
            }
            Batch batch = Allowance.leaving(_ -> 0, () -> reader.read(writer, limits, context));
            batch.next().filter(_ -> goesOn.getAsBoolean()).ifPresent(unread::add);
            return () -> write(scene, batch, writer, unclosed);
        };
        long pacedRows = 0;
        try (Workers.Results<WrittenBatch> results = context.workers().inOrder(count, tasks, _ -> 0)) {
            for (WrittenBatch each = results.next(); each != null; each = results.next()) {
                commit(scene, each.batch(), each.parts());
                each.parts().filter(unclosed::remove).ifPresent(HistoryWriter.Prepared::close);
                context.allowance().hold(-each.batch().heldBytes());
                pacedRows = each.batch().next().isEmpty() ? 0 : pacedRows + each.batch().readRows();
            }
        } finally {
            unclosed.forEach(HistoryWriter.Prepared::close);
        }
        return pacedRows;
    }

    /** Any thread. */
    private WrittenBatch write(JobScene scene, Batch batch, HistoryWriter writer,
            Set<HistoryWriter.Prepared> unclosed) {
        List<Block> rows = batch.rows().get();
        if (scene.job().kind() == Job.Kind.REBUILD && scene.job().terms().compares()) {
            rows.forEach(each -> requireSameValues(scene, each));
        }
        Optional<HistoryWriter.Prepared> parts = Optional.of(rows)
                .filter(_ -> rows.stream().anyMatch(each -> each.rowCount() > 0))
                .map(writer::prepare);
        parts.ifPresent(unclosed::add);
        return new WrittenBatch(batch, parts);
    }

    private void commit(JobScene scene, Batch batch, Optional<HistoryWriter.Prepared> parts) {
        shared.reach(JobFailpoints.BEFORE_BATCH);
        HistoryWriter.Written written = parts.map(HistoryWriter.Prepared::written)
                .orElse(new HistoryWriter.Written(0, 0));
        Supplier<Optional<List<ZnodeOp>>> advance = () -> batch.advance()
                .apply(written)
                .filter(_ -> JobScene.isAtWorkIn(shared.catalog().applied().get(), scene.job().id()));
        parts.ifPresent(each -> each.commit(_ -> advance.get()
                .orElseThrow(
                        () -> new StaleBlockException("the job has ended, or another node has gone on with it"))));
        // Without parts there was no transaction.
        for (Optional<List<ZnodeOp>> ops = advance.get(); ops.isPresent()
                && !shared.znodes().write(ops.get().stream());) {
            ops = advance.get();
        }
        shared.reach(JobFailpoints.AFTER_BATCH);
    }

    private void requireSameValues(JobScene scene, Block rows) {
        try {
            new RetypedColumns(scene.source(), rows.schema(), scene.shadowOf(scene.source()),
                    shared.tables().services().contexts())
                    .check(rows);
        } catch (UserException e) {
            throw e.code() == ErrorCode.INCORRECT_DATA
                    ? e.withDetail(". If that is intended, set " + QuerySettings.COMPARE_BEFORE_SWAP + " = 0")
                    : e;
        }
    }

    private HistoryWriter writerOf(JobScene scene, QueryContext context) {
        InsertPlans plans = shared.tables().inserts();
        InsertPlanner planner = plans.planner(scene.catalog());
        Map<UUID, HistoryWriter.Redirect> redirects = scene.targets()
                .stream()
                .collect(Collectors.toMap(Job.Target::table,
                        target -> new HistoryWriter.Redirect(shared.engineOf(scene.shadowOf(scene.table(target))),
                                target.partitions())));
        InsertPlan plan = switch (scene.job().kind()) {
            case POPULATE -> planner.planHistory(scene.view().orElseThrow());
            case REBUILD -> planner.planCopy(scene.source(), scene.shadowOf(scene.source()));
            case REPROCESS -> planner.planHistory(scene.view().orElseThrow()).leadingTo(redirects.keySet());
        };
        return new HistoryWriter(scene.job().mark(), plan, redirects, plans.shards(), context);
    }
}
