package io.millrace.storage.replica;

import io.millrace.coordination.log.PartFact;
import java.util.Comparator;

/**
 * One part to be fetched. Changed by one fetcher thread at a time, which holds it; read by any thread for people.
 */
public final class Fetch {
    /** A node that has just started reports that it has nothing, until it has opened its tables. */
    private static final int ABSENCES_OF_LOST = 3;

    /** The time of the next try changes only while a thread holds the fetch. */
    static final Comparator<Fetch> BY_NEXT_TRY = (a, b) -> a.nextTryNs == b.nextTryNs ? Long.compare(a.number, b.number)
            : Long.signum(a.nextTryNs - b.nextTryNs);

    private final long number;
    private final TableReplica table;
    private final PartFact part;
    private final String origin;
    private final long queuedAtNs;
    private final boolean isOfOverwrite;
    private final long loggedAtMs;
    private volatile FetchState state = FetchState.QUEUED;
    private volatile int tries;
    private volatile String lastError = "";
    private volatile long nextTryNs;
    private boolean isLookedAt;
    private long resumedAtBytes;
    private boolean hadBadCopy;
    private volatile int absences;
    private volatile boolean isUnavailable;
    private volatile boolean isBeyondRecovery;
    private volatile long triedAtMs;
    private volatile long failedAtMs;
    private volatile Postponement postponement = new Postponement(0, "", 0);

    /** How often the part repair could not replace the part, the last reason, and its Unix time. */
    public record Postponement(int count, String reason, long atMs) {}

    /** @param loggedAtMs when the part came into the log, by ZooKeeper's clock; negative if it was fetched or known before */
    Fetch(TableReplica table, PartFact part, String origin, long loggedAtMs, long nowNs, long number) {
        this.number = number;
        this.table = table;
        this.part = part;
        this.origin = origin;
        this.loggedAtMs = loggedAtMs;
        this.queuedAtNs = nowNs;
        this.nextTryNs = nowNs;
        this.isBeyondRecovery = part.level() == 0 && part.sourceRanges().isEmpty();
        this.isOfOverwrite = table.storage().index().isOfOverwrite(part);
    }

    /** Whether it was to replace rows that queries saw when it was queued. */
    boolean isOfOverwrite() {
        return isOfOverwrite;
    }

    public TableReplica table() {
        return table;
    }

    public PartFact part() {
        return part;
    }

    /** The replica that wrote the part, asked first. */
    public String origin() {
        return origin;
    }

    public FetchState state() {
        return state;
    }

    /** When it was queued, by the node's ticker. */
    public long queuedAtNs() {
        return queuedAtNs;
    }

    long loggedAtMs() {
        return loggedAtMs;
    }

    public int tries() {
        return tries;
    }

    /** Empty when no try has failed. */
    public String lastError() {
        return lastError;
    }

    /**
     * Whether no replica has a good copy, as far as can be known: all are alive, and all have said so, several times in a row.
     * The part is asked for all the same.
     */
    public boolean isAbsent() {
        return absences >= ABSENCES_OF_LOST;
    }

    /** Whether it is absent and cannot be made again. */
    public boolean isLost() {
        return isAbsent() && isBeyondRecovery;
    }

    public void markBeyondRecovery() {
        isBeyondRecovery = true;
    }

    /** Only for the thread that repairs the part. */
    public void postpone(String reason, long nowMs) {
        postponement = new Postponement(postponement().count() + 1, reason, nowMs);
    }

    public Postponement postponement() {
        return postponement;
    }

    /** Unix time of the last try; 0 if there was none. */
    public long triedAtMs() {
        return triedAtMs;
    }

    /** Unix time of the last failure; 0 if there was none. */
    public long failedAtMs() {
        return failedAtMs;
    }

    void triedAt(long nowMs) {
        triedAtMs = nowMs;
    }

    /** Whether queries see all rows of the part already, in its stand-ins. */
    public boolean isCovered() {
        return !table.storage().index().wholeCover(part.partId()).isEmpty();
    }

    /** Whether every live replica said at the last try that it does not have the part. */
    public boolean isUnavailable() {
        return isUnavailable;
    }

    void answered(boolean isOnNoLiveReplica) {
        isUnavailable = isOnNoLiveReplica;
    }

    /** True only once: whether the quarantined file is still to be checked. */
    boolean takeFirstLook() {
        boolean isFirst = !isLookedAt;
        isLookedAt = true;
        return isFirst;
    }

    /** All replicas are alive, and none has it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time holds the fetch
    void countAbsence() {
        absences++;
    }

    /** A replica that did not answer may have the part. */
    void mayBeSomewhere() {
        absences = 0;
    }

    boolean isDue(long nowNs) {
        return state == FetchState.QUEUED && nextTryNs - nowNs <= 0;
    }

    /** Until it is due; at least 1 ms, and for ever when it is not waiting. */
    long dueInNs(long nowNs) {
        return state == FetchState.QUEUED ? Math.max(1_000_000, nextTryNs - nowNs) : Long.MAX_VALUE;
    }

    /** One thread at a time holds the fetch, so the count needs no atomic step. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void become(FetchState to) {
        if (!state.next().contains(to)) {
            throw new IllegalStateException("fetch of " + part.partId() + ": " + state + " -> " + to);
        }
        if (to == FetchState.FETCHING && !(resumedAtBytes > 0 && state == FetchState.QUEUED)) {
            tries++;
        }
        state = to;
    }

    /** How many bytes this try had when it yielded; 0 if it has not. */
    long resumedAtBytes() {
        return resumedAtBytes;
    }

    boolean hadBadCopy() {
        return hadBadCopy;
    }

    void markBadCopy() {
        hadBadCopy = true;
    }

    /** Back into the queue at its old place; the same try goes on from there. */
    void giveWay(long receivedBytes) {
        resumedAtBytes = receivedBytes;
        become(FetchState.QUEUED);
    }

    /** Back into the queue, to be tried again later. */
    void failed(String error, long nowMs, long nextNs) {
        resumedAtBytes = 0;
        failedAtMs = nowMs;
        lastError = error;
        nextTryNs = nextNs;
        become(FetchState.QUEUED);
    }
}
