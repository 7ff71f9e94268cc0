package io.millrace.database.round;

import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;

/**
 * The head of a table's log, and where that log ended just afterwards.
 *
 * @param end the index of the log's last entry. It was read after the head, so it includes all rows from before a freeze that the head shows
 */
public record HeadAndEnd(TablePath log, Versioned<LogHead> head, long end) {
    public JobMarks marks() {
        return head.value().jobs();
    }

    /** Returns the operations that give the log these marks. They fail if the head has changed since it was read. */
    public List<ZnodeOp> marking(JobMarks marks) {
        return LogHead.mark(log, head, marks);
    }
}
