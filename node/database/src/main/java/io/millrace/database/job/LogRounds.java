package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Chooses the next step of a POPULATE or a rebuild in the log of this node's shard. Owned by the job's thread. */
final class LogRounds {
    private final JobServices shared;
    private final DdlService ddl;
    private final LogReading reading;
    private Deadline nextRound;
    /** When this node gives up on a freeze that others do not answer. */
    private Deadline thawAt;
    private String lastFreeze = "";

    LogRounds(JobServices shared, DdlService ddl, LogReading reading) {
        this.shared = shared;
        this.ddl = ddl;
        this.reading = reading;
        this.nextRound = shared.deadline(Duration.ZERO);
        this.thawAt = nextRound;
    }

    /** Returns the pause after the step. */
    Duration advance(JobScene scene) {
        Job job = scene.job();
        LogReading.Seen seen = reading.look(scene);
        JobCursor cursor = seen.marks().cursorOf(job.mark()).orElse(null);
        if (cursor == null && job.paths().contains(seen.log())) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The log " + seen.log() + " has lost the progress of the job");
        } else if (cursor == null) {
            requireRoom(scene);
            reading.begin(scene.stored(), seen);
        } else if (cursor.isMirroring()) {
            return JobTask.INTERVAL; // the swap has come since the job was read
        } else if (cursor.upTo() == JobCursor.OPEN) {
            reading.boundRound(seen, cursor);
        } else if (!cursor.isBetweenRounds()) {
            return reading.copyBatch(scene, cursor);
        } else if (job.kind() == Job.Kind.REBUILD && cursor.isNear()
                && !job.progress().totals().containsKey(seen.log().path())) {
            compare(scene, seen, cursor);
        } else {
            return betweenRounds(scene, seen, cursor);
        }
        return Duration.ZERO;
    }

    /** A rebuild that fills the disk would stop ingestion too. */
    private void requireRoom(JobScene scene) {
        if (scene.job().kind() == Job.Kind.REBUILD) {
            long bytes = shared.mergeTree(scene.source())
                    .replica()
                    .storage()
                    .partSet()
                    .stream()
                    .mapToLong(part -> part.fact().localBytes())
                    .sum();
            shared.node().store().room().refusal(bytes, 0).ifPresent(why -> {
                throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                        "Node " + shared.storage().nodeName() + " has no room for a second copy of the table. " + why);
            });
        }
    }

    /** The shadow has exactly the rows up to the cursor. The totals count only if that has not moved, and it must catch up again. */
    private void compare(JobScene scene, LogReading.Seen seen, JobCursor cursor) {
        Totals totals = new Comparison(shared, scene).take(scene.source(),
                part -> part.maxBlock() <= cursor.doneUpTo());
        shared.reach(JobFailpoints.AFTER_COMPARISON);
        Supplier<Optional<Versioned<Job>>> running = () -> shared.znodes()
                .read(scene.job().id())
                .filter(now -> now.value().isRunning());
        for (var now = running.get(); now.isPresent()
                && shared.znodes().head(seen.log()).version() == seen.head().version(); now = running.get()) {
            var _ = shared.znodes()
                    .write(Stream.concat(Stream.of(
                            shared.znodes()
                                    .replacement(now.get(),
                                            now.get().value().withTotals(seen.log().path(), List.of(totals)))),
                            LogHead.mark(seen.log(), seen.head(), seen.marks().with(cursor.notNear())).stream()));
        }
    }

    private Duration betweenRounds(JobScene scene, LogReading.Seen seen, JobCursor cursor) {
        String freeze = seen.marks().freezeOf(scene.job().mark());
        if (!freeze.equals(lastFreeze)) {
            lastFreeze = freeze;
            thawAt = shared.deadline(JobMarks.LONGEST_FREEZE);
        }
        boolean isRoundDue = freeze.isEmpty() ? !cursor.isNear() : !freeze.equals(cursor.freeze());
        if (!isRoundDue && new JobCut(shared, ddl).advance(scene)) {
            return Duration.ZERO;
        }
        if (isRoundDue || (freeze.isEmpty() && nextRound.isPassed())) {
            nextRound = shared.deadline(JobTask.INTERVAL);
            reading.beginRound(seen, cursor);
            return Duration.ZERO;
        }
        if (!freeze.isEmpty() && thawAt.isPassed()) {
            var _ = shared.znodes().write(LogHead.mark(seen.log(), seen.head(), seen.marks().thawed()).stream());
        }
        return JobTask.INTERVAL; // the node that finishes last goes on for all, and that changes this head
    }
}
