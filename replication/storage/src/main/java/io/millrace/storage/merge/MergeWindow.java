package io.millrace.storage.merge;

import io.millrace.storage.part.PartLayout;

/** Sums over neighbouring parts, which are added one by one. Owned by one thread. */
final class MergeWindow {
    /** The buffers of one source's decoder. */
    private static final long READER_BYTES = 128 << 10;

    private int count;
    private long fileBytes;
    private long valueBytes;
    private long largestValueBytes;
    private long newestMs = Long.MIN_VALUE;
    private long oldestMs = Long.MAX_VALUE;
    private long sourceGranuleBytes;
    private long widestGranuleBytes;

    void add(MergeCandidate part) {
        long granuleBytes = part.memoryBytes();
        if (part.rowCount() > PartLayout.GRANULE_ROWS) {
            granuleBytes = Math.ceilDiv(part.memoryBytes(), part.rowCount()) * PartLayout.GRANULE_ROWS;
        }
        count++;
        fileBytes += part.fileBytes();
        valueBytes += part.memoryBytes();
        largestValueBytes = Math.max(largestValueBytes, part.memoryBytes());
        newestMs = Math.max(newestMs, part.sinceMs());
        oldestMs = Math.min(oldestMs, part.sinceMs());
        sourceGranuleBytes += Math.max(granuleBytes, part.widestGranuleBytes());
        widestGranuleBytes = Math.max(Math.max(widestGranuleBytes, part.widestGranuleBytes()),
                Math.ceilDiv(part.memoryBytes(), Math.max(1, part.rowCount())) * PartLayout.GRANULE_ROWS);
    }

    int count() {
        return count;
    }

    long fileBytes() {
        return fileBytes;
    }

    long valueBytes() {
        return valueBytes;
    }

    long largestValueBytes() {
        return largestValueBytes;
    }

    long newestMs() {
        return newestMs;
    }

    long oldestMs() {
        return oldestMs;
    }

    /** A granule of each source; the rows being sorted; a granule of the result, in pieces and in one piece. */
    long memoryBytes() {
        return count * READER_BYTES + sourceGranuleBytes + 3 * Math.min(sourceGranuleBytes, widestGranuleBytes);
    }
}
