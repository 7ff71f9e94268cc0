package io.millrace.database.job;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.table.InsertPlans;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Steps 2 and 3 of a job, in the log of this node's shard. Owned by the job's thread. */
final class LogReading {
    /** The last round, during which inserts wait, is about as long as the one before. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);
    private static final long MOST_BATCH_BYTES = 64 << 20;

    private final JobServices shared;
    private final String job;
    /** Until when the present round counts as short. One that another node has begun does not. */
    private Deadline shortUntil;
    /** When the limit of the rate allows the next batch. */
    private Deadline nextBatch;
    /** Halved whenever a batch is too large for the memory or for one transaction, and then raised slowly. */
    private long mostRows = Long.MAX_VALUE;

    /** The head of a log, and the index of its last entry as read after it. */
    record Seen(TablePath log, Versioned<LogHead> head, long end) {
        JobMarks marks() {
            return head.value().jobs();
        }
    }

    LogReading(JobServices shared, String job) {
        this.shared = shared;
        this.job = job;
        this.shortUntil = shared.deadline(Duration.ZERO);
        this.nextBatch = shortUntil;
    }

    Seen look(TableReplica source) {
        return shared.node()
                .fence()
                .readSettled(() -> new Seen(source.path(), headOf(source.path()), source.changes().endOfLog()));
    }

    private Versioned<LogHead> headOf(TablePath log) {
        return new Tables(shared.node().znodes()).head(log)
                .orElseThrow(() -> new RetriableException("there is no log at " + log));
    }

    /**
     * Gives the log its cursor, unless the job has ended. It also makes running INSERTs plan again. One of them could else go on feeding the
     * target through a view that was dropped, and the job would add the same rows.
     */
    void begin(Versioned<Job> running, Seen seen) {
        shortUntil = shared.deadline(SHORT_ROUND);
        JobMarks marks = seen.marks()
                .with(JobCursor.start(job, shared.storage().nodeName()))
                .withViewsSince(running.value().ddlIndex());
        var _ = shared.znodes()
                .write(Stream.of(shared.znodes().replacement(running, running.value().with(seen.log())),
                        LogHead.mark(seen.log(), seen.head(), marks)));
    }

    /** Step 2. A round without log entries is over at once. */
    void beginRound(Seen seen, JobCursor cursor) {
        shortUntil = shared.deadline(SHORT_ROUND);
        String freeze = seen.marks().freezeOf(job);
        write(seen, seen.end() > cursor.doneUpTo() ? cursor.roundUpTo(JobCursor.OPEN, "")
                : cursor.roundUpTo(cursor.doneUpTo(), freeze).afterRound(true));
    }

    /** The rest of step 2. No merge was committed above the cursor since it was opened, so none spans the end that was seen. */
    void boundRound(Seen seen, JobCursor cursor) {
        shared.reach(JobFailpoints.BEFORE_ROUND);
        write(seen, cursor.roundUpTo(seen.end(), seen.marks().freezeOf(job)));
    }

    /** Shows in {@code system.jobs} why the job does not go on. */
    void report(Seen seen, String reason) {
        seen.marks()
                .cursorOf(job)
                .ifPresent(cursor -> write(seen,
                        cursor.with(cursor.report().waiting(shared.storage().nodeName(), reason))));
    }

    /** If the head has changed, nothing is written, and the next step decides anew. */
    private void write(Seen seen, JobCursor next) {
        if (!seen.marks().cursorOf(job).equals(Optional.of(next))) {
            var _ = shared.znodes().write(Stream.of(LogHead.mark(seen.log(), seen.head(), seen.marks().with(next))));
        }
    }

    /** Zero if the next batch is due. */
    Duration rest() {
        return Duration.ofNanos(Math.max(0, nextBatch.remainingNs()));
    }

