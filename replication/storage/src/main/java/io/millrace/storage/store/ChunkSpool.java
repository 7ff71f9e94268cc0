package io.millrace.storage.store;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.GranuleWriter;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.sst.BlockStorer;
import io.millrace.storage.sst.DataBlocks;
import io.millrace.storage.sst.SstSink;
import io.millrace.storage.sst.StoredBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps chunks that come granule by granule until they can be written column by column. Those of a small part stay in memory as they are.
 * Those of a larger one are compressed at once into the blocks of its file, which wait in a {@link BlockSpool}. Owned by one thread; close
 * it.
 */
final class ChunkSpool implements GranuleWriter.ChunksAndStreams, AutoCloseable {
    private static final int MEMORY_BYTES = 4 << 20;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Pair(byte[] key, byte[] value) {}

    private final class SpooledColumn {
        final List<Pair> plain = new ArrayList<>();
        final DataBlocks blocks = new DataBlocks(codecs, storer);
        final List<BlockSpool.Place> places = new ArrayList<>();
        final Consumer<StoredBlock> toSpool = block -> places.add(spool.add(block));
        int granule = -1;

        void compressPlain() {
            plain.forEach(pair -> blocks.put(pair.key(), pair.value(), pair.value().length, toSpool));
            plain.clear();
        }
    }

    private final PartId part;
    private final Map<Integer, ColumnCodec> codecs;
    private final BlockSpool spool;
    private final BlockStorer storer = new BlockStorer();
    private final Map<Integer, SpooledColumn> columns = new TreeMap<>();
    private long sizeBytes;

    /** @param codecs those of a part that is not small */
    ChunkSpool(PartStore store, PartId part, Map<Integer, ColumnCodec> codecs) {
        this.part = part;
        this.codecs = codecs;
        this.spool = new BlockSpool(store, part);
    }

    @Override
    public void add(int columnId, byte[] bytes, int length) {
        addStream(columnId, 0, bytes, length);
    }

    @Override
    public void addStream(int columnId, int stream, byte[] bytes, int length) {
        SpooledColumn column = columns.computeIfAbsent(columnId, _ -> new SpooledColumn());
        column.granule += stream == 0 ? 1 : 0;
        byte[] key = PartLayout.key(part, columnId, column.granule, stream);
        boolean wasSmall = sizeBytes <= MEMORY_BYTES;
        sizeBytes += length;
        if (sizeBytes <= MEMORY_BYTES) {
            column.plain.add(new Pair(key, Arrays.copyOf(bytes, length)));
            return;
        }
        if (wasSmall) {
            columns.values().forEach(SpooledColumn::compressPlain);
        }
        column.blocks.put(key, bytes, length, column.toSpool);
    }

    /** The size of all chunks so far, before compression. */
    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Gives all chunks to the sink, in the order of their keys.
     *
     * @param checkpoint runs before each chunk or block; may throw
     */
    void copyTo(SstSink sink, Runnable checkpoint) {
        try (BlockSpool.Reader reader = spool.open()) {
            for (SpooledColumn column : columns.values()) {
                for (Pair pair : column.plain) {
                    checkpoint.run();
                    sink.put(pair.key(), pair.value(), pair.value().length);
                }
                for (BlockSpool.Place place : column.places) {
                    checkpoint.run();
                    sink.putBlock(reader.read(place));
                }
                column.blocks.flush(sink::putBlock);
            }
        }
    }

    @Override
    public void close() {
        spool.close();
    }
}
