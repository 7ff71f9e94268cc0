package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.SortKey;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of one block on their way in, for any number of tables: {@link #write} each, then {@link #ingest} all in one call.
 * What was not ingested is removed by {@link #close}. Owned by one thread.
 */
public final class Preparation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Preparation.class);

    private record Written(PartManifest manifest, PartFact fact) {}

    private final PartStore store;
    private final String token;
    /** Memory that is reused from block to block. */
    private final PartScratch scratch;
    private final PartDestination destination;
    private final List<Written> written = new ArrayList<>();
    private final List<PartId> unsynced = new ArrayList<>();
    private boolean isDone;

    Preparation(PartStore store, String token, PartScratch scratch, Optional<ColdPlace> place) {
        this.store = store;
        this.token = token;
        this.scratch = scratch;
        this.destination = new PartDestination(store, place);
    }

    /**
     * Sorts {@code rows[0, rowCount)} of the block (all of it when {@code rows} is null) and writes them as one part's file.
     * // step 1
     *
     * @return the fact for the log, block numbers still to come
     * @throws RetriableException when the disk is full or fails
     */
    public PartFact write(PartSpec spec, Block block, SortKey key, int @Nullable [] rows, int rowCount) {
        if (destination.place().isPresent()) {
            throw new IllegalStateException("an insert never writes to a cold disk");
        }
        scratch.splitJson(true);
        store.reach(PrepareFailpoints.WRITE_BEFORE);
        store.enter();
        try {
            PartManifest manifest;
            PartOutput.Finished file;
            try (Allowance pieceMemory = store.newPieceMemory();
                    PartOutput output = store.medium().create(spec.partId())) {
                scratch.holdPiecesIn(pieceMemory);
                Map<Integer, ColumnCodec> codecs = spec.codecs(ColumnCodec.LZ4);
                output.compressWith(codecs);
                manifest = PooledColumns.pays(store.pool(), block, rowCount)
                        ? PartWriter.write(spec, block, key, rows, rowCount, output, scratch,
                                new PooledColumns(store, codecs, output))
                        : PartWriter.write(spec, block, key, rows, rowCount, output, scratch);
                file = output.finishUnsynced();
            }
            PartFact fact = PartFact.inserted(spec.partId(), spec.tablePartition(), manifest.rowCount(),
                    file.sizeBytes(), manifest.contentChecksum(), file.checksum(), manifest.schemaVersion(),
                    manifest.sourceRanges());
            note(manifest, fact);
            unsynced.add(fact.partId());
            store.reach(PrepareFailpoints.WRITE_AFTER);
            return fact;
        } catch (RuntimeException e) {
            deleteQuietly(store, spec.partId());
            throw e;
        } finally {
            store.exit();
        }
    }

    /** Starts a part whose rows come in order, granule by granule. Once finished it is ingested with the others. */
    public StreamedPart stream(PartSpec spec) {
        return new StreamedPart(store, destination, spec, this::note);
    }

    private void note(PartManifest manifest, PartFact fact) {
        written.add(new Written(manifest, fact));
    }

    /**
     * Writes the file of a part of another table, or of another cluster, again as this part. Its chunks stay as they are, so its table
     * must have the same column ids and schema versions. It is ingested with the others. // step 1
     *
     * @param original   what the log said of the file
     * @param checkpoint runs often, outside of the store; may throw
     * @throws CorruptionException when the file is not that part
     * @throws RetriableException  when the disk is full or fails, or the store is closed
     */
    public PartFact copy(PartSpec spec, PartFact original, InputStream file, Runnable checkpoint) throws IOException {
        return new CopiedPart(store, destination, spec, original, _ -> checkpoint.run()).write(file, this::note);
    }

    /**
     * Writes a part of this node again under another id, with the same blocks and data version. // step 1
     *
     * @param original the source's fact in the part set
     * @param source   the caller holds a reference
     * @param onCopied is called often, outside of the store, with roughly how many bytes of the source's file are copied; may throw
     * @throws CorruptionException when a local source is damaged; it is quarantined then
     */
    public void copy(PartSpec spec, PartFact original, StoredPart source, LongConsumer onCopied) {
        new CopiedPart(store, destination, spec, original, onCopied).write(source, this::note);
    }

    /**
     * The same for a part that an insert or a merge has written for another table with the same columns. The copy has no block number yet.
     * It gets the present schema version, so that a replica which lacks one of its columns does not merge it.
     */
    public PartFact copyAsNew(PartSpec spec, StoredPart source, Runnable checkpoint) {
        PartFact old = source.fact();
        PartFact unnumbered = PartFact.inserted(old.partId(), old.tablePartition(), old.rowCount(), old.sizeBytes(),
                old.contentChecksum(), old.fileChecksum(), spec.layout().schemaVersion(), List.of());
        return new CopiedPart(store, destination, spec, unnumbered, old.level() == 0 && !old.isCold(),
                _ -> checkpoint.run())
                .write(source, this::note);
    }

    /**
     * Gives every file its name in the store and records the parts as prepared, synced. The caller gets one reference
     * to each. Of uploaded parts it takes in the tails instead. // steps 2 to 4
     *
     * @throws RetriableException when the disk is full or fails; nothing is left then
     */
    public List<StoredPart> ingest() {
        List<StoredPart> parts = new ArrayList<>();
        if (!written.isEmpty()) {
            try {
                StoreBatch batch = new StoreBatch();
                takeIn(parts, batch);
                parts.forEach(part -> batch.putPart(
                        new PartRecord(part.tableId(), part.fact(), PartState.PREPARED, token, "", store.nowMs())));
                store.commit(batch);
            } catch (RuntimeException e) {
                parts.forEach(StoredPart::doom);
                parts.forEach(StoredPart::release);
                throw e;
            }
            store.reach(PrepareFailpoints.RECORD_AFTER);
        }
        isDone = true;
        return parts;
    }

    private void takeIn(List<StoredPart> parts, StoreBatch batch) {
        if (destination.place().isPresent()) {
            written.forEach(each -> parts.add(store.coldParts().takeIn(each.manifest().tableId(), each.fact())));
            return;
        }
        if (unsynced.size() == written.size()
                && store.unsynced().admits(written.stream().mapToLong(each -> each.fact().sizeBytes()).sum())) {
            store.imports().takeInUnsynced(unsynced, batch);
        } else {
            store.runInside(() -> unsynced.forEach(part -> store.medium().sync(PartDirectory.TMP, part)));
            store.imports().link(written.stream().map(each -> each.fact().partId()).toList());
        }
        written.forEach(each -> parts.add(store.remember(each.fact(), each.manifest())));
    }

    private static void deleteQuietly(PartStore store, PartId part) {
        try {
            store.medium().delete(PartDirectory.TMP, part);
        } catch (RetriableException e) {
            // It has no record, so the next start removes it.
            LOG.warn("cannot remove the unfinished file of part {}: {}", part, e.getMessage());
        }
    }

    @Override
    public void close() {
        if (!isDone) {
            written.forEach(each -> removeUnfinished(store, each.fact().partId()));
            isDone = true;
        }
        destination.close();
        store.giveBack(scratch);
    }

    static void removeUnfinished(PartStore store, PartId part) {
        try {
            store.enter();
        } catch (RetriableException e) {
            LOG.debug("the store is closed; its next start removes the unfinished files", e);
            return;
        }
        try {
            deleteQuietly(store, part);
        } finally {
            store.exit();
        }
    }
}
