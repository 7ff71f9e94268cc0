package io.millrace.storage.part;

/**
 * How a column is to be written. Readers do not need it: each block and each chunk says how it was written.
 *
 * @param level of LZ4HC and ZSTD
 */
public record ColumnCodec(Transform transform, Compression compression, int level) {
    public static final ColumnCodec DEFAULT = new ColumnCodec(Transform.NONE, Compression.DEFAULT, 0);
    public static final ColumnCodec LZ4 = new ColumnCodec(Transform.NONE, Compression.LZ4, 0);
    public static final ColumnCodec ZSTD = new ColumnCodec(Transform.NONE, Compression.ZSTD, 1);

    /** What is tried on numbers before they are compressed. */
    public enum Transform {
        NONE, TRANSPOSE, DELTA, DOUBLE_DELTA, XOR
    }

    /** Of the blocks of the file. DEFAULT is chosen for each part. */
    public enum Compression {
        DEFAULT, NONE, LZ4, LZ4HC, ZSTD
    }

    /** With the compression of {@code usual}, if it names none itself. */
    public ColumnCodec orElse(ColumnCodec usual) {
        return compression == Compression.DEFAULT ? new ColumnCodec(transform, usual.compression, usual.level) : this;
    }
}
