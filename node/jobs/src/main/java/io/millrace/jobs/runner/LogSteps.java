package io.millrace.jobs.runner;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.database.round.RoundBatch;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.jobs.decision.LogDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.RunningJob;
import io.millrace.jobs.state.Totals;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the MergeTree source of a job in this node's shard. It begins each round, a pass over the parts that came since the last one, fixes
 * where the round ends, and copies its rows in batches. For a rebuild it also compares the old table with the new. The job's thread owns
 * this object.
 */
record LogSteps(JobServices services, Batches batches, RoundTimers timers) {
    /**
     * Reads how far a POPULATE or a rebuild has got in the source's log of this shard, and returns the object that decides the next step
     * from that.
     */
    LogDecision look(RunningJob running) {
        Job job = running.job();
        HeadAndEnd own = ownPosition(running);
        List<TablePath> logs = services.logsOf(running.source());
        List<TablePath> all = Stream.concat(logs.stream(), job.logs().stream()).distinct().toList();
        return new LogDecision(job, own, logs, () -> services.znodes().heads(job.id(), all),
                timers.timeouts(own.marks().freezeOf(job.mark())));
    }

    HeadAndEnd ownPosition(RunningJob running) {
        return services.rounds().look(services.ownLogOf(running.source()));
    }

    /**
     * Starts the job in this shard by storing its cursor, the record of its reading progress, in the source's log. It does nothing if the
     * job has changed since it was read. The same write makes running INSERTs plan again. One of them could otherwise go on feeding the
     * target through a view that was dropped, and the job would add the same rows a second time.
     */
    void start(RunningJob running, HeadAndEnd position) {
        Job job = running.job();
        if (job.kind() == Job.Kind.REBUILD) {
            requireRoom(running.source());
        }
        List<ZnodeOp> ops = new ArrayList<>(List.of(services.afterClusterStatements(Set.of(services.ownShard()))));
        batches.beginRound();
        JobMarks marks = position.marks()
                .with(JobCursor.start(job.mark(), services.storage().nodeName()))
                .withViewsSince(job.terms().ddlIndex());
        ops.add(JobZnodes.replacement(running.stored(), job.withLogs(Stream.of(position.log()))));
        ops.addAll(position.marking(marks));
        var _ = services.znodes().write(ops.stream());
    }

    /** Refuses a rebuild whose copy of the table would fill the disk, because that would stop ingestion too. */
    private void requireRoom(TableEntry table) {
        long bytes = services.mergeTree(table)
                .replica()
                .storage()
                .partSet()
                .stream()
                .mapToLong(part -> part.fact().localBytes())
                .sum();
        services.node().store().room().refusal(bytes, 0).ifPresent(why -> {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "Node " + services.storage().nodeName() + " has no room for a second copy of the table. " + why);
        });
    }

    void openRound(HeadAndEnd position, JobCursor cursor) {
        timers.roundOpened();
        batches.beginRound();
        services.rounds().open(position, cursor);
    }

    void boundRound(HeadAndEnd position, JobCursor cursor) {
        services.reach(JobFailpoints.BEFORE_ROUND);
        services.rounds().bound(position, cursor);
    }

    /**
     * Reads the job's next batches of rows from the source's parts, writes them and commits them. Returns how long the job's thread should
     * pause afterwards.
     */
    Duration copy(RunningJob running, JobCursor cursor) {
        MergeTreeSource source = services.mergeTree(running.source());
        services.rounds().awaitParts(source.replica(), cursor.round());
        try {
            return batches.copy(running, cursor.round().isFirst(), RoundBatch.unreadRows(source, cursor.round()),
                    readerAt(running, source.replica().path(), cursor));
        } catch (UserException e) {
            // If this node has stood still, another may have ended the round. Its parts can then be merged or gone, which is no fault of the job.
            if (ownPosition(running).marks()
                    .cursorOf(running.job().mark())
                    .map(JobCursor::heldBlocks)
                    .equals(Optional.of(cursor.heldBlocks()))) {
                throw e;
            }
            throw new StaleBlockException("another node has ended the round");
        }
    }

    private Batches.Reader readerAt(RunningJob running, TablePath log, JobCursor cursor) {
        return (writer, limits, context) -> {
            // Mutations may not rewrite the parts that the job is reading, so the mutations that are pending are applied while reading.
            QueryContext mutating = context
                    .withSettings(context.settings().with(QuerySettings.APPLY_MUTATIONS_ON_FLY, "1"));
            MergeTreeSource source = services.mergeTree(running.source());
            int version = running.source().schemaVersion();
            CursorPhase.Reading round = cursor.round();
            // FINAL holds only for the first pass over the source. Later passes have rows that were inserted during the job, and the view
            // gets all of those, as it will get all rows after the job.
            RoundBatch batch = round.isFirst() && running.job().subject().work() instanceof Job.Populate work
                    && work.isFinal()
                            ? RoundBatch.readFinal(source, version, round, writer.sourceColumns(), limits, mutating)
                            : RoundBatch.read(source, version, round, writer.sourceColumns(), limits, mutating);
            return new Batches.Batch(writer.takesPieces() ? batch.rows()::pieces : () -> List.of(batch.rows().take()),
                    batch.storedRows(), batch.rows().sizeBytes(),
                    written -> services.rounds()
                            .advance(log, cursor, stored -> batch.advanced(stored, written.rowCount(),
                                    written.sizeBytes(), services.storage().nodeName(), batches.isRoundShort())),
                    batch.next().map(place -> readerAt(running, log, cursor.at(place))));
        };
    }

    /**
     * Compares a table with the hidden copy that a rebuild is filling, which has exactly the rows that the job has read so far. The result
     * is stored only if the job's progress has not moved meanwhile. The comparison takes time, so the job must then catch up again before
     * it may make inserts wait.
     */
    void compare(RunningJob running, HeadAndEnd position, JobCursor cursor) {
        long doneUpTo = cursor.heldBlocks().orElseThrow().upTo();
        Totals totals = new Comparison(services, running).take(running.source(), part -> part.maxBlock() <= doneUpTo);
        services.reach(JobFailpoints.AFTER_COMPARISON);
        // Other shards may change the job at any time, and that must not cost another comparison.
        Supplier<Optional<Versioned<Job>>> stillRunning = () -> services.znodes()
                .read(running.job().id())
                .filter(now -> now.value().isRunning());
        for (var now = stillRunning.get(); now.isPresent()
                && services.rounds().head(position.log()).version() == position.head().version(); now = stillRunning
                        .get()) {
            Job compared = now.get().value().withTotals(position.log().path(), List.of(totals));
            var _ = services.znodes()
                    .write(Stream.concat(Stream.of(JobZnodes.replacement(now.get(), compared)),
                            position.marking(position.marks().with(cursor.notNearEnd())).stream()));
        }
    }

    /** Stores why the job does not go on in this shard, so that {@code system.jobs} shows it. */
    void report(RunningJob running, String reason) {
        HeadAndEnd position = ownPosition(running);
        position.marks()
                .cursorOf(running.job().mark())
                .filter(cursor -> !cursor.allowsOnlyInserts()) // the job has ended since it was read
                .ifPresent(cursor -> services.rounds()
                        .write(position, cursor.with(cursor.report().waiting(services.storage().nodeName(), reason))));
    }
}
