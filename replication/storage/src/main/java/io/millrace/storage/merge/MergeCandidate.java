package io.millrace.storage.merge;

import io.millrace.storage.table.VisiblePart;

/**
 * What the policy knows of a part.
 *
 * @param fileBytes   the size of its file
 * @param memoryBytes the size of all its values in memory, roughly
 * @param sinceMs     when it appeared
 * @param widestGranuleBytes the largest granule that an earlier merge met, in memory; 0 if none has read the part
 */
public record MergeCandidate(long rowCount, long fileBytes, long memoryBytes, long sinceMs, long widestGranuleBytes) {
    public static MergeCandidate of(VisiblePart part) {
        return new MergeCandidate(part.fact().rowCount(), part.fact().sizeBytes(), part.stored().valueBytes(),
                part.changedAtMs(), part.stored().mergeNotes().widestGranuleBytes());
    }
}
