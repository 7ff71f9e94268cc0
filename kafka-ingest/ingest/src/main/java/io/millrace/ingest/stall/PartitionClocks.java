package io.millrace.ingest.stall;

/** For how long one topic partition has waited to be read, and to be committed. Owned by its {@link StallWatch}. */
final class PartitionClocks {
    private static final long NOT_WAITING = Long.MIN_VALUE;

    private long committedOffset = -1;
    /** The furthest since the last commit: reading the same messages again after a failure is no progress. */
    private long readOffset = -1;
    /** Up to here another member was seen to be responsible. */
    private long othersOffset = -1;
    private long unreadSinceMs = NOT_WAITING;
    private long uncommittedSinceMs = NOT_WAITING;
    private int ownerlessLooks;

    long committedOffset() {
        return committedOffset;
    }

    /** Whether there are offsets before that end which nobody is known to have read or to look after. */
    boolean isBehind(long endOffsetExclusive) {
        return endOffsetExclusive > Math.max(0, Math.max(readOffset, othersOffset));
    }

    /** Takes the offsets of this node's consumer. Returns whether they are progress. */
    boolean reachedHere(long committed, long read) {
        othersOffset = -1;
        ownerlessLooks = 0;
        boolean hasMoved = committed != committedOffset || read > readOffset;
        if (committed != committedOffset) {
            committedOffset = committed;
            readOffset = read;
            uncommittedSinceMs = NOT_WAITING;
        }
        if (hasMoved) {
            readOffset = Math.max(readOffset, read);
            unreadSinceMs = NOT_WAITING;
        }
        return hasMoved;
    }

    /** Takes the group's offset, which may be older than the ledger's; negative if there is none. Nothing is in a block here. */
    void reachedInGroup(long committed) {
        if (committed > committedOffset) {
            committedOffset = committed;
            unreadSinceMs = NOT_WAITING;
            ownerlessLooks = 0;
        }
        readOffset = committedOffset;
    }

    void leaveToOthers(long endOffsetExclusive) {
        othersOffset = endOffsetExclusive;
        unreadSinceMs = NOT_WAITING;
        ownerlessLooks = 0;
    }

    /** Returns how often in a row it was seen without an owner. */
    int seenOwnerless() {
        return ++ownerlessLooks;
    }

    /** Starts, keeps or stops the clocks. */
    void run(boolean waitsToBeRead, long nowMs) {
        unreadSinceMs = since(waitsToBeRead, unreadSinceMs, nowMs);
        uncommittedSinceMs = since(readOffset > committedOffset, uncommittedSinceMs, nowMs);
    }

    private static long since(boolean waits, long sinceMs, long nowMs) {
        if (!waits) {
            return NOT_WAITING;
        }
        return sinceMs == NOT_WAITING ? nowMs : sinceMs;
    }

    long unreadForMs(long nowMs) {
        return unreadSinceMs == NOT_WAITING ? 0 : nowMs - unreadSinceMs;
    }

    long uncommittedForMs(long nowMs) {
        return uncommittedSinceMs == NOT_WAITING ? 0 : nowMs - uncommittedSinceMs;
    }
}
