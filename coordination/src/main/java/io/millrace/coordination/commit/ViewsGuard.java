package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a block from being committed to a table in two cases. While a job, such as a POPULATE, has frozen the table's log to keep new rows
 * out, the commit waits. If the table has got a materialized view that the block has not gone through, the commit fails. The guard also
 * ends another job's claim to be the table's only writer. It asks ZooKeeper only in these cases. Thread-safe.
 *
 * @param ddlIndex the version of the catalog (an index of the DDL log) whose views the block has gone through
 * @param job the job that writes the block; empty for other writers
 */
public record ViewsGuard(Znodes znodes, Ticker ticker, long ddlIndex, String job) implements CommitGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ViewsGuard.class);

    /**
     * Waits while a job keeps new rows out of one of the tables, and throws if a table has a view that the block has missed. The result is
     * always empty: the commit already checks the version of each log's head znode, and calls this method again if one has changed.
     */
    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        heads.forEach((log, head) -> {
            if (head.value().jobs().isFrozen() || isStale(head.value().jobs())) {
                check(log);
            }
            String onlyWriter = head.value().jobs().onlyWriter();
            if (!onlyWriter.isEmpty() && !onlyWriter.equals(job)) {
                removeOnlyWriter(log, head);
            }
        });
        return List.of();
    }

    /**
     * Waits while a job has frozen the table's log, which keeps new rows out, and ends a freeze that lasts too long. Then it checks that
     * the block has gone through all views that jobs have added to the table.
     *
     * @throws StaleViewsException the table has a view that the block has not gone through
     */
    public void check(TablePath log) {
        Deadline thawAt = Deadline.after(ticker, JobMarks.LONGEST_FREEZE);
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(50));
        Optional<Versioned<LogHead>> head = new Tables(znodes).head(log);
        while (head.isPresent() && head.get().value().jobs().isFrozen()) {
            if (!retry.pause(thawAt)) {
                thaw(log, head.get(), thawAt);
            }
            head = new Tables(znodes).head(log);
        }
        if (head.isPresent() && isStale(head.get().value().jobs())) {
            throw new StaleViewsException("the table at " + log + " has a new view");
        }
    }

    /**
     * Clears the mark which says that one job has written all rows of the table, and may delete them all if it fails. The mark is in the
     * log's head znode, and the caller's commit expects that znode's version from before this write. So the commit fails once and is
     * retried, and never succeeds while the mark is there.
     */
    private void removeOnlyWriter(TablePath log, Versioned<LogHead> head) {
        try {
            znodes.multi(LogHead.mark(log, head, head.value().jobs().withOnlyWriter("")));
        } catch (ZnodeConflictException e) {
            LOG.debug("The head of {} has changed: {}", log, e.getMessage());
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the head of " + log + " may not be written", e);
        }
    }

    private boolean isStale(JobMarks marks) {
        return marks.viewsSince() > Math.max(0, ddlIndex);
    }

    private void thaw(TablePath log, Versioned<LogHead> frozen, Deadline thawAt) {
        if (!thawAt.isPassed()) {
            throw new RetriableException("the wait for a job that has frozen " + log + " was interrupted");
        }
        try {
            znodes.multi(LogHead.mark(log, frozen, frozen.value().jobs().thawed()));
            LOG.warn("A job has kept inserts out of {} for {} s. They go on, and it will try again", log,
                    JobMarks.LONGEST_FREEZE.toSeconds());
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            LOG.debug("{} may not be thawed: {}", log, e.getMessage());
        }
    }
}
