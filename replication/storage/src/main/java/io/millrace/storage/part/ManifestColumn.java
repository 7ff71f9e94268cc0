package io.millrace.storage.part;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a part knows of one of its columns.
 *
 * @param checksum     of the column's values
 * @param encodedBytes of all its chunks, before RocksDB compresses them
 * @param sizeBytes    of the values in memory, roughly
 * @param bounds       may read the manifest again
 */
public record ManifestColumn(int id, String name, DataType type, ContentChecksum checksum, long encodedBytes,
        long sizeBytes, Supplier<Bounds> bounds) {
    /** The smallest and the largest value of each granule, or null when not kept. */
    public record Bounds(@Nullable Column min, @Nullable Column max) implements Supplier<Bounds> {
        public long sizeBytes() {
            return (min == null ? 0 : min.sizeBytes()) + (max == null ? 0 : max.sizeBytes());
        }

        @Override
        public Bounds get() {
            return this;
        }
    }

    public ManifestColumn(int id, String name, DataType type, ContentChecksum checksum, long encodedBytes,
            long sizeBytes, @Nullable Column min, @Nullable Column max) {
        this(id, name, type, checksum, encodedBytes, sizeBytes, new Bounds(min, max));
    }

    public @Nullable Column min() {
        return bounds.get().min();
    }

    public @Nullable Column max() {
        return bounds.get().max();
    }
}
