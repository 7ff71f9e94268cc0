package io.millrace.jobs.state;

import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The head znodes of some table logs, in which jobs keep their progress, as one job has read them. A log that does not exist is missing,
 * for example because its table was dropped or its shard has not opened the table yet.
 *
 * @param job the id of that job, under which the heads store its state
 */
public record JobHeads(String job, SortedMap<TablePath, Versioned<LogHead>> byLog) {
    public Stream<JobMarks> marks() {
        return byLog.values().stream().map(head -> head.value().jobs());
    }

    /** Returns the job's cursor, its reading progress, in each of these logs. A log without one is left out. */
    public Stream<JobCursor> cursors() {
        return marks().flatMap(marks -> marks.cursorOf(job).stream());
    }

    /** Whether each of these logs exists, and has the job's cursor. A new shard with the name of one that was given up has none. */
    public boolean hasCursorsIn(Collection<TablePath> logs) {
        return hasAll(logs) && logs.stream()
                .allMatch(log -> Objects.requireNonNull(byLog.get(log)).value().jobs().cursorOf(job).isPresent());
    }

    public boolean hasAll(Collection<TablePath> logs) {
        return byLog.keySet().containsAll(logs);
    }

    /**
     * Returns the ZooKeeper operations that change the state of jobs in the head znodes of all these logs. They fail if a head has changed
     * since it was read.
     */
    public Stream<ZnodeOp> marking(UnaryOperator<JobMarks> change) {
        return byLog.entrySet()
                .stream()
                .flatMap(head -> LogHead
                        .mark(head.getKey(), head.getValue(), change.apply(head.getValue().value().jobs()))
                        .stream());
    }

    /** Returns the ZooKeeper operations that remove the job's state from these logs, so that it no longer holds up merges or inserts. */
    public Stream<ZnodeOp> unmarking() {
        return marking(marks -> marks.without(job));
    }

    /** Returns why a rebuild can no longer be rolled back, if one of these logs records that the old table has missed inserted rows. */
    public Optional<String> rollbackLoss() {
        return cursors()
                .flatMap(cursor -> cursor.phase() instanceof CursorPhase.RollbackLost(String reason) ? Stream.of(reason)
                        : Stream.empty())
                .findFirst();
    }
}
