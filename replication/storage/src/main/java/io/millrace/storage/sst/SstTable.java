package io.millrace.storage.sst;

import io.millrace.coordination.log.PartId;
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

    static final int DATA_RESTART_INTERVAL = 16;
    private static final int SINK_BYTES = 1 << 18;
    public static final int TRAILER_BYTES = 5;
    public static final int NO_COMPRESSION = 0;
    public static final int LZ4 = 4;
    public static final int ZSTD = 7;
    public static final int FOOTER_BYTES_BEFORE_VERSION = 41;
    public static final int FORMAT_VERSION = 5;
    static final long MAGIC = 0x88e241b785f4cff7L;

    private final BlockStorer storer = new BlockStorer();
    private DataBlocks data = new DataBlocks(Map.of(), storer);
    private SstBlock index = new SstBlock(1);
    private byte[] lastKey = new byte[0];

    /** Bytes that the sink does not have yet. */
    private final byte[] pending = new byte[SINK_BYTES];
    private int pendingLength;
    private long fileBytes;

    private long entryCount;
    private long blockCount;
    private long keyBytes;
    private long valueBytes;

    /** Starts a file. */
    public void reset() {
        compressWith(Map.of());
        index.reset();
        lastKey = new byte[0];
        pendingLength = 0;
        fileBytes = 0;
        entryCount = 0;
        blockCount = 0;
        keyBytes = 0;
        valueBytes = 0;
    }

    /** By column id, before the first pair and until the next {@link #reset}; other ids get LZ4. */
    public void compressWith(Map<Integer, ColumnCodec> byColumn) {
        data = new DataBlocks(byColumn, storer);
    }

    /**
     * Adds the next pair.
     *
     * @throws IllegalStateException the key is not greater than the one before
     */
    public void put(byte[] userKey, byte[] value, int length, Sink sink) {
        advanceTo(userKey.clone());
        data.put(userKey, value, length, block -> add(block, sink));
    }

    /** Adds the next pairs, and throws as {@link #put} does. */
    public void putBlock(StoredBlock block, Sink sink) {
        advanceTo(block.lastKey());
        data.flush(before -> add(before, sink));
        add(block, sink);
    }

    private void advanceTo(byte[] key) {
        if (Arrays.compareUnsigned(key, lastKey) <= 0) {
            throw new IllegalStateException("keys of a part's file must ascend: " + Arrays.toString(key) + " after "
                    + Arrays.toString(lastKey));
        }
        lastKey = key;
    }

    private void add(StoredBlock block, Sink sink) {
        StoredBlock.Contents contents = block.contents();
        byte[] key = block.lastKey();
        byte[] handle = appendBlock(block.bytes(), contents.sizeBytes(), sink);
        index.add(key, key.length, handle, handle.length);
        blockCount++;
        entryCount += contents.pairCount();
        keyBytes += contents.keyBytes();
        valueBytes += contents.valueBytes();
    }

    /** Returns the handle. */
    private byte[] write(ByteWriter block, boolean isCompressed, Sink sink) {
        int sizeBytes = storer.store(block, ColumnCodec.LZ4, isCompressed);
        return appendBlock(storer.stored(), sizeBytes, sink);
    }

    private byte[] appendBlock(byte[] stored, int sizeBytes, Sink sink) {
        byte[] handle = handle(fileBytes, sizeBytes - TRAILER_BYTES);
        append(stored, sizeBytes, sink);
        return handle;
    }

    public static int masked(CRC32C sum) {
        return Integer.rotateRight((int) sum.getValue(), 15) + 0xa282ead8;
    }

    private static byte[] handle(long offset, long size) {
        ByteWriter out = new ByteWriter(16);
        SstBlock.varint(offset, out);
        SstBlock.varint(size, out);
        return out.copyBytes();
    }

    private void append(byte[] bytes, int length, Sink sink) {
        if (length > pending.length - pendingLength) {
            drain(sink);
        }
        if (length > pending.length) {
            sink.accept(bytes, length);
        } else {
            System.arraycopy(bytes, 0, pending, pendingLength, length);
            pendingLength += length;
        }
        fileBytes += length;
    }

    private void drain(Sink sink) {
        if (pendingLength > 0) {
            sink.accept(pending, pendingLength);
            pendingLength = 0;
        }
    }

    /** Writes what is left. */
    public void finish(Sink sink) {
        data.flush(block -> add(block, sink));
        long dataBytes = fileBytes;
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
        append(footer.bytes(), footer.length(), sink);
        drain(sink);
    }

    /** Frees the buffers that giant blocks have enlarged, finished or not; {@link #reset} comes next. */
    public void trim() {
        storer.trim();
        if (index.capacityBytes() > BlockStorer.MAX_KEPT_BYTES) {
            index = new SstBlock(1);
        }
    }

    /** Memory that is held. */
    public long capacityBytes() {
        return storer.capacityBytes() + index.capacityBytes() + pending.length;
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
