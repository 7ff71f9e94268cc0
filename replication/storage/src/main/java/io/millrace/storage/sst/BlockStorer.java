package io.millrace.storage.sst;

import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import java.util.zip.CRC32C;

/** Compresses blocks and adds their trailers, in memory that it uses again. Owned by one thread. */
public final class BlockStorer {
    /** Larger buffers are not kept from file to file. */
    static final int MAX_KEPT_BYTES = 8 << 20;

    private final CRC32C crc = new CRC32C();
    private SstBlock large = new SstBlock(SstTable.DATA_RESTART_INTERVAL);
    private byte[] stored = new byte[0];

    /** Empty; for a pair that fills a block alone. */
    SstBlock largeBlock() {
        large.reset();
        return large;
    }

    /** What {@link #store} made last. */
    byte[] stored() {
        return stored;
    }

    /** Returns the size with the trailer. The block stays as it is if compressing it does not pay. */
    int store(ByteWriter block, ColumnCodec codec, boolean triesCompression) {
        int length = block.length();
        int room = BlockCompression.maxLength(length) + 2 * SstTable.TRAILER_BYTES;
        if (stored.length < room) {
            stored = new byte[room > MAX_KEPT_BYTES ? room : room + (room >>> 2)];
        }
        int size = triesCompression ? compress(block, codec) : 0;
        int type = BlockCompression.isZstd(codec) ? SstTable.ZSTD : SstTable.LZ4;
        if (size == 0) {
            System.arraycopy(block.bytes(), 0, stored, 0, length);
            size = length;
            type = SstTable.NO_COMPRESSION;
        }
        stored[size] = (byte) type;
        crc.reset();
        crc.update(stored, 0, size + 1);
        int masked = SstTable.masked(crc);
        for (int i = 0; i < Integer.BYTES; i++) {
            stored[size + 1 + i] = (byte) (masked >>> 8 * i);
        }
        return size + SstTable.TRAILER_BYTES;
    }

    /** How many bytes it takes; 0 if that is not worth it. */
    private int compress(ByteWriter block, ColumnCodec codec) {
        int length = block.length();
        int at = 0;
        for (int left = length;; left >>>= 7) {
            stored[at++] = (byte) (left > 0x7F ? left & 0x7F | 0x80 : left);
            if (left <= 0x7F) {
                break;
            }
        }
        int size = at + BlockCompression.compress(codec, block.bytes(), 0, length, stored, at);
        // Transformed numbers may be larger than packed ones, so any saving counts.
        int leastSaving = codec.transform() == ColumnCodec.Transform.NONE ? length / 8 : 1;
        return size <= length - leastSaving ? size : 0;
    }

    /** Frees the buffers that giant blocks have enlarged. */
    public void trim() {
        if (large.capacityBytes() > MAX_KEPT_BYTES) {
            large = new SstBlock(SstTable.DATA_RESTART_INTERVAL);
        }
        if (stored.length > MAX_KEPT_BYTES) {
            stored = new byte[0];
        }
    }

    long capacityBytes() {
        return (long) large.capacityBytes() + stored.length;
    }
}
