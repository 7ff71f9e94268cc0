package io.millrace.storage.table;

import io.millrace.storage.part.PartLayout;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Says what need not be read. It may only say no when no row can match; true is always right. Called before reading, on the
 * scanning thread.
 */
public interface GranulePruner {
    /** Reads everything. */
    GranulePruner NONE = new GranulePruner() {
        @Override
        public boolean mayMatch(VisiblePart part) {
            return true;
        }

        @Override
        public boolean mayMatch(VisiblePart part, int granule) {
            return true;
        }
    };

    /** Those that {@link #mayMatch(VisiblePart)}, in the snapshot's order. A pruner may find them without asking about each. */
    default List<VisiblePart> parts(PartSnapshot snapshot) {
        return snapshot.parts().stream().filter(this::mayMatch).toList();
    }

    /** Those that {@link #mayMatch(VisiblePart, int)}, in order. A pruner may find them without asking about each. */
    default int[] granules(VisiblePart part) {
        return IntStream.range(0, PartLayout.granuleCount(part.fact().rowCount()))
                .filter(granule -> mayMatch(part, granule))
                .toArray();
    }

    /** By table partition, row counts, or what is known before granules are looked at. */
    boolean mayMatch(VisiblePart part);

    /**
     * By the granule's min and max ({@code part.manifest().column(id).min()}, row {@code granule}) and by marks
     * ({@code part.manifest().marks()}: the key's values are between rows {@code granule} and {@code granule + 1}).
     */
    boolean mayMatch(VisiblePart part, int granule);
}
