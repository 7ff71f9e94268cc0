package io.millrace.storage.merge;

import io.millrace.storage.table.VisiblePart;

/**
 * What the policy knows of a part.
 *
 * @param fileBytes   the size of its file
 * @param memoryBytes the size of all its values in memory, roughly
 * @param sinceMs     when it appeared
 */
public record MergeCandidate(long rowCount, long fileBytes, long memoryBytes, long sinceMs) {
    public static MergeCandidate of(VisiblePart part) {
        return new MergeCandidate(part.fact().rowCount(), part.fact().sizeBytes(), part.manifest().sizeBytes(),
                part.changedAtMs());
    }
}
