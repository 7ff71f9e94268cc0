package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Which parts of one table this node is merging, and whether it may merge at all. For any thread. */
final class MergeClaims {
    /** The blocks of a table partition that background merges leave to an OPTIMIZE. */
    record Reservation(String partition, long lastBlock) {}

    private final Set<PartId> claimed = new HashSet<>();
    /** The claimed parts that are being moved to another disk. */
    private final Set<PartId> relocated = new HashSet<>();
    private final List<Reservation> reservations = new ArrayList<>();
    /** As this node last saw them. They save work; the commit checks the newest ones. */
    private JobMarks jobs = JobMarks.NONE;
    /** The cursors of incremental views, as the last merge or the scheduler saw them. They too only save work. */
    private volatile List<ViewCursor> views = List.of();
    private volatile boolean isStopped;
    private volatile boolean isClosed;

    /** Claims all of the parts or none. */
    synchronized boolean claim(List<PartId> parts) {
        requireRunning();
        return parts.stream().noneMatch(claimed::contains) && claimed.addAll(parts);
    }

    /** As {@link #claim}, but also while merges are stopped. An OPTIMIZE that waits for the part goes first. */
    synchronized boolean claimToRelocate(PartFact part) {
        requireOpen();
        return isFree(part) && claimed.add(part.partId()) && relocated.add(part.partId());
    }

    synchronized void release(List<PartId> parts) {
        parts.forEach(claimed::remove);
        parts.forEach(relocated::remove);
    }

    synchronized boolean isClaimed(PartId part) {
        return claimed.contains(part);
    }

    /** Whether work is under way that has to end now. Moves have to only when the table closes. */
    synchronized boolean hasClaims() {
        return claimed.size() > (isClosed ? 0 : relocated.size());
    }

    synchronized void reserve(Reservation blocks) {
        reservations.add(blocks);
    }

    synchronized void unreserve(Reservation blocks) {
        reservations.remove(blocks);
    }

    synchronized boolean isFree(PartFact part) {
        return !claimed.contains(part.partId()) && jobsAllowMerge(part, part) && reservations.stream()
                .noneMatch(blocks -> blocks.partition().equals(part.tablePartition())
                        && part.minBlock() <= blocks.lastBlock());
    }

    /** @return whether that changes what may be merged */
    synchronized boolean follow(String job, Optional<JobCursor> cursor) {
        boolean isOther = !jobs.cursorOf(job)
                .flatMap(JobCursor::heldBlocks)
                .equals(cursor.flatMap(JobCursor::heldBlocks));
        jobs = cursor.isPresent() ? jobs.with(cursor.get()) : jobs.without(job);
        return isOther;
    }

    synchronized boolean jobsAllowMerge(PartFact first, PartFact last) {
        return jobs.allowsMerge(first.minBlock(), last.maxBlock());
    }

    void follow(List<ViewCursor> cursors) {
        views = cursors;
    }

    List<ViewCursor> views() {
        return views;
    }

    boolean crossesViewCursor(PartFact first, PartFact last) {
        return views.stream().anyMatch(cursor -> cursor.isCrossedBy(first.minBlock(), last.maxBlock()));
    }

    synchronized boolean jobsAllowDrop(PartFact part) {
        return jobs.allowsDrop(part.maxBlock());
    }

    void setStopped(boolean stopped) {
        isStopped = stopped;
    }

    void close() {
        isClosed = true;
    }

    boolean isRunning() {
        return !isStopped && !isClosed;
    }

    void requireOpen() {
        if (isClosed) {
            throw new UserException(ErrorCode.ABORTED, "The table was detached or dropped, or the node is stopping");
        }
    }

    /** As {@link #requireOpen}, and throws if the statement of the calling thread is over. */
    void requireWanted() {
        requireOpen();
        Allowance.checkCurrent();
    }

    void requireRunning() {
        requireOpen();
        if (isStopped) {
            throw new UserException(ErrorCode.ABORTED,
                    "Cancelled merging parts: merges are stopped; run SYSTEM START MERGES");
        }
    }
}
