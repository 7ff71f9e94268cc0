package io.millrace.database.job;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.InsertPlans;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.RetypedColumns;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.store.DiskRoom;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sizes, paces and commits the batches of one job on this node, whatever its source. Owned by the job's thread. */
final class Batches {
    private static final long MOST_BATCH_BYTES = 32 << 20;
    /** So many batches are read, written at the same time, and then committed in their order. */
    private static final int LEAST_AT_ONCE = 2;
    private static final int MOST_AT_ONCE = 4;
    /** A job leaves a twentieth of the disk free, or this much. */
    private static final long MOST_SPARED_BYTES = 4L << 30;
    /** The last round, during which ingestion waits, is about as long as the one before. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);

    private final JobServices shared;
    /** Until when the present round counts as short. One that another node has begun does not. */
    private Deadline shortUntil;
    /** When the limit of the rate allows the next batch. */
    private Deadline nextBatch;
    /** Halved whenever a batch is too large for the memory or for one transaction, and then raised slowly. */
    private long mostRows = Long.MAX_VALUE;

    /**
     * The next rows of a round.
     *
     * @param rows     joins them. Any thread may ask, once
     * @param readRows how many count for the rate
     * @param advance  the operation that moves the cursor past them; empty once it is no longer before them
     * @param next     empty at the end of the round
     */
    record Batch(Supplier<Block> rows, long readRows, Function<HistoryWriter.Written, Optional<ZnodeOp>> advance,
            Optional<Reader> next) {}

    /** At least one granule or message is read, however large. */
    record Limits(long rowCount, long sizeBytes) {}

    @FunctionalInterface
    interface Reader {
        Batch read(List<String> columns, Limits limits, QueryContext context);
    }

    Batches(JobServices shared) {
        this.shared = shared;
        this.shortUntil = shared.deadline(Duration.ZERO);
        this.nextBatch = shortUntil;
    }

    void beginRound() {
        shortUntil = shared.deadline(SHORT_ROUND);
    }

    boolean isRoundShort() {
        return !shortUntil.isPassed();
    }

    /** Step 3, unless the rate forbids it yet. Returns the pause after it. */
    Duration copy(JobScene scene, boolean isInFirstRound, Reader reader) {
        if (!nextBatch.isPassed()) {
            return Duration.ofNanos(Math.clamp(nextBatch.remainingNs(), 0, JobTask.INTERVAL.toNanos()));
        }
        DiskRoom room = shared.node().store().room();
        room.refusal(MOST_AT_ONCE * MOST_BATCH_BYTES, Math.min(MOST_SPARED_BYTES, room.totalBytes() / 20))
                .ifPresent(why -> {
                    throw new RetriableException("the rest of the disk is left to ingestion. " + why);
                });
        // Later rounds have no limit, or the job might never catch up.
        long limit = scene.job().terms().rowsPerSecond();
        long rate = isInFirstRound && limit > 0 ? limit : Long.MAX_VALUE;
        QueryContext context = besideConsumers(shared.contextOf(scene.query(), scene.job().subject().database()));
        long rowLimit = Math.max(1,
                Math.min(Math.min(rate, mostRows), context.settings().get(QuerySettings.MAX_INSERT_BLOCK_SIZE)));
        long startNs = shared.storage().ticker().nanoTime();
        try (Allowance allowance = context.allowance()) {
            int count = rate < Long.MAX_VALUE || rowLimit == 1 ? 1
                    : Math.clamp(context.workers().threadCount(), LEAST_AT_ONCE, MOST_AT_ONCE);
            Limits limits = new Limits(rowLimit, Math.min(MOST_BATCH_BYTES, allowance.budgetBytes() / 16 / count));
            long pacedRows = allowance.during(() -> copy(scene, reader, count, limits, context));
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
    private long copy(JobScene scene, Reader first, int count, Limits limits, QueryContext context) {
        HistoryWriter writer = writerOf(scene, context);
        List<Batch> batches = new ArrayList<>();
        for (Optional<Reader> next = Optional.of(first); next.isPresent()
                && batches.size() < count; next = batches.getLast().next()) {
            batches.add(next.get().read(writer.sourceColumns(), limits, context));
        }
        Map<Integer, HistoryWriter.Prepared> prepared = new ConcurrentSkipListMap<>();
        try {
            context.workers().forEach(batches.size(), i -> {
                Block rows = batches.get(i).rows().get();
                if (scene.job().kind() == Job.Kind.REBUILD && scene.job().terms().compares()) {
                    requireSameValues(scene, rows);
                }
                if (rows.rowCount() > 0) {
                    prepared.put(i, writer.prepare(rows));
                }
            });
            for (int i = 0; i < batches.size(); i++) {
                commit(scene, batches.get(i), Optional.ofNullable(prepared.get(i)));
            }
        } finally {
            prepared.values().forEach(HistoryWriter.Prepared::close);
        }
        return batches.getLast().next().isEmpty() ? 0 : batches.stream().mapToLong(Batch::readRows).sum();
    }

    private void commit(JobScene scene, Batch batch, Optional<HistoryWriter.Prepared> parts) {
        shared.reach(JobFailpoints.BEFORE_BATCH);
        HistoryWriter.Written written = parts.map(HistoryWriter.Prepared::written)
                .orElse(new HistoryWriter.Written(0, 0));
        Supplier<Optional<ZnodeOp>> advance = () -> batch.advance()
                .apply(written)
                .filter(_ -> JobScene.isAtWorkIn(shared.catalog().applied().get(), scene.job().id()));
        parts.ifPresent(each -> each.commit(_ -> List.of(advance.get()
                .orElseThrow(
                        () -> new StaleBlockException("the job has ended, or another node has gone on with it")))));
        // Without parts there was no transaction.
        for (Optional<ZnodeOp> op = advance.get(); op.isPresent() && !shared.znodes().write(op.stream());) {
            op = advance.get();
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
