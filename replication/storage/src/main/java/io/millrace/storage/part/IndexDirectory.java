package io.millrace.storage.part;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The skip indexes and projections that one part has; the layout is in the package's documentation. */
public record IndexDirectory(List<Listed> indexes) {

    /** The column id under which the directory is stored, as granule 0. */
    public static final int COLUMN_ID = 0xFFFE;
    public static final int FIRST_INDEX_ID = 0xF000;
    public static final int MAX_INDEXES = COLUMN_ID - FIRST_INDEX_ID;
    public static final int IDS_OF_A_PROJECTION = 2;
    public static final IndexDirectory EMPTY = new IndexDirectory(List.of());

    private static final int MAGIC = 0x5849524D; // "MRIX"
    private static final int VERSION = 1;
    private static final String OF_A_PROJECTION = "PROJECTION ";
    private static final String OF_A_RECOMPRESSION = "RECOMPRESS ";

    /**
     * @param columnId  the summaries, or the rows of a projection, are the chunks of this id
     * @param sizeBytes of all its chunks, before compression
     */
    public record Listed(String signature, int columnId, long sizeBytes) {
        public boolean isProjection() {
            return signature.startsWith(OF_A_PROJECTION);
        }
    }

    public IndexDirectory {
        indexes = List.copyOf(indexes);
    }

    public Optional<Listed> find(IndexRecipe index) {
        return find(index.signature());
    }

    public Optional<Listed> find(ProjectionRecipe projection) {
        return find(signatureOf(projection));
    }

    /** The signature of the index without rows by which a TTL marks a part that it has compressed again. */
    public static String signatureOf(ColumnCodec recompression) {
        return OF_A_RECOMPRESSION + recompression.compression() + " " + recompression.level();
    }

    /** What a TTL has compressed the part with, if it has. */
    public Optional<ColumnCodec> recompression() {
        return indexes.stream()
                .filter(listed -> listed.signature().startsWith(OF_A_RECOMPRESSION))
                .map(listed -> listed.signature().split(" ", -1))
                .map(words -> new ColumnCodec(ColumnCodec.Transform.NONE, ColumnCodec.Compression.valueOf(words[1]),
                        Integer.parseInt(words[2])))
                .findFirst();
    }

    private Optional<Listed> find(String signature) {
        return indexes.stream().filter(listed -> listed.signature().equals(signature)).findFirst();
    }

    static String signatureOf(ProjectionRecipe projection) {
        return OF_A_PROJECTION + projection.signature();
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.i32(MAGIC);
        out.u16(VERSION);
        out.i32(indexes.size());
        for (Listed index : indexes) {
            out.text(index.signature());
            out.u16(index.columnId());
            out.i64(index.sizeBytes());
        }
        return out.copyBytes();
    }

    /** Empty for another magic or version: a part can always be read without its indexes. */
    public static IndexDirectory decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (bytes.length < 6 || in.i32() != MAGIC || in.u16() != VERSION) {
            return EMPTY;
        }
        List<Listed> indexes = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            indexes.add(new Listed(in.text(), in.u16(), in.i64()));
        }
        in.expectEnd();
        return new IndexDirectory(indexes);
    }
}
