package io.millrace.jobs.state;

import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The heads of some logs, as one job has read them. A log that does not exist is missing, for example because its table was dropped or its
 * shard has not opened the table yet.
 *
 * @param job the job's name in the marks of the heads
 */
public record JobHeads(String job, SortedMap<TablePath, Versioned<LogHead>> byLog) {
    public Stream<JobMarks> marks() {
        return byLog.values().stream().map(head -> head.value().jobs());
    }

    /** Returns the job's cursors in these logs. A log without one is left out. */
    public Stream<JobCursor> cursors() {
        return marks().flatMap(marks -> marks.cursorOf(job).stream());
    }

    public boolean hasAll(Collection<TablePath> logs) {
        return byLog.keySet().containsAll(logs);
    }

    /** Returns the operations that change the marks of all these logs. They fail if a head has changed since it was read. */
    public Stream<ZnodeOp> marking(UnaryOperator<JobMarks> change) {
        return byLog.entrySet()
                .stream()
                .flatMap(head -> LogHead
                        .mark(head.getKey(), head.getValue(), change.apply(head.getValue().value().jobs()))
                        .stream());
    }

    /** Returns the operations that remove all marks of the job from these logs. */
    public Stream<ZnodeOp> unmarking() {
        return marking(marks -> marks.without(job));
    }

    /** Returns why the former table of a rebuild lacks rows, if one of these logs says that it does. */
    public Optional<String> rollbackLoss() {
        return cursors()
                .flatMap(cursor -> cursor.phase() instanceof CursorPhase.RollbackLost(String reason) ? Stream.of(reason)
                        : Stream.empty())
                .findFirst();
    }
}
