package io.millrace.incremental.round;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.database.round.LogRounds;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Keeps the cursors of one view in the heads of its tables' logs (step 1). */
record Cursors(ReplicaContext node, String view) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Sets the bounds of a new round at the ends of the logs.
     *
     * @param done the bounds of the last committed round, by path
     * @return the stored cursors, each with the new bound last
     * @throws RetriableException others keep changing the heads, or a log is missing
     */
    Map<TablePath, ViewCursor> bound(Set<TablePath> logs, Map<String, Long> done) {
        Deadline deadline = Deadline.after(node.ticker(), TIMEOUT);
        return Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(100))
                .call(deadline, List.of(ZnodeConflictException.class), () -> {
                    place(logs);
                    return boundPlaced(logs, done);
                }, (last, _) -> new RetriableException("the heads of the logs keep changing", last));
    }

    /** A move of rows writes only heads that have a cursor. So each gets one before the ends are read. */
    private void place(Set<TablePath> logs) {
        List<ZnodeOp> ops = new ArrayList<>();
        for (TablePath log : logs) {
            Versioned<LogHead> head = new LogRounds(node).head(log);
            if (head.value().cursorOf(view).isEmpty()) {
                ops.addAll(
                        LogHead.replace(log, head, head.value().with(ViewCursor.broken(view, ViewCursor.Cause.NONE))));
            }
        }
        if (!ops.isEmpty()) {
            node.fence().writeOnce(ops);
        }
    }

    private Map<TablePath, ViewCursor> boundPlaced(Set<TablePath> logs, Map<String, Long> done) {
        Map<TablePath, ViewCursor> cursors = new TreeMap<>();
        List<ZnodeOp> ops = new ArrayList<>();
        boolean isChanged = false;
        for (TablePath log : logs) {
            HeadAndEnd position = new LogRounds(node).look(log);
            LogHead head = position.head().value();
            ViewCursor stored = head.cursorOf(view)
                    .orElseThrow(() -> new RetriableException("the view's cursor in " + log + " was released"));
            ViewCursor next = stored.forRound(Optional.ofNullable(done.get(log.path())), position.end());
            cursors.put(log, next);
            isChanged |= !next.equals(stored);
            // Writing a head makes running inserts try again, so one that stays the same is only checked.
            ops.addAll(next.equals(stored) ? List.of(new ZnodeOp.Check(log.log(), position.head().version()))
                    : LogHead.replace(log, position.head(), head.with(next)));
        }
        if (isChanged) {
            node.fence().writeOnce(ops);
        }
        return cursors;
    }

    /** Whether nothing has broken one of these cursors since. */
    boolean areUnchanged(Map<TablePath, ViewCursor> cursors) {
        return cursors.entrySet()
                .stream()
                .allMatch(each -> new LogRounds(node).head(each.getKey())
                        .value()
                        .cursorOf(view)
                        .equals(Optional.of(each.getValue())));
    }
}
