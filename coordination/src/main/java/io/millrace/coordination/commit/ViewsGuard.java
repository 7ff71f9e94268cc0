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
 * Keeps a block out of a log that a job has frozen, and out of a log that has got a new view since the block went through its views. The
 * guard sends no request to ZooKeeper while neither is the case. Thread-safe.
 *
 * @param ddlIndex the index of the catalog whose views the block has gone through
 * @param job the job that writes the block; empty for other writers
 */
public record ViewsGuard(Znodes znodes, Ticker ticker, long ddlIndex, String job) implements CommitGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ViewsGuard.class);

    /**
     * The guard adds no operations of its own. The commit already checks the version of each head, and calls this method again if one has
     * changed.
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
     * Waits while the log is frozen, and ends a freeze that lasts too long.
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
     * Clears the mark that lets a job take back all rows of the log. The commit expects the version of the head from before this write. So
     * it fails once and is retried, and never succeeds while the mark is there.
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
