package io.millrace.storage.part;

import java.util.List;

/**
 * The metadata of a projection in a part; the layout is in the package's documentation.
 *
 * @param failure    why it could not be made; empty if it was
 * @param pieceRows  the row count of each piece
 */
public record ProjectionManifest(String failure, List<Integer> pieceRows, List<Stored> columns) {

    /** Pieces are sorted each by itself, so a search reads a granule of each. Hence granules are smaller than a table's. */
    public static final int GRANULE_ROWS = 2048;

    private static final int MAGIC = 0x4A50524D; // "MRPJ"
    private static final int VERSION = 1;
    private static final BinaryCodec<ProjectionManifest> BODY = BinaryCodec.of(ProjectionManifest.class);

    /** @param sizeBytes of the values in memory, roughly */
    public record Stored(String name, long sizeBytes, boolean hasBounds) {}

    public ProjectionManifest {
        pieceRows = List.copyOf(pieceRows);
        columns = List.copyOf(columns);
    }

    static ProjectionManifest failed(String reason) {
        return new ProjectionManifest(reason, List.of(), List.of());
    }

    public long rowCount() {
        return pieceRows.stream().mapToLong(Integer::longValue).sum();
    }

    public int granuleCount() {
        return pieceRows.stream().mapToInt(rows -> Math.ceilDiv(rows, GRANULE_ROWS)).sum();
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.i32(MAGIC);
        out.u16(VERSION);
        BODY.write(this, out);
        return out.copyBytes();
    }

    /** A failed one for another magic or version: a part can always be read without its projections. */
    static ProjectionManifest decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (bytes.length < 6 || in.i32() != MAGIC || in.u16() != VERSION) {
            return failed("It was written by a later release");
        }
        ProjectionManifest manifest = BODY.read(in);
        in.expectEnd();
        return manifest;
    }
}
