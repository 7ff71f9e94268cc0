package io.millrace.storage.part;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What a part to be written is.
 *
 * @param tablePartition the id of the PARTITION BY value, which all rows have
 * @param level          0 for an inserted part
 */
public record PartSpec(PartId partId, UUID tableId, String tablePartition, TableLayout layout, int level,
        List<SourceRange> sourceRanges) {
    public PartSpec {
        sourceRanges = List.copyOf(sourceRanges);
        if (tablePartition.isEmpty() || level < 0) {
            throw new IllegalArgumentException("part=" + partId + " partition='" + tablePartition + "' level=" + level);
        }
    }

    /** Whether any column's codec has a transform. */
    public boolean hasTransforms() {
        return layout.columns().stream().anyMatch(column -> column.codec().transform() != ColumnCodec.Transform.NONE);
    }

    /** By column id. {@code usual} is for columns that name no compression. */
    public Map<Integer, ColumnCodec> codecs(ColumnCodec usual) {
        Map<Integer, ColumnCodec> codecs = new HashMap<>();
        layout.columns().forEach(column -> codecs.put(column.id(), column.codec().orElse(usual)));
        return codecs;
    }
}
