package io.millrace.storage.part;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.TimeType;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of a part without its manifest: its sizes in memory, and the bounds of some columns over all rows. It stays in its
 * encoded form, as a node has one for every part. The layout is in the package's documentation. Immutable.
 */
public final class PartStatistics {
    private static final int MAGIC = 0x5453524D; // "MRST"
    private static final int VERSION = 1;
    private static final int SIZES_AT = 6;
    private static final int COLUMNS_AT = SIZES_AT + 2 * Long.BYTES;
    private static final int MOST_COLUMNS = 16;
    /** For the type and the two values of one column. */
    private static final int MOST_COLUMN_BYTES = 1 << 10;

    private final byte[] bytes;

    private PartStatistics(byte[] bytes) {
        this.bytes = bytes;
    }

    public static PartStatistics of(PartManifest manifest) {
        ByteWriter out = new ByteWriter(256);
        out.i32(MAGIC);
        out.u16(VERSION);
        out.i64(manifest.sizeBytes());
        out.i64(manifest.marks().stream().mapToLong(Column::sizeBytes).sum());
        out.i32(manifest.schemaVersion());
        ChunkEncoder chunks = new ChunkEncoder();
        manifest.columns()
                .stream()
                .filter(column -> column.min() != null && manifest.rowCount() > 0)
                .sorted(Comparator.comparingInt(column -> rank(manifest, column)))
                .limit(MOST_COLUMNS)
                .forEach(column -> writeBounds(column, chunks, out));
        out.appendChecksum();
        return new PartStatistics(out.copyBytes());
    }

    /** Filters that skip whole parts mostly name a key or a time. A column that is no number has bounds only if a key uses it. */
    private static int rank(PartManifest manifest, ManifestColumn column) {
        if (manifest.keyNames().contains(column.name()) || !GranuleStatistics.isKept(column.type(), false)) {
            return 0;
        }
        return TimeType.isTime(TypeTraits.plain(column.type())) ? 1 : 2;
    }

    private static void writeBounds(ManifestColumn column, ChunkEncoder chunks, ByteWriter out) {
        BoundsTree.Level granules = new BoundsTree.Level(Objects.requireNonNull(column.min()),
                Objects.requireNonNull(column.max()), new BitSet());
        BoundsTree.Level whole = BoundsTree.grouped(column.type(), granules, granules.count());
        ColumnBuilder both = column.type().newBuilder(2);
        both.appendFrom(whole.least(), 0);
        both.appendFrom(whole.greatest(), 0);
        ByteWriter bounds = new ByteWriter(64);
        bounds.text(column.type().text());
        chunks.encode(both.build(), bounds);
        if (bounds.length() <= MOST_COLUMN_BYTES) {
            out.u16(column.id());
            out.u16(bounds.length());
            out.raw(bounds.bytes(), 0, bounds.length());
        }
    }

    /** @throws CorruptionException on a wrong magic, version or checksum */
    public static PartStatistics decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (in.i32() != MAGIC || in.u16() != VERSION
                || ByteWriter.checksum(bytes, bytes.length - 4) != new ByteReader(bytes, bytes.length - 4, 4).i32()) {
            throw new CorruptionException("part statistics: wrong magic, version or checksum");
        }
        return new PartStatistics(bytes.clone());
    }

    public byte[] encode() {
        return bytes.clone();
    }

    /** The size of all the part's values in memory, roughly. */
    public long valueBytes() {
        return new ByteReader(bytes, SIZES_AT, Long.BYTES).i64();
    }

    public long markBytes() {
        return new ByteReader(bytes, SIZES_AT + Long.BYTES, Long.BYTES).i64();
    }

    /** Two rows: the least and the greatest value. Null if they are not known, or do not hold for the column as it is now. */
    public @Nullable Column bounds(TableColumn column, ChunkDecoder decoder) {
        ByteReader in = new ByteReader(bytes, COLUMNS_AT, bytes.length - COLUMNS_AT - Integer.BYTES);
        boolean isCurrent = in.i32() >= column.sinceVersion();
        while (isCurrent && in.remaining() > 0) {
            int id = in.u16();
            int length = in.u16();
            if (id == column.id()) {
                DataType stored = ManifestCodec.sharedType(in.text());
                return TableColumn.keepsValues(stored, column.type()) ? decoder.decode(stored, in, 2) : null;
            }
            in.skip(length);
        }
        return null;
    }
}
