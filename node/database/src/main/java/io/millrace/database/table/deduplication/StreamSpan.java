package io.millrace.database.table.deduplication;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Locates the rows that one topic partition has in one granule (group of adjacent rows) of the table that stores deduplication keys.
 * {@code firstOffset} and {@code lastOffset} are the Kafka offsets of the first and the last of these rows.
 */
record StreamSpan(int granule, int firstRow, int endRowExclusive, long firstOffset, long lastOffset) {
    /**
     * Returns where each topic partition's rows lie in a part that stores deduplication keys, granule by granule. The map's key is the
     * value of the column {@code stream}, which stands for the topic partition. The part's metadata has each granule's least and greatest
     * values, so only the granules with several topic partitions are read.
     */
    static Map<Long, List<StreamSpan>> allIn(StoredPart part) {
        PartReader reader = part.newOnePassReader();
        PartManifest manifest = reader.manifest();
        ManifestColumn streams = manifest.columns().get(KeyTableRows.STREAM);
        ManifestColumn offsets = manifest.columns().get(KeyTableRows.OFFSET);
        Map<Long, List<StreamSpan>> spans = new HashMap<>();
        BiConsumer<Long, StreamSpan> out = (stream, span) -> spans.computeIfAbsent(stream, _ -> new ArrayList<>())
                .add(span);
        for (int granule = 0; granule < manifest.granuleCount(); granule++) {
            long stream = bound(streams.min(), granule);
            if (stream == bound(streams.max(), granule)) {
                out.accept(stream,
                        new StreamSpan(granule, 0, manifest.granuleRows(granule), bound(offsets.min(), granule),
                                bound(offsets.max(), granule)));
            } else {
                divide(granule, (LongColumn) Columns.full(reader.read(streams.id(), granule)),
                        (LongColumn) Columns.full(reader.read(offsets.id(), granule)), out);
            }
        }
        return spans;
    }

    private static long bound(@Nullable Column bounds, int granule) {
        return ((LongColumn) Objects.requireNonNull(bounds, "a key column without bounds")).valueAt(granule);
    }

    private static void divide(int granule, LongColumn streams, LongColumn offsets, BiConsumer<Long, StreamSpan> out) {
        int first = 0;
        for (int end = 1; end <= streams.rowCount(); end++) {
            if (end == streams.rowCount() || streams.valueAt(end) != streams.valueAt(first)) {
                out.accept(streams.valueAt(first),
                        new StreamSpan(granule, first, end, offsets.valueAt(first), offsets.valueAt(end - 1)));
                first = end;
            }
        }
    }

    int rowCount() {
        return endRowExclusive - firstRow;
    }
}
