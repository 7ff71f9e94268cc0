package io.millrace.storage.store;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.GranuleWriter;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A part that is written from a stream of sorted granules. It enters the store for one write at a time, so the store can close
 * in between; the next write then fails. Owned by one thread; close it.
 */
public final class StreamedPart implements AutoCloseable {
    /** A smaller part is soon merged again, or too small to matter. */
    static final int MIN_ZSTD_BYTES = 1 << 20;

    private final PartStore store;
    private final PartDestination destination;
    private final PartSpec spec;
    private final BiConsumer<PartManifest, PartFact> onWritten;
    private final Allowance pieceMemory;
    private final GranuleWriter writer;
    private final ChunkSpool spool;
    private boolean hasUnfinishedFile;

    StreamedPart(PartStore store, PartDestination destination, PartSpec spec,
            BiConsumer<PartManifest, PartFact> onWritten) {
        this.store = store;
        this.destination = destination;
        this.spec = spec;
        this.onWritten = onWritten;
        this.pieceMemory = store.newPieceMemory();
        this.writer = new GranuleWriter(spec, spec.hasTransforms(), pieceMemory);
        writer.splitText(store.hasSecondLayout());
        this.spool = new ChunkSpool(store, spec.partId(), spec.codecs(ColumnCodec.ZSTD));
    }

    /**
     * See {@link GranuleWriter#add}.
     *
     * @throws RetriableException when the disk is full or fails, or the store is closed
     */
    public void addGranule(Block granule, SortKey key) {
        writer.add(granule, key, spool);
    }

    public long rowCount() {
        return writer.rowCount();
    }

    /**
     * Writes the part's file, synced, and hands it to the preparation. // step 1
     *
     * @param checkpoint runs before each chunk, outside of the store; may throw
     * @throws RetriableException when the disk is full or fails, or the store is closed
     */
    public PartFact finish(long minBlock, long maxBlock, Runnable checkpoint) {
        writer.endIndexes(spool);
        store.reach(PrepareFailpoints.WRITE_BEFORE);
        hasUnfinishedFile = true;
        // Transforms were chosen by what ZSTD makes of them.
        boolean isWorthZstd = spool.sizeBytes() >= MIN_ZSTD_BYTES || spec.hasTransforms();
        List<PartManifest> ended = new ArrayList<>(1);
        PartOutput.Finished file = destination.write(spec.partId(), spool.sizeBytes(),
                spec.codecs(isWorthZstd ? ColumnCodec.ZSTD : ColumnCodec.LZ4), output -> {
                    spool.copyTo(output, checkpoint);
                    spool.close();
                    checkpoint.run();
                    ended.add(writer.finish(output));
                });
        PartManifest manifest = ended.getFirst();
        PartFact fact = new PartFact(spec.partId(), spec.tablePartition(), manifest.rowCount(), file.sizeBytes(),
                manifest.contentChecksum(), file.checksum(), spec.level(), minBlock, maxBlock, manifest.schemaVersion(),
                manifest.sourceRanges()).placed(destination.place());
        onWritten.accept(manifest, fact);
        hasUnfinishedFile = false;
        store.reach(PrepareFailpoints.WRITE_AFTER);
        return fact;
    }

    @Override
    public void close() {
        pieceMemory.close();
        spool.close();
        if (hasUnfinishedFile) {
            hasUnfinishedFile = false;
            Preparation.removeUnfinished(store, spec.partId());
        }
    }
}
