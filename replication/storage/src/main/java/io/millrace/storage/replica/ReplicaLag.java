package io.millrace.storage.replica;

import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows without asking ZooKeeper whether a replica has kept up: whether it shows every block that was committed more than a short time ago.
 * That time is twice the interval at which an idle replica reads its log, so 10 seconds on a node with up to 80 tables. The replica's
 * thread records its progress, and any thread may ask.
 */
public final class ReplicaLag {
    private final Ticker ticker;
    private final PollInterval pace;
    /** The last read that reached the end of the log; null before the first. */
    private volatile @Nullable Read last;
    /** The last read whose parts are all here. */
    private volatile @Nullable Read whole;
    /** The read whose parts are awaited. It stays while newer reads come, or a replica that always fetches would never be whole. */
    private @Nullable Read awaited;
    /** When this node last acknowledged a repeat of a block, by the ticker; empty if never. */
    private volatile OptionalLong repeatNs = OptionalLong.empty();

    /** @param beganNs every block that was committed before this time has at most the log index {@code endIndex} */
    private record Read(long beganNs, long endIndex) {}

    ReplicaLag(Ticker ticker, PollInterval pace) {
        this.ticker = ticker;
        this.pace = pace;
    }

    void logRead(long beganNs, long endIndex) {
        last = new Read(beganNs, endIndex);
    }

    /** @param holdsUpTo whether queries see all rows of the blocks up to a log index */
    void update(LongPredicate holdsUpTo) {
        Read newest = last;
        if (newest == null || newest.equals(whole)) {
            return;
        }
        if (holdsUpTo.test(newest.endIndex())) {
            whole = newest;
            awaited = null;
        } else if (awaited == null || holdsUpTo.test(awaited.endIndex())) {
            whole = awaited == null ? whole : awaited;
            awaited = newest;
        }
    }

    /** The lock keeps a slow thread from putting an earlier time in the place of a later one. */
    synchronized void repeatFound() {
        repeatNs = OptionalLong.of(ticker.nanoTime());
    }

    /** Whether the replica shows all blocks whose repeats this node has acknowledged. Another node may have written those. */
    public boolean showsRepeatedBlocks() {
        OptionalLong foundNs = repeatNs;
        Read read = whole;
        return foundNs.isEmpty() || (read != null && read.beganNs() - foundNs.getAsLong() >= 0);
    }

    /** How old a block may be that the replica does not show yet. */
    public Duration limit() {
        return pace.betweenLooks().multipliedBy(2);
    }

    /** Whether the replica has read its log to the end within the {@link #limit}. */
    public boolean knowsLog() {
        return isRecent(last);
    }

    /** Whether the replica shows all blocks that are older than the {@link #limit}. */
    public boolean hasKeptUp() {
        return isRecent(whole);
    }

    private boolean isRecent(@Nullable Read read) {
        return read != null && ticker.nanoTime() - read.beganNs() <= limit().toNanos();
    }
}
