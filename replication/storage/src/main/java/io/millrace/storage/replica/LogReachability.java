package io.millrace.storage.replica;

import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.znode.ConfirmedRead;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether a replica can still reach the end of its table's log. It cannot if the log is gone or is another one than it has applied, and
 * perhaps not if the log no longer reaches back to it. Any thread.
 */
public final class LogReachability {
    private final ReplicaSpec spec;
    private final ReplicaContext context;
    private final LogComparison comparison;
    private final Supplier<ReplicaPhase> phase;
    /** The log does not reach back to the applied index, and no peer has given its state yet. Written by the replica's thread. */
    private volatile boolean awaitsPeer;
    /** Set once. */
    private volatile Optional<String> foreignLog = Optional.empty();

    LogReachability(ReplicaSpec spec, ReplicaContext context, LogComparison comparison, Supplier<ReplicaPhase> phase) {
        this.spec = spec;
        this.context = context;
        this.comparison = comparison;
        this.phase = phase;
    }

    /** Whether it is in doubt that the replica will reach the end of its log. New rows might never show here. */
    boolean isStranded() {
        return awaitsPeer || hasNoLog();
    }

    /** Whether what it has is all that it can get: it has no log, or no live replica to clone. May ask ZooKeeper. */
    public boolean isOnItsOwn() {
        return hasNoLog() || (awaitsPeer && new ReplicaRegistry(context.znodes(), spec.path()).list()
                .stream()
                .noneMatch(other -> other.isAlive() && !other.replica().equals(spec.replica())));
    }

    private boolean hasNoLog() {
        return phase.get() == ReplicaPhase.GONE || foreignLog.isPresent() || context.fence().rescue().isOn();
    }

    boolean awaitsPeer() {
        return awaitsPeer;
    }

    void setAwaitsPeer(boolean awaits) {
        awaitsPeer = awaits;
    }

    /**
     * Compares the log with what was applied. If it is another, the replica stops following it for good. Whether ZooKeeper has lost data,
     * or the table was dropped and created again, only the DDL log shows.
     *
     * @throws RetriableException not known now
     */
    public void compareWithLog() {
        if (foreignLog.isEmpty()) {
            ConfirmedRead.of(context.znodes(), comparison::difference)
                    .filter(_ -> phase.get() != ReplicaPhase.CLOSED) // last: a closed table looks empty
                    .ifPresent(finding -> foreignLog = Optional.of(finding));
        }
    }

    /** What {@link #compareWithLog} has found. */
    public Optional<String> foreignLog() {
        return foreignLog;
    }

    /** The message for the operator if entries were applied here, but ZooKeeper no longer has the table. */
    Optional<String> findMissingTable() {
        return ConfirmedRead
                .of(context.znodes(), () -> Optional.of(spec.path()).filter(_ -> comparison.isTableMissing()))
                .map(path -> "ZooKeeper has no such table at " + path + ", although this node has applied its log."
                        + " Unless the table is being dropped, the node's macros have changed, its data directory is"
                        + " another shard's, or the znodes were deleted: in that case run 'millrace admin recover'");
    }
}
