package io.millrace.storage.table;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.store.StoredPart;
import java.util.Optional;

/**
 * A part that queries read.
 *
 * @param fact        as the log has it, with block numbers
 * @param origin      the replica that had the file first
 * @param changedAtMs when its state last changed
 */
public record VisiblePart(StoredPart stored, PartFact fact, String origin, long changedAtMs) {
    public PartId partId() {
        return fact.partId();
    }

    /** {@code <partition>_<min>_<max>_<level>}. */
    public String name() {
        return fact.name();
    }

    /** Row counts, columns, and min, max and marks for pruning. */
    public PartManifest manifest() {
        return stored.manifest();
    }

    /** Empty if the part was written without it. */
    public Optional<ProjectionRows> readProjection(ProjectionRecipe projection) {
        return stored.readIndexes().find(projection).map(listed -> new ProjectionRows(listed, stored::readSummary));
    }

    /** The rows of some of its granules. It does not need the manifest. */
    public long rowCount(int[] granules) {
        long count = 0;
        for (int granule : granules) {
            count += Math.min(PartLayout.GRANULE_ROWS, fact().rowCount() - (long) granule * PartLayout.GRANULE_ROWS);
        }
        return count;
    }
}
