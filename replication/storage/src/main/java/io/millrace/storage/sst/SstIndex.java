package io.millrace.storage.sst;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Which data block of a part's file has which keys, and where it lies. It takes 16 bytes for each block. Immutable. */
public final class SstIndex {
    private static final int OBJECT_BYTES = 160;

    private final PartId part;
    private final long[] lastRanks;
    /** The offset of each block, and then where the last one ends. */
    private final long[] offsets;
    private final int firstTailBlock;

    private SstIndex(PartId part, SstPairs handles, long dataBytes) {
        this.part = part;
        this.lastRanks = new long[handles.count()];
        this.offsets = new long[handles.count() + 1];
        for (int block = 0; block < lastRanks.length; block++) {
            lastRanks[block] = handles.rankAt(block);
            ByteBuffer handle = handles.sliceValue(block);
            long offset = SstPairs.varint(handle);
            long size = SstPairs.varint(handle);
            if (offset != offsets[block] || size < 0 || size > Integer.MAX_VALUE / 2) {
                throw new CorruptionException("its index has a block of " + size + " bytes at " + offset);
            }
            offsets[block + 1] = offset + size + SstTable.TRAILER_BYTES;
        }
        if (offsets[lastRanks.length] != dataBytes || lastRanks.length == 0
                || lastRanks[lastRanks.length - 1] != SstPairs.rank(PartLayout.MANIFEST_COLUMN_ID, 0, 0)) {
            throw new CorruptionException("its index does not end with the manifest");
        }
        this.firstTailBlock = blockOf(SstPairs.rank(IndexDirectory.COLUMN_ID, 0, 0));
    }

    /**
     * Compares the checksums of all blocks after the data.
     *
     * @param end the last bytes of the file, at least from {@link SstFooter#indexOffset} on
     * @throws CorruptionException when they are damaged, or not the part's
     */
    public static SstIndex read(PartId part, byte[] end, long fileBytes) {
        SstFooter footer = SstFooter.read(end, fileBytes);
        long start = fileBytes - end.length;
        if (footer.indexOffset() < start) {
            throw new CorruptionException("its index begins at " + footer.indexOffset() + ", before its tail");
        }
        int index = (int) (footer.indexOffset() - start);
        int properties = (int) (footer.propertiesOffset() - start);
        int metaindex = (int) (footer.metaindexOffset() - start);
        SstPairs.verify(end, properties, metaindex - properties);
        SstPairs.verify(end, metaindex, end.length - SstFooter.BYTES - metaindex);
        return new SstIndex(part, SstPairs.ofIndex(end, index, properties - index, part), footer.indexOffset());
    }

    public int blockCount() {
        return lastRanks.length;
    }

    /** The block that has the key of this rank, if any has; {@link #blockCount} after the last key. */
    public int blockOf(long rank) {
        int found = Arrays.binarySearch(lastRanks, rank);
        return found >= 0 ? found : -found - 1;
    }

    public long lastRank(int block) {
        return lastRanks[block];
    }

    /** @param block up to {@link #blockCount}, for the end of the data */
    public long offset(int block) {
        return offsets[block];
    }

    /** With its trailer. */
    public int sizeBytes(int block) {
        return (int) (offsets[block + 1] - offsets[block]);
    }

    /** About how many bytes of the file each of these columns takes. A block that columns share counts for the last of them. */
    public long[] blockBytes(List<Integer> columnIds) {
        return columnIds.stream()
                .mapToLong(
                        id -> offset(blockOf(SstPairs.rank(id + 1, 0, 0))) - offset(blockOf(SstPairs.rank(id, 0, 0))))
                .toArray();
    }

    public int firstTailBlock() {
        return firstTailBlock;
    }

    /**
     * @param stored has the block's {@link #sizeBytes} at {@code from}. The result may share it
     * @throws CorruptionException when they are damaged, or those of another block
     */
    public SstPairs decode(int block, byte[] stored, int from) {
        try {
            SstPairs pairs = SstPairs.ofData(stored, from, sizeBytes(block), part);
            if (pairs.count() == 0 || pairs.rankAt(pairs.count() - 1) != lastRanks[block]) {
                throw new CorruptionException("a block is not the one that the index names");
            }
            return pairs;
        } catch (CorruptionException e) {
            throw new CorruptionException("at byte " + offsets[block] + " " + e.getMessage(), e);
        }
    }

    public long heapBytes() {
        return OBJECT_BYTES + 16L * offsets.length;
    }
}
