package io.millrace.storage.part;

import io.millrace.coordination.log.PartId;
import java.nio.ByteBuffer;

/** The keys of a part's file and the numbers of its format. */
public final class PartLayout {
    /** Rows of every granule but the last. */
    public static final int GRANULE_ROWS = 8192;
    /** {@code partId(16) | columnId(2) | granule(4)}, big-endian. The key of a stream has two bytes more. */
    public static final int KEY_BYTES = 22;
    /** The column id under which the manifest is stored, as granule 0: after all columns. */
    public static final int MANIFEST_COLUMN_ID = 0xFFFF;
    /** Version of the manifest, the chunk encodings and the content checksum together. */
    static final int FORMAT_VERSION = 1;

    private PartLayout() {}

    public static byte[] key(PartId part, int columnId, int granule) {
        return key(part, columnId, granule, 0);
    }

    /** @param stream 0 for the chunk itself; 1 to 65535 for the streams that follow it */
    public static byte[] key(PartId part, int columnId, int granule, int stream) {
        ByteBuffer key = ByteBuffer.allocate(stream == 0 ? KEY_BYTES : KEY_BYTES + 2);
        key.putLong(part.high()).putLong(part.low()).putShort((short) columnId).putInt(granule);
        return (stream == 0 ? key : key.putShort((short) stream)).array();
    }

    /** The first 16 bytes of every key of the part; no key of the part is below it. */
    public static byte[] keyPrefix(PartId part) {
        byte[] key = new byte[16];
        ByteBuffer.wrap(key).putLong(part.high()).putLong(part.low());
        return key;
    }

    /** Whether two keys of one part are of the same column. */
    public static boolean isSameColumn(byte[] key, byte[] other) {
        return key.length >= KEY_BYTES && other.length >= KEY_BYTES && key[16] == other[16] && key[17] == other[17];
    }

    public static int columnOf(byte[] key) {
        return (key[16] & 0xFF) << 8 | (key[17] & 0xFF);
    }

    public static int granuleOf(byte[] key) {
        return ByteBuffer.wrap(key).getInt(18);
    }

    public static PartId partOf(byte[] key) {
        ByteBuffer b = ByteBuffer.wrap(key);
        return new PartId(b.getLong(), b.getLong());
    }

    public static int granuleCount(long rowCount) {
        return Math.toIntExact((rowCount + GRANULE_ROWS - 1) / GRANULE_ROWS);
    }

    /** Rows of one granule of a part. */
    public static int granuleRows(long rowCount, int granule) {
        return (int) Math.min(GRANULE_ROWS, rowCount - (long) granule * GRANULE_ROWS);
    }
}
