package io.millrace.coordination.commit;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;

/**
 * Identifies the log of a table, and an index that the writer knows the log to have reached. The path alone does not identify a log,
 * because a table that is created later may get the same path.
 *
 * @param incarnation the identifier that the table was created with
 * @param index an index that the log has reached, so that a new entry will be above it. With {@code TableLog.START}, the committer reads
 *     the last index from ZooKeeper
 */
public record LogPosition(TablePath table, String incarnation, long index) {
    boolean isIn(Versioned<LogHead> log) {
        return log.value().incarnation().equals(incarnation);
    }
}
