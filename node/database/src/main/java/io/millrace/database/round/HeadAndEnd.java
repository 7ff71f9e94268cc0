package io.millrace.database.round;

import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;

/**
 * The head znode of a table's log, which holds the state of jobs, and where that log ended just after the head was read.
 *
 * @param end the index of the log's last entry. If the head shows that a job keeps new rows out, this index therefore covers all rows
 */
public record HeadAndEnd(TablePath log, Versioned<LogHead> head, long end) {
    public JobMarks marks() {
        return head.value().jobs();
    }

    /**
     * Returns the ZooKeeper operations that store this state of jobs in the log's head znode. They fail if the head has changed since it
     * was read.
     */
    public List<ZnodeOp> marking(JobMarks marks) {
        return LogHead.mark(log, head, marks);
    }
}
