package io.millrace.database.job;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Steps 2 and 3 of a job whose source is a MergeTree table, in the log of this node's shard. Owned by the job's thread. */
record LogReading(JobServices shared, Batches batches, String job) {
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

    /** The head of a log, and the index of its last entry as read after it. */
    record Seen(TablePath log, Versioned<LogHead> head, long end) {
        JobMarks marks() {
            return head.value().jobs();
        }
    }

    Seen look(JobScene scene) {
        return look(shared.mergeTree(scene.source()).replica().path());
    }

    /** In any shard. */
    Seen look(TablePath log) {
        return shared.node()
                .fence()
                .readSettled(() -> new Seen(log, shared.znodes().head(log),
                        new TableLog(shared.node().znodes(), log).end()));
    }

    /**
     * Gives the log its cursor, unless the job has ended. It also makes running INSERTs plan again. One of them could else go on feeding the
     * target through a view that was dropped, and the job would add the same rows.
     */
    void begin(Versioned<Job> running, Seen seen) {
        batches.beginRound();
        JobMarks marks = seen.marks()
                .with(JobCursor.start(job, shared.storage().nodeName()))
                .withViewsSince(running.value().terms().ddlIndex());
        var _ = shared.znodes()
                .write(Stream.concat(
                        Stream.of(
                                shared.znodes().replacement(running, running.value().withLogs(Stream.of(seen.log())))),
                        LogHead.mark(seen.log(), seen.head(), marks).stream()));
    }

    /** Step 2. A round without log entries is over at once. */
    void beginRound(Seen seen, JobCursor cursor) {
        batches.beginRound();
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
                        cursor.waiting(shared.storage().nodeName(), reason)));
    }

    /** If the head has changed, nothing is written, and the next step decides anew. */
    private void write(Seen seen, JobCursor next) {
        if (!seen.marks().cursorOf(job).equals(Optional.of(next))) {
            var _ = shared.znodes().write(LogHead.mark(seen.log(), seen.head(), seen.marks().with(next)).stream());
        }
    }

    /** Step 3. Returns the pause after it. */
    Duration copyBatch(JobScene scene, JobCursor cursor) {
        MergeTreeSource source = shared.mergeTree(scene.source());
        if (!source.replica().awaitApplied(cursor.upTo(), shared.deadline(APPLY_TIMEOUT))) {
            throw new RetriableException("this replica has not applied the log of the source up to " + cursor.upTo());
        }
        return batches.copy(scene, cursor.isInFirstRound(), JobBatch.unreadRows(source, cursor),
                readerAt(scene, source.replica().path(), cursor));
    }

    private Batches.Reader readerAt(JobScene scene, TablePath log, JobCursor cursor) {
        return (writer, limits, context) -> {
            // The parts of a round are not rewritten, so mutations that were sent before are applied here.
            QueryContext mutating = context
                    .withSettings(context.settings().with(QuerySettings.APPLY_MUTATIONS_ON_FLY, "1"));
            MergeTreeSource source = shared.mergeTree(scene.source());
            int version = scene.source().schemaVersion();
            // Rows of later rounds were inserted during the job, and the view gets all of those, as it will afterwards.
            JobBatch batch = cursor.isInFirstRound() && scene.job().subject().work() instanceof Job.Populate work
                    && work.isFinal()
                            ? JobBatch.readFinal(source, version, cursor, writer.sourceColumns(), limits, mutating)
                            : JobBatch.read(source, version, cursor, writer.sourceColumns(), limits, mutating);
            return new Batches.Batch(writer.takesPieces() ? batch.rows()::pieces : () -> List.of(batch.rows().take()),
                    batch.storedRows(), batch.rows().sizeBytes(),
                    written -> advance(log, cursor, batch, written),
                    batch.next().map(place -> readerAt(scene, log, cursor.at(place))));
        };
    }

    private Optional<List<ZnodeOp>> advance(TablePath log, JobCursor cursor, JobBatch batch,
            HistoryWriter.Written written) {
        Versioned<LogHead> head = shared.znodes().head(log);
        JobMarks marks = head.value().jobs();
        return marks.cursorOf(job)
                .filter(cursor::isAtPlaceOf)
                .map(now -> LogHead.mark(log, head,
                        marks.with(batch.advanced(now, written, shared.storage().nodeName(), batches.isRoundShort()))));
    }
}
