package io.millrace.storage.part;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import org.jspecify.annotations.Nullable;

/** Encodes the granules of one column of a part, and gathers what the manifest says of it. Owned by one thread. */
final class ColumnChunks {
    private final TableColumn column;
    private final ColumnHash hash = new ColumnHash();
    private final @Nullable GranuleStatistics statistics;
    private long encodedBytes;
    private long sizeBytes;

    ColumnChunks(TableLayout layout, TableColumn column, int expectedGranules) {
        this.column = column;
        this.statistics = GranuleStatistics.isKept(column.type(), layout.sortingKey().contains(column.name()))
                ? new GranuleStatistics(column.type(), expectedGranules)
                : null;
    }

    /** The chunk of the next granule; valid until the scratch is used again. */
    ByteWriter encode(Column values, PartScratch scratch) {
        ByteWriter out = scratch.chunk();
        out.reset();
        hash.update(values);
        if (statistics != null) {
            statistics.add(values);
        }
        scratch.encoder().encode(values, out);
        encodedBytes += out.length();
        sizeBytes += sizeBytes(values);
        return out;
    }

    /** Of all rows, also of a constant. */
    static long sizeBytes(Column values) {
        if (!(values instanceof ConstColumn c)) {
            return values.sizeBytes();
        }
        long one = c.single().sizeBytes();
        boolean isShared = c.single() instanceof DictionaryColumn || c.single() instanceof ArrayColumn;
        return one + (c.rowCount() - 1) * (isShared ? 4 : one);
    }

    ManifestColumn finish() {
        return new ManifestColumn(column.id(), column.name(), column.type(), hash.finish(), encodedBytes, sizeBytes,
                statistics == null ? null : statistics.min(), statistics == null ? null : statistics.max());
    }
}
