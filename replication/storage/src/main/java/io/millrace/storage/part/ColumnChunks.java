package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import org.jspecify.annotations.Nullable;

/** Encodes the granules of one column of a part, and gathers its metadata for the manifest. Owned by one thread. */
final class ColumnChunks {
    /** Takes the chunk of a granule as stream 0, and then its streams, if it has any. The bytes must be copied. */
    @FunctionalInterface
    interface Sink {
        void add(int stream, ByteWriter bytes);
    }

    private final TableColumn column;
    private final ColumnHash hash = new ColumnHash();
    private final @Nullable GranuleStatistics statistics;
    private long encodedBytes;
    private long sizeBytes;

    ColumnChunks(TableLayout layout, TableColumn column, int expectedGranules) {
        this.column = column;
        this.statistics = GranuleStatistics.isKept(column.type(), layout.isInKey(column))
                ? new GranuleStatistics(column.type(), expectedGranules)
                : null;
    }

    /** Encodes the next granule. */
    void encode(Column values, PartScratch scratch, Sink to) {
        hash.update(values);
        if (statistics != null) {
            statistics.add(values);
        }
        sizeBytes += sizeBytes(values);
        Sink counted = (stream, bytes) -> {
            encodedBytes += bytes.length();
            to.add(stream, bytes);
        };
        if (scratch.splitsJson() && column.type() instanceof JsonType json
                && Allowance.leaving(_ -> 0, () -> SplitChunk.write(json, values, scratch, counted))) {
            return;
        }
        if (scratch.splitsText() && column.type() == StringType.STRING && values instanceof StringColumn strings) {
            TextChunk.write(strings, scratch, counted);
            return;
        }
        ByteWriter out = scratch.chunk();
        out.reset();
        scratch.encoder().encode(values, out);
        counted.add(0, out);
    }

    /** The size of all rows, also for a constant column. */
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
