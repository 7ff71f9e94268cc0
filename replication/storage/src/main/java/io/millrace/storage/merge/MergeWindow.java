package io.millrace.storage.merge;

import io.millrace.storage.part.PartLayout;

/** Sums over neighbouring parts, which are added one by one. Owned by one thread. */
final class MergeWindow {
    /** The buffers of one source's decoder. */
    private static final long READER_BYTES = 128 << 10;

    private int count;
    private long fileBytes;
    private long largestFileBytes;
    private long newestMs = Long.MIN_VALUE;
    private long sourceGranuleBytes;
    private long widestGranuleBytes;

    void add(MergeCandidate part) {
        long granuleBytes = part.memoryBytes();
        if (part.rowCount() > PartLayout.GRANULE_ROWS) {
            granuleBytes = Math.ceilDiv(part.memoryBytes(), part.rowCount()) * PartLayout.GRANULE_ROWS;
        }
        count++;
        fileBytes += part.fileBytes();
        largestFileBytes = Math.max(largestFileBytes, part.fileBytes());
        newestMs = Math.max(newestMs, part.sinceMs());
        sourceGranuleBytes += granuleBytes;
        widestGranuleBytes = Math.max(widestGranuleBytes,
                Math.ceilDiv(part.memoryBytes(), Math.max(1, part.rowCount())) * PartLayout.GRANULE_ROWS);
    }

    int count() {
        return count;
    }

    long fileBytes() {
        return fileBytes;
    }

    long largestFileBytes() {
        return largestFileBytes;
    }

    long newestMs() {
        return newestMs;
    }

    /** A granule of each source; the rows being sorted; a granule of the result, in pieces and in one piece. */
    long memoryBytes() {
        return count * READER_BYTES + sourceGranuleBytes + 3 * Math.min(sourceGranuleBytes, widestGranuleBytes);
    }
}
