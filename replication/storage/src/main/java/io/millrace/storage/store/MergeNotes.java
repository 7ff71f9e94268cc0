package io.millrace.storage.store;

/** What the merges on this node have learned of a part. Not durable. For any thread. */
public final class MergeNotes {
    private volatile long widestGranuleBytes;
    private volatile boolean isUnsorted;
    private volatile boolean keepsFailing;

    /** The size in memory of the largest granule that was read; 0 before the first. */
    public long widestGranuleBytes() {
        return widestGranuleBytes;
    }

    public synchronized void noteGranule(long sizeBytes) {
        widestGranuleBytes = Math.max(widestGranuleBytes, sizeBytes);
    }

    /** Whether its rows are not in the order of the sorting key, as this node computes it. */
    public boolean isUnsorted() {
        return isUnsorted;
    }

    public void noteUnsorted() {
        isUnsorted = true;
    }

    public void noteRepeatedFailure() {
        keepsFailing = true;
    }

    /** Whether waiting for its merge may take for ever. */
    public boolean isStuck() {
        return isUnsorted || keepsFailing;
    }
}
