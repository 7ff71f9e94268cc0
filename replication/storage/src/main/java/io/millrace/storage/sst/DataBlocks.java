package io.millrace.storage.sst;

import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.PartLayout;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Packs ascending pairs of one part into data blocks. Between two calls it holds less than one block of small pairs, so a writer can
 * have one for each column. Owned by one thread.
 */
public final class DataBlocks {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final long VALUE_OF_SEQUENCE_0 = 1;
    /** Smaller blocks cost nothing to try. */
    private static final int MIN_SKIPPED_BYTES = 4 << 10;
    private static final int MAX_SKIPPED = 8;

    private final Map<Integer, ColumnCodec> codecs;
    private final BlockStorer storer;
    private final ByteWriter key = new ByteWriter(64);
    private final SstBlock small = new SstBlock(SstTable.DATA_RESTART_INTERVAL);
    private byte[] lastKey = new byte[0];
    /** The codec of the block that is being filled, and what that block has so far. */
    private ColumnCodec codec = ColumnCodec.LZ4;
    private int pairCount;
    private int keyBytes;
    private int valueBytes;
    /** Blocks of this column that did not become smaller, since one did. */
    private int failures;
    private int leftToSkip;

    /**
     * @param codecs by column id; other ids get LZ4
     * @param storer may serve others between two calls
     */
    public DataBlocks(Map<Integer, ColumnCodec> codecs, BlockStorer storer) {
        this.codecs = codecs;
        this.storer = storer;
    }

    /** @param sink gets the blocks that are full. Their bytes are its own only during the call */
    public void put(byte[] userKey, byte[] value, int length, Consumer<StoredBlock> sink) {
        if (small.sizeBytes() + userKey.length + length > BLOCK_BYTES) {
            flush(sink);
        }
        if (!PartLayout.isSameColumn(userKey, lastKey)) {
            startColumn(codecs.getOrDefault(PartLayout.columnOf(userKey), ColumnCodec.LZ4), sink);
        }
        key.reset();
        key.raw(userKey, 0, userKey.length);
        key.i64(VALUE_OF_SEQUENCE_0);
        SstBlock block = userKey.length + length > BLOCK_BYTES ? storer.largeBlock() : small;
        block.add(key.bytes(), key.length(), value, length);
        lastKey = userKey.clone();
        pairCount++;
        keyBytes += key.length();
        valueBytes += length;
        if (block.sizeBytes() >= BLOCK_BYTES) {
            store(block, sink);
        }
    }

    /** Small columns share a block only under plain LZ4, which keeps tiny parts cheap. */
    private void startColumn(ColumnCodec next, Consumer<StoredBlock> sink) {
        if (!(codec.equals(ColumnCodec.LZ4) && next.equals(ColumnCodec.LZ4))) {
            flush(sink);
        }
        codec = next;
        failures = 0;
        leftToSkip = 0;
    }

    /** Ends the block that is being filled, if there is one. */
    public void flush(Consumer<StoredBlock> sink) {
        if (!small.isEmpty()) {
            store(small, sink);
        }
    }

    private void store(SstBlock block, Consumer<StoredBlock> sink) {
        ByteWriter pairs = block.finish();
        int length = pairs.length();
        boolean isTried = codec.compression() != ColumnCodec.Compression.NONE && isWorthTrying(length);
        int sizeBytes = storer.store(pairs, codec, isTried);
        if (isTried) {
            tried(length, sizeBytes - SstTable.TRAILER_BYTES < length);
        }
        StoredBlock.Contents contents = new StoredBlock.Contents(sizeBytes, pairCount, keyBytes, valueBytes);
        block.reset();
        pairCount = 0;
        keyBytes = 0;
        valueBytes = 0;
        sink.accept(new StoredBlock(lastKey, storer.stored(), contents));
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
}
