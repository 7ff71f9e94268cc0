package io.millrace.storage.part;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.values.column.Column;
import java.util.HashMap;
import java.util.Map;

/**
 * Compares the values that are decoded from a part with the checksums in its manifest, as the part is read from its first granule to its
 * last. The checksums of the file cover only the encoded bytes. A decoder that a bug or the JIT compiler has broken passes them, and a merge
 * would store its wrong values on all replicas under a new checksum. Owned by one thread at a time.
 */
public final class ContentCheck {
    private static final class Progress {
        private final ColumnHash hash = new ColumnHash();
        private int nextGranule;
    }

    private final Map<Integer, Progress> byColumnId = new HashMap<>();

    /** The first granule of the column that was not read yet. */
    int nextGranule(ManifestColumn column) {
        Progress progress = byColumnId.get(column.id());
        return progress == null ? 0 : progress.nextGranule;
    }

    /**
     * Takes the {@linkplain #nextGranule next granule} of a column.
     *
     * @throws CorruptionException at the last granule, if the values are not those that were written
     */
    void add(PartManifest part, ManifestColumn column, Column values) {
        Progress progress = byColumnId.computeIfAbsent(column.id(), _ -> new Progress());
        progress.hash.update(values);
        if (++progress.nextGranule == part.granuleCount()) {
            require(part, column, progress.hash.finish());
        }
    }

    static void require(PartManifest part, ManifestColumn column, ContentChecksum actual) {
        if (!actual.equals(column.checksum())) {
            throw new CorruptionException("part=" + part.partId() + " column=" + column.name()
                    + ": content checksum expected=" + column.checksum() + " actual=" + actual
                    + "; fetch or restore the part");
        }
    }
}
