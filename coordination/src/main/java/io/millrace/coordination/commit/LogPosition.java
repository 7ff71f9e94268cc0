package io.millrace.coordination.commit;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;

/**
 * The log that a writer means, and how far it knows it. The path alone does not name a log, because a later table may have the same one.
 *
 * @param incarnation that the table was created with
 * @param index       the log has reached it, so a new entry will be above it. {@code TableLog.START} makes the committer ask ZooKeeper
 */
public record LogPosition(TablePath table, String incarnation, long index) {
    boolean isIn(Versioned<LogHead> log) {
        return log.value().incarnation().equals(incarnation);
    }
}
