package io.millrace.catalog.ddl;

import java.util.concurrent.atomic.AtomicLong;

/** How far this node's tables have followed the DDL log. The {@link DdlApplier} advances it; any thread may ask. */
public final class DdlPosition {
    /** How often ZooKeeper was unreachable. Statements do not wait for a node without a session. */
    private final AtomicLong absences = new AtomicLong();
    /** That count, as it was before the last read that found the end of the log. */
    private volatile long absencesMadeUp = -1;
    private volatile boolean isCutOff;
    private volatile long appliedIndex;

    /** @param appliedIndex that of the stored catalog */
    public DdlPosition(long appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /** Whether the tables have all statements that were logged while this node was stopped or cut off. */
    public boolean hasCaughtUp() {
        return absencesMadeUp == absences.get();
    }

    /** Whether it has caught up, or had done so since its start and has now lost ZooKeeper. */
    public boolean knowsAllItCan() {
        return hasCaughtUp() || (isCutOff && absencesMadeUp >= 0);
    }

    /** The last statement that the tables have followed. The catalog shows a statement a little earlier. */
    public long appliedIndex() {
        return appliedIndex;
    }

    void applied(long index) {
        appliedIndex = index;
    }

    void sessionChanged(boolean isConnected) {
        isCutOff = !isConnected;
        if (!isConnected) {
            absences.incrementAndGet();
        }
    }

    long absenceCount() {
        return absences.get();
    }

    /** @param absenceCount as it was before the read that found the end */
    void reachedEnd(long absenceCount) {
        absencesMadeUp = absenceCount;
    }
}
