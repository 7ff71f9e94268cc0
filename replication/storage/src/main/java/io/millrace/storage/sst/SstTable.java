package io.millrace.storage.sst;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.PartLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Makes the bytes of a file that RocksDB can take in: its block-based table, version 5. RocksDB's own writer compresses every block,
 * also those that never become smaller, has the file thrown out of the page cache, and must be read again for its checksum.
 *
 * <pre>
 * file       { data block }  index block  properties block  metaindex block  footer
 * block      pairs (see {@link SstBlock}), or their number of bytes (varint) and them compressed
 *            compression(1): 0 none, 4 LZ4, 7 ZSTD   masked CRC32C of all before, compression included(4)
 * handle     offset(varint) size without the last five bytes(varint)
 * data       key sequence 0 and type 1, as one number(8) -> value
 * index      last key of a data block -> its handle
 * properties name -> number as varint, or text, or fixed number
 * metaindex  "rocksdb.properties" -> its handle
 * footer     checksum type(1): 1 CRC32C   handle of the metaindex   handle of the index   zeros up to 41 bytes
 *            version(4) 0x88e241b785f4cff7(8)
 * </pre>
 *
 * Owned by one thread; used again after {@link #reset}, whether it was finished or not.
 */
public final class SstTable {
    /** Takes the file's bytes, one stretch after another; they are the sink's only during the call. */
    @FunctionalInterface
    public interface Sink {
        void accept(byte[] bytes, int length);
    }

    private static final int BLOCK_BYTES = 16 << 10;
    private static final int DATA_RESTART_INTERVAL = 16;
    private static final int SINK_BYTES = 1 << 18;
    /** Larger buffers are not kept from file to file; see {@link #trim}. */
    private static final int MAX_KEPT_BYTES = 8 << 20;
    public static final int TRAILER_BYTES = 5;
    public static final int NO_COMPRESSION = 0;
    public static final int LZ4 = 4;
    public static final int ZSTD = 7;
    public static final int FOOTER_BYTES_BEFORE_VERSION = 41;
    public static final int FORMAT_VERSION = 5;
    static final long MAGIC = 0x88e241b785f4cff7L;
    static final long VALUE_OF_SEQUENCE_0 = 1;
    /** Smaller blocks cost nothing to try. */
    private static final int MIN_SKIPPED_BYTES = 4 << 10;
    private static final int MAX_SKIPPED = 8;

    private final CRC32C crc = new CRC32C();
    private final ByteWriter key = new ByteWriter(64);
    private SstBlock data = new SstBlock(DATA_RESTART_INTERVAL);
    private SstBlock index = new SstBlock(1);
    private byte[] lastKey = new byte[0];

    /** Bytes that the sink does not have yet. */
    private byte[] pending = new byte[2 * SINK_BYTES];
    private int pendingLength;
    /** The offset of {@link #pending} in the file. */
    private long pendingOffset;

    /** Blocks of this column that did not become smaller, since one did. */
    private int failures;
    private int leftToSkip;

    private Map<Integer, ColumnCodec> codecs = Map.of();
    /** The codec of the block that is being filled. */
    private ColumnCodec codec = ColumnCodec.LZ4;
    private long entryCount;
    private long blockCount;
    private long keyBytes;
    private long valueBytes;

    /** Starts a file. */
    public void reset() {
        data.reset();
        index.reset();
        lastKey = new byte[0];
        pendingLength = 0;
        pendingOffset = 0;
        failures = 0;
        leftToSkip = 0;
        entryCount = 0;
        blockCount = 0;
        keyBytes = 0;
        valueBytes = 0;
        codecs = Map.of();
    }

    /** By column id, until the next {@link #reset}; other ids get LZ4. */
    public void compressWith(Map<Integer, ColumnCodec> byColumn) {
        codecs = byColumn;
    }

    /**
     * Adds the next pair.
     *
     * @throws IllegalStateException the key is not greater than the one before
     */
    public void put(byte[] userKey, byte[] value, int length, Sink sink) {
        if (entryCount > 0 && Arrays.compareUnsigned(userKey, lastKey) <= 0) {
            throw new IllegalStateException("keys of a part's file must ascend: " + Arrays.toString(userKey) + " after "
                    + Arrays.toString(lastKey));
        }
        if (!data.isEmpty() && data.sizeBytes() + userKey.length + length > BLOCK_BYTES) {
            flushData(sink);
        }
        if (!PartLayout.isSameColumn(userKey, lastKey)) {
            startColumn(codecs.getOrDefault(PartLayout.columnOf(userKey), ColumnCodec.LZ4), sink);
        }
        key.reset();
        key.raw(userKey, 0, userKey.length);
        key.i64(VALUE_OF_SEQUENCE_0);
        data.add(key.bytes(), key.length(), value, length);
        lastKey = userKey.clone();
        entryCount++;
        keyBytes += key.length();
        valueBytes += length;
        if (data.sizeBytes() >= BLOCK_BYTES) {
            flushData(sink);
        }
    }

    /** Small columns share a block only under plain LZ4, which keeps tiny parts cheap. */
    private void startColumn(ColumnCodec next, Sink sink) {
        if (!data.isEmpty() && !(codec.equals(ColumnCodec.LZ4) && next.equals(ColumnCodec.LZ4))) {
            flushData(sink);
        }
        codec = next;
        failures = 0;
        leftToSkip = 0;
    }

    private void flushData(Sink sink) {
        ByteWriter block = data.finish();
        byte[] handle = write(block,
                codec.compression() != ColumnCodec.Compression.NONE && isWorthTrying(block.length()), sink);
        index.add(lastKey, lastKey.length, handle, handle.length);
        blockCount++;
        data.reset();
    }

    /** A column whose last blocks did not become smaller is tried less and less often. Not so streams, which differ from each other. */
    private boolean isWorthTrying(int length) {
        if (length < MIN_SKIPPED_BYTES || leftToSkip == 0 || codec.transform() != ColumnCodec.Transform.NONE
                || lastKey.length > PartLayout.KEY_BYTES) {
            return true;
        }
        leftToSkip--;
        return false;
    }

    private void tried(int length, boolean isSmaller) {
        if (isSmaller) {
            failures = 0;
        } else if (length >= MIN_SKIPPED_BYTES) {
            leftToSkip = Math.min(1 << failures >> 1, MAX_SKIPPED); // one such block may be an exception
            failures = Math.min(failures + 1, MAX_SKIPPED);
        }
    }

    /** Returns the handle. */
    private byte[] write(ByteWriter block, boolean compressed, Sink sink) {
        int length = block.length();
        makeRoom(BlockCompression.maxLength(length) + 2 * TRAILER_BYTES, sink);
        long offset = pendingOffset + pendingLength;
        int start = pendingLength;
        int size = compressed ? compress(block, start) : 0;
        if (compressed) {
            tried(length, size > 0);
        }
        int type = BlockCompression.isZstd(codec) ? ZSTD : LZ4;
        if (size == 0) {
            System.arraycopy(block.bytes(), 0, pending, start, length);
            size = length;
            type = NO_COMPRESSION;
        }
        pending[start + size] = (byte) type;
        crc.reset();
        crc.update(pending, start, size + 1);
        int masked = masked(crc);
        for (int i = 0; i < Integer.BYTES; i++) {
            pending[start + size + 1 + i] = (byte) (masked >>> 8 * i);
        }
        pendingLength = start + size + TRAILER_BYTES;
        return handle(offset, size);
    }

    public static int masked(CRC32C sum) {
        return Integer.rotateRight((int) sum.getValue(), 15) + 0xa282ead8;
    }

    /** How many bytes it takes at that place; 0 if that is not worth it. */
    private int compress(ByteWriter block, int start) {
        int length = block.length();
        int at = start;
        for (int left = length;; left >>>= 7) {
            pending[at++] = (byte) (left > 0x7F ? left & 0x7F | 0x80 : left);
            if (left <= 0x7F) {
                break;
            }
        }
        int size = at - start + BlockCompression.compress(codec, block.bytes(), 0, length, pending, at);
        // Transformed numbers may be larger than packed ones, so any saving counts.
        int leastSaving = codec.transform() == ColumnCodec.Transform.NONE ? length / 8 : 1;
        return size <= length - leastSaving ? size : 0;
    }

    private static byte[] handle(long offset, long size) {
        ByteWriter out = new ByteWriter(16);
        SstBlock.varint(offset, out);
        SstBlock.varint(size, out);
        return out.copyBytes();
    }

    private void makeRoom(int count, Sink sink) {
        if (pendingLength >= SINK_BYTES || pending.length - pendingLength < count) {
            drain(sink);
        }
        if (pending.length < count) {
            pending = new byte[count > MAX_KEPT_BYTES ? count : count + (count >>> 2)];
        }
    }

    private void drain(Sink sink) {
        if (pendingLength > 0) {
            sink.accept(pending, pendingLength);
            pendingOffset += pendingLength;
            pendingLength = 0;
        }
    }

    /** Writes what is left. */
    public void finish(Sink sink) {
        if (!data.isEmpty()) {
            flushData(sink);
        }
        codec = ColumnCodec.LZ4;
        long dataBytes = pendingOffset + pendingLength;
        ByteWriter indexBlock = index.finish();
        byte[] indexHandle = write(indexBlock, true, sink);
        byte[] propertiesHandle = write(properties(dataBytes, indexBlock.length()), false, sink);
        SstBlock metaindex = new SstBlock(1);
        byte[] name = utf8("rocksdb.properties");
        metaindex.add(name, name.length, propertiesHandle, propertiesHandle.length);
        byte[] metaindexHandle = write(metaindex.finish(), false, sink);
        ByteWriter footer = new ByteWriter(64);
        footer.u8(1);
        footer.raw(metaindexHandle, 0, metaindexHandle.length);
        footer.raw(indexHandle, 0, indexHandle.length);
        while (footer.length() < FOOTER_BYTES_BEFORE_VERSION) {
            footer.u8(0);
        }
        footer.i32(FORMAT_VERSION);
        footer.i64(MAGIC);
        makeRoom(footer.length(), sink);
        System.arraycopy(footer.bytes(), 0, pending, pendingLength, footer.length());
        pendingLength += footer.length();
        drain(sink);
    }

    /** Frees the buffers that giant blocks have enlarged, finished or not; {@link #reset} comes next. */
    public void trim() {
        if (data.capacityBytes() > MAX_KEPT_BYTES) {
            data = new SstBlock(DATA_RESTART_INTERVAL);
        }
        if (index.capacityBytes() > MAX_KEPT_BYTES) {
            index = new SstBlock(1);
        }
        if (pending.length > MAX_KEPT_BYTES) {
            pending = new byte[2 * SINK_BYTES];
        }
    }

    /** Memory that is held. */
    public long capacityBytes() {
        return (long) data.capacityBytes() + index.capacityBytes() + pending.length;
    }

    /**
     * What RocksDB asks of a table that comes from outside. Its identity is the part's, so that all replicas have the same bytes:
     * RocksDB notes it in its own manifest and refuses a file that stands in another's place.
     */
    private ByteWriter properties(long dataBytes, long indexBytes) {
        Map<String, byte[]> all = new TreeMap<>();
        all.put("rocksdb.block.based.table.index.type", fixed32(0)); // binary search
        all.put("rocksdb.block.based.table.prefix.filtering", utf8("0"));
        all.put("rocksdb.block.based.table.whole.key.filtering", utf8("1"));
        all.put("rocksdb.column.family.id", number(Integer.MAX_VALUE)); // none
        all.put("rocksdb.comparator", utf8("leveldb.BytewiseComparator"));
        all.put("rocksdb.compression", utf8("LZ4"));
        all.put("rocksdb.creation.time", number(0));
        all.put("rocksdb.data.block.restart.interval", number(DATA_RESTART_INTERVAL));
        all.put("rocksdb.data.size", number(dataBytes));
        all.put("rocksdb.deleted.keys", number(0));
        all.put("rocksdb.external_sst_file.global_seqno", new byte[Long.BYTES]);
        all.put("rocksdb.external_sst_file.version", fixed32(2));
        all.put("rocksdb.filter.size", number(0));
        all.put("rocksdb.fixed.key.length", number(0));
        all.put("rocksdb.format.version", number(FORMAT_VERSION));
        all.put("rocksdb.index.block.restart.interval", number(1));
        all.put("rocksdb.index.key.is.user.key", number(1));
        all.put("rocksdb.index.size", number(indexBytes + TRAILER_BYTES));
        all.put("rocksdb.index.value.is.delta.encoded", number(0));
        all.put("rocksdb.key.largest.seqno", number(0));
        all.put("rocksdb.key.smallest.seqno", number(0));
        all.put("rocksdb.merge.operands", number(0));
        all.put("rocksdb.num.data.blocks", number(blockCount));
        all.put("rocksdb.num.entries", number(entryCount));
        all.put("rocksdb.num.range-deletions", number(0));
        all.put("rocksdb.oldest.key.time", number(0));
        all.put("rocksdb.raw.key.size", number(keyBytes));
        all.put("rocksdb.raw.value.size", number(valueBytes));
        all.put("rocksdb.tail.start.offset", number(dataBytes));
        if (entryCount > 0) {
            PartId part = PartLayout.partOf(lastKey);
            all.put("rocksdb.creating.db.identity", utf8(part.toString()));
            all.put("rocksdb.creating.session.identity", utf8(session(part)));
            all.put("rocksdb.original.file.number", number(1)); // 0 is none
        }
        SstBlock block = new SstBlock(Integer.MAX_VALUE);
        all.forEach((name, value) -> {
            byte[] bytes = utf8(name);
            block.add(bytes, bytes.length, value, value.length);
        });
        return block.finish();
    }

    /**
     * What RocksDB takes for two numbers, in 20 digits of base 36: 39 bits and two of the 64 in the first 8 digits, the other 62 in the
     * last 12. The second may not be 0.
     */
    private static String session(PartId part) {
        long second = part.low() | 1;
        return base36(part.high() >>> 25 << 2 | second >>> 62, 8) + base36(second & -1L >>> 2, 12);
    }

    private static String base36(long value, int digits) {
        String text = Long.toString(value, 36).toUpperCase(Locale.ROOT);
        return "0".repeat(digits - text.length()) + text;
    }

    private static byte[] number(long value) {
        ByteWriter out = new ByteWriter(16);
        SstBlock.varint(value, out);
        return out.copyBytes();
    }

    private static byte[] fixed32(int value) {
        ByteWriter out = new ByteWriter(16);
        out.i32(value);
        return out.copyBytes();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
