package io.millrace.database.table.mask;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The masks of one exact set of a table's parts: for each part, the rows that FINAL hides. Immutable. */
public final class TableMasks {
    static final TableMasks NONE = new TableMasks(Map.of());

    private final Map<PartId, PartMask> byPart;
    private final long sizeBytes;

    TableMasks(Map<PartId, PartMask> byPart) {
        this.byPart = byPart;
        this.sizeBytes = byPart.values().stream().mapToLong(PartMask::sizeBytes).sum();
    }

    Set<PartId> parts() {
        return byPart.keySet();
    }

    boolean has(VisiblePart part) {
        return byPart.containsKey(part.partId());
    }

    boolean areFor(List<VisiblePart> parts) {
        return parts.size() == byPart.size() && parts.stream().allMatch(this::has);
    }

    PartMask of(VisiblePart part) {
        return Objects.requireNonNull(byPart.get(part.partId()));
    }

    long sizeBytes() {
        return sizeBytes;
    }

    int shownCount(VisiblePart part, int granule) {
        return PartLayout.granuleRows(part.fact().rowCount(), granule) - of(part).hiddenCount(granule);
    }

    /**
     * Returns a filter of the parts and granules that a scan reads. It skips what {@code other} skips, and also the granules in which FINAL
     * hides every row as deleted or replaced.
     */
    public GranulePruner narrowing(GranulePruner other) {
        return new GranulePruner() {
            @Override
            public List<VisiblePart> parts(PartSnapshot snapshot) {
                return other.parts(snapshot);
            }

            @Override
            public int[] granules(VisiblePart part) {
                return Arrays.stream(other.granules(part)).filter(granule -> shownCount(part, granule) > 0).toArray();
            }

            @Override
            public boolean mayMatch(VisiblePart part) {
                return other.mayMatch(part);
            }

            @Override
            public boolean mayMatch(VisiblePart part, int granule) {
                return shownCount(part, granule) > 0 && other.mayMatch(part, granule);
            }
        };
    }
}
