package io.millrace.jobs.runner;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.round.BatchSize;
import io.millrace.database.table.InsertPlans;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.RetypedColumns;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.RunningJob;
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

/**
 * Chooses the size and the pace of one job's batches on this node, writes them and commits them, whatever the job's source is. The job's
 * thread owns this object.
 */
final class Batches {
    private static final long MOST_BATCH_BYTES = 32 << 20;
    /**
     * The largest batch of a job whose view aggregates. Such a view may get larger batches than others. It writes fewer rows for them, and
     * its input is not copied into one block.
     */
    private static final BatchSize MOST_AGGREGATED = new BatchSize(4 << 20, 2 * MOST_BATCH_BYTES);
    /**
     * The most batches that are under way at a time. Below this limit there is one batch more than there are threads, so that no thread is
     * idle while a batch is read or committed.
     */
    private static final int MOST_AT_ONCE = 5;
    /**
     * After this time, one call of {@code copy} reads no further batch and returns, so that the job's thread checks the job's state, the
     * free disk and the load of the consumers again.
     */
    private static final Duration STEP_TIME = Duration.ofSeconds(1);
    /**
     * How long one call of {@code copy} may go on during a job's first pass over its source, as long as the catalog and the number of free
     * cores stay the same and the disk has room. Threads are idle at the beginning and the end of each call, so long calls are faster.
     */
    static final Duration QUIET_STEP_TIME = Duration.ofSeconds(10);
    /** A job leaves a twentieth of the disk free for ingestion, but never more than this. */
    private static final long MOST_SPARED_BYTES = 4L << 30;
    /**
     * If a round, one pass over the source's new rows, takes less than this, the job has nearly caught up and may make inserts wait for a
     * last round. That one takes about as long as the round before it, so this limit keeps the wait brief.
     */
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);
    /**
     * A job makes inserts wait for its last pass over new rows only after a pass was quick enough. Where every commit is slow, none would
     * be. So the time allowed is this duration for each pass that was too slow, once that exceeds {@link #SHORT_ROUND}. It stays well below
     * the longest time for which inserts wait.
     */
    private static final Duration GAIN_OF_LATE_ROUND = Duration.ofMillis(75);
    private static final Duration LONGEST_SHORT_ROUND = JobMarks.LONGEST_FREEZE.dividedBy(2);

    private final JobServices services;
    private final BooleanSupplier isStopping;
    /**
     * If the present round, the job's pass over new rows, ends before this time, the job has nearly caught up and may make inserts wait
     * while it finishes. Only a round that this node begins sets the time.
     */
    private Deadline shortUntil;
    private long lateRoundCount;
    /** The earliest time at which {@code max_job_rows_per_second} allows the next batch. */
    private Deadline nextBatch;
    /**
     * The most rows of a batch. It is halved whenever a batch is too large for the memory or for one transaction, and then raised again
     * slowly.
     */
    private long mostRows = Long.MAX_VALUE;

    /**
     * The rows that a job commits in one transaction, read from parts or from Kafka.
     *
     * @param rows gives the rows, as several small blocks if the writer prefers that, and otherwise as one. It may be called once, by any
     *     thread
     * @param readRows how many rows count towards the limit of the rate
     * @param heldBytes how much of the job's memory budget the reader has taken for the rows. It is given back after the commit
     * @param advance gives the operations that move the job's stored progress past the rows. Its result is empty once that progress is no
     *     longer just before them
     * @param next reads the batch after this one; empty at the end of the present pass over the source
     */
    record Batch(Supplier<List<Block>> rows, long readRows, long heldBytes,
            Function<HistoryWriter.Written, Optional<List<ZnodeOp>>> advance,
            Optional<Reader> next) {}

    private record WrittenBatch(Batch batch, Optional<HistoryWriter.Prepared> parts) {}

    @FunctionalInterface
    interface Reader {
        Batch read(HistoryWriter writer, BatchSize limits, QueryContext context);
    }

    Batches(JobServices services, BooleanSupplier isStopping) {
        this.services = services;
        this.isStopping = isStopping;
        this.shortUntil = services.deadline(Duration.ZERO);
        this.nextBatch = shortUntil;
    }

    void beginRound() {
        lateRoundCount += isRoundShort() ? 0 : 1;
        shortUntil = services.deadline(Duration.ofMillis(Math.clamp(lateRoundCount * GAIN_OF_LATE_ROUND.toMillis(),
                SHORT_ROUND.toMillis(), LONGEST_SHORT_ROUND.toMillis())));
    }

    boolean isRoundShort() {
        return !shortUntil.isPassed();
    }

    /**
     * Reads, writes and commits the next batches of a round, which is one pass of the job over its source's unread rows. It does nothing
     * while {@code max_job_rows_per_second} forbids that. Returns how long the job's thread should pause afterwards.
     *
     * @param storedRows how many rows the round has still to read from parts; 0 for a Kafka table
     */
    Duration copy(RunningJob running, boolean isInFirstRound, long storedRows, Reader reader) {
        if (!nextBatch.isPassed()) {
            return Duration.ofNanos(Math.clamp(nextBatch.remainingNs(), 0, JobRunner.INTERVAL.toNanos()));
        }
        lackOfRoom().ifPresent(why -> {
            throw new RetriableException("the rest of the disk is left to ingestion. " + why);
        });
        // Only the first pass over the source has a limit on its rate. The job might otherwise never catch up with the inserts.
        long limit = running.job().terms().rowsPerSecond();
        long rate = isInFirstRound && limit > 0 ? limit : Long.MAX_VALUE;
        QueryContext context = besideConsumers(services.contextOf(running.query(), running.job().subject().database()));
        long rowLimit = 1;
        long startNs = services.storage().ticker().nanoTime();
        try (Allowance allowance = context.allowance()) {
            HistoryWriter writer = allowance.during(() -> writerOf(running, context));
            BatchSize largest = largestBatch(writer.takesPieces() ? storedRows : 0, context.workers().threadCount(),
                    context.settings());
            rowLimit = Math.max(1, Math.min(Math.min(rate, mostRows), largest.rowCount()));
            int count = rate < Long.MAX_VALUE || rowLimit == 1 ? 1
                    : Math.min(context.workers().threadCount() + 1, MOST_AT_ONCE);
            BatchSize limits = new BatchSize(rowLimit,
                    Math.min(largest.sizeBytes(), allowance.budgetBytes() / 16 / count));
            BooleanSupplier goesOn = count == 1 ? () -> false : whileStepLasts(running, isInFirstRound);
            long pacedRows = allowance.during(() -> copy(running, reader, writer, count, limits, goesOn));
            mostRows += mostRows < rowLimit * 2 ? mostRows / 16 + 1 : 0;
            long spentNs = services.storage().ticker().nanoTime() - startNs;
            nextBatch = services.deadline(Duration.ofNanos(Math.max(0, (long) (pacedRows * 1e9 / rate) - spentNs)));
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
     * Returns the largest size of a batch. If a view that aggregates has many rows left to read, they are divided into equal batches, so
     * that all threads finish at the same time.
     *
     * @param aggregatedRows how many rows are left for such a view, or 0 for any other job
     */
    static BatchSize largestBatch(long aggregatedRows, int threadCount, SettingValues settings) {
        long usualRows = settings.get(QuerySettings.MAX_INSERT_BLOCK_SIZE);
        long rowsByThread = Math.ceilDiv(aggregatedRows, Math.min(threadCount, MOST_AT_ONCE - 1));
        if (rowsByThread <= usualRows || settings.isSet(QuerySettings.MAX_INSERT_BLOCK_SIZE)) {
            return new BatchSize(usualRows, MOST_BATCH_BYTES);
        }
        long batchesByThread = Math.ceilDiv(rowsByThread, MOST_AGGREGATED.rowCount());
        return new BatchSize(Math.ceilDiv(rowsByThread, batchesByThread), MOST_AGGREGATED.sizeBytes());
    }

    private Optional<String> lackOfRoom() {
        DiskRoom room = services.node().store().room();
        return room.refusal(MOST_AT_ONCE * MOST_BATCH_BYTES, Math.min(MOST_SPARED_BYTES, room.totalBytes() / 20));
    }

    /**
     * Returns a test of whether the present call of {@code copy} has time for another batch. It need not look whether the job was
     * cancelled, because that makes the next commit fail.
     */
    private BooleanSupplier whileStepLasts(RunningJob running, boolean isInFirstRound) {
        Deadline end = services.deadline(STEP_TIME);
        Deadline quietEnd = isInFirstRound ? services.deadline(QUIET_STEP_TIME) : end;
        int freeCoreCount = services.resources().threads().freeCoreCount();
        return () -> !end.isPassed() || (!quietEnd.isPassed() && !isStopping.getAsBoolean()
                && services.resources().threads().freeCoreCount() == freeCoreCount
                && services.catalog().applied().get().ddlIndex() == running.catalog().ddlIndex()
                && lackOfRoom().isEmpty());
    }

    /** Returns the context with no more threads than there are cores which the busy consumers leave free. */
    private QueryContext besideConsumers(QueryContext context) {
        int threadCount = Math.min(context.workers().threadCount(), services.resources().threads().freeCoreCount());
        return context.withSettings(context.settings()
                .with(QuerySettings.MAX_THREADS, Integer.toString(threadCount)));
    }

    private void shrink(long rowLimit, UserException unlessSmaller) {
        if (rowLimit == 1) {
            throw unlessSmaller;
        }
        mostRows = rowLimit / 2;
    }

    /**
     * Writes up to {@code count} batches at a time, and commits them in their order. Returns how many rows count towards the limit of the
     * rate. That is 0 if the batches have finished a pass over the source, so that no pause holds up the next pass.
     */
    private long copy(RunningJob running, Reader first, HistoryWriter writer, int count, BatchSize limits,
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
            return () -> write(running, batch, writer, unclosed);
        };
        long pacedRows = 0;
        try (Workers.Results<WrittenBatch> results = context.workers().inOrder(count, tasks, _ -> 0)) {
            for (WrittenBatch each = results.next(); each != null; each = results.next()) {
                commit(running, each.batch(), each.parts());
                each.parts().filter(unclosed::remove).ifPresent(HistoryWriter.Prepared::close);
                context.allowance().hold(-each.batch().heldBytes());
                pacedRows = each.batch().next().isEmpty() ? 0 : pacedRows + each.batch().readRows();
            }
        } finally {
            unclosed.forEach(HistoryWriter.Prepared::close);
        }
        return pacedRows;
    }

    /** Runs the views on a batch, and writes its parts. Several threads call this at the same time. */
    private WrittenBatch write(RunningJob running, Batch batch, HistoryWriter writer,
            Set<HistoryWriter.Prepared> unclosed) {
        List<Block> rows = batch.rows().get();
        if (running.job().kind() == Job.Kind.REBUILD && running.job().terms().compares()) {
            rows.forEach(each -> requireSameValues(running, each));
        }
        Optional<HistoryWriter.Prepared> parts = Optional.of(rows)
                .filter(_ -> rows.stream().anyMatch(each -> each.rowCount() > 0))
                .map(writer::prepare);
        parts.ifPresent(unclosed::add);
        return new WrittenBatch(batch, parts);
    }

    private void commit(RunningJob running, Batch batch, Optional<HistoryWriter.Prepared> parts) {
        services.reach(JobFailpoints.BEFORE_BATCH);
        HistoryWriter.Written written = parts.map(HistoryWriter.Prepared::written)
                .orElse(new HistoryWriter.Written(0, 0));
        Supplier<Optional<List<ZnodeOp>>> advance = () -> batch.advance()
                .apply(written)
                .filter(_ -> RunningJob.isAtWorkIn(services.catalog().applied().get(), running.job().id()));
        parts.ifPresent(each -> each.commit(_ -> advance.get()
                .orElseThrow(
                        () -> new StaleBlockException("the job has ended, or another node has gone on with it"))));
        // If the batch had no parts, there was no transaction, and the job's progress is stored by itself. Otherwise it is stored already,
        // and this loop does nothing.
        for (Optional<List<ZnodeOp>> ops = advance.get(); ops.isPresent()
                && !services.znodes().write(ops.get().stream());) {
            ops = advance.get();
        }
        services.reach(JobFailpoints.AFTER_BATCH);
    }

    private void requireSameValues(RunningJob running, Block rows) {
        try {
            new RetypedColumns(running.source(), rows.schema(), running.shadowOf(running.source()),
                    services.tableServices().contexts())
                    .check(rows);
        } catch (UserException e) {
            throw e.code() == ErrorCode.INCORRECT_DATA
                    ? e.withDetail(". If that is intended, set " + QuerySettings.COMPARE_BEFORE_SWAP + " = 0")
                    : e;
        }
    }

    private HistoryWriter writerOf(RunningJob running, QueryContext context) {
        InsertPlans plans = services.tables().inserts();
        InsertPlanner planner = plans.planner(running.catalog());
        Map<UUID, HistoryWriter.Redirect> redirects = running.job()
                .targets()
                .stream()
                .collect(Collectors.toMap(Job.Target::table,
                        target -> new HistoryWriter.Redirect(services.engineOf(running.shadowOf(running.table(target))),
                                target.partitions())));
        InsertPlan plan = switch (running.job().kind()) {
            case POPULATE -> planner.planHistory(running.view().orElseThrow());
            case REBUILD -> planner.planCopy(running.source(), running.shadowOf(running.source()),
                    FormerTables.nameOfOther(running.source()));
            case REPROCESS -> planner.planHistory(running.view().orElseThrow()).leadingTo(redirects.keySet());
        };
        return new HistoryWriter(running.job().mark(), plan, redirects, plans.shards(), context);
    }
}