    /** Step 3. */
    void copyBatch(MergeTreeSource source, TableEntry view, JobCursor cursor, long rowsPerSecond) {
        if (!source.replica().awaitApplied(cursor.upTo(), shared.deadline(APPLY_TIMEOUT))) {
            throw new RetriableException("this replica has not applied the log of the source up to " + cursor.upTo());
        }
        // Later rounds have no limit, or the job might never catch up.
        long rate = cursor.isInFirstRound() && rowsPerSecond > 0 ? rowsPerSecond : Long.MAX_VALUE;
        QueryContext context = BackgroundInsert.context(view.query().orElseThrow(), shared.tables().services(),
                view.database(),
                shared.resources());
        long rowLimit = Math.max(1,
                Math.min(Math.min(rate, mostRows), context.settings().get(QuerySettings.MAX_INSERT_BLOCK_SIZE)));
        long startNs = shared.storage().ticker().nanoTime();
        try (Allowance allowance = context.allowance()) {
            JobBatch.Limits limits = new JobBatch.Limits(rowLimit,
                    Math.min(MOST_BATCH_BYTES, allowance.budgetBytes() / 16));
            JobBatch batch = allowance.during(() -> copy(source, view, cursor, limits, context));
            mostRows += mostRows < rowLimit * 2 ? mostRows / 16 + 1 : 0;
            long spentNs = shared.storage().ticker().nanoTime() - startNs;
            nextBatch = shared.deadline(
                    Duration.ofNanos(batch.next().isEmpty() ? 0 : (long) (batch.storedRows() * 1e9 / rate) - spentNs));
        } catch (RequestTooLargeException e) {
            shrink(rowLimit, new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "The rows of one granule make too many parts for one ZooKeeper transaction: " + e.getMessage(), e));
        } catch (UserException e) {
            if (e.code() != ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                throw e;
            }
            shrink(rowLimit, e);
        }
    }

    private void shrink(long rowLimit, UserException unlessSmaller) {
        if (rowLimit == 1) {
            throw unlessSmaller;
        }
        mostRows = rowLimit / 2;
    }

    private JobBatch copy(MergeTreeSource source, TableEntry view, JobCursor cursor, JobBatch.Limits limits,
            QueryContext context) {
        InsertPlans plans = shared.tables().inserts();
        HistoryWriter writer = new HistoryWriter(plans.planner().planHistory(view), plans.shards(), context);
        // The parts of a round are not rewritten, so mutations that were sent before are applied here.
        JobBatch batch = JobBatch.read(source, cursor, writer.sourceColumns(), limits,
                context.withSettings(context.settings().with(QuerySettings.APPLY_MUTATIONS_ON_FLY, "1")));
        shared.reach(JobFailpoints.BEFORE_BATCH);
        TablePath log = source.replica().path();
        Function<HistoryWriter.Written, Optional<ZnodeOp>> advance = written -> {
            Versioned<LogHead> head = headOf(log);
            JobMarks marks = head.value().jobs();
            return marks.cursorOf(job)
                    .filter(cursor::isAtPlaceOf)
                    .filter(_ -> shared.catalog().applied().get().byUuid(view.uuid()).isPresent()) // the view may be dropped
                    .map(now -> batch.advanced(now, written, shared.storage().nodeName(), !shortUntil.isPassed()))
                    .map(next -> LogHead.mark(log, head, marks.with(next)));
        };
        HistoryWriter.Written written = batch.rows().rowCount() == 0 ? new HistoryWriter.Written(0, 0)
                : writer.write(batch.rows(), amount -> _ -> List.of(advance.apply(amount)
                        .orElseThrow(() -> new StaleBlockException(
                                "the job has ended, or another node has gone on with it"))));
        // Without parts there was no transaction.
        for (Optional<ZnodeOp> op = advance.apply(written); op.isPresent() && !shared.znodes().write(op.stream());) {
            op = advance.apply(written);
        }
        shared.reach(JobFailpoints.AFTER_BATCH);
        return batch;
    }
}
