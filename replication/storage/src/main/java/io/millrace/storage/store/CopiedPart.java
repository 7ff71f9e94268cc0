package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartSpec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/**
 * A part's file, written again under another part id, for another table or another disk. No chunk is decoded. Like a
 * {@link StreamedPart}, it enters the store for one chunk at a time. Used once, by one thread.
 *
 * @param isInsert   whether an insert is known to have written the original
 * @param checkpoint receives roughly how many bytes of the original's file are copied
 */
record CopiedPart(PartStore store, PartDestination destination, PartSpec spec, PartFact original, boolean isInsert,
        LongConsumer checkpoint) {
    private static final int BUFFER_BYTES = 1 << 18;

    /** A part without Kafka offsets and of level 0 may also be a copy of a merged one. */
    CopiedPart(PartStore store, PartDestination destination, PartSpec spec, PartFact original,
            LongConsumer checkpoint) {
        this(store, destination, spec, original, original.level() == 0 && !original.sourceRanges().isEmpty(),
                checkpoint);
    }

    PartFact write(InputStream bytes, BiConsumer<PartManifest, PartFact> onWritten) throws IOException {
        // Not the original's id: that part may be on this node, or on its way here.
        PartId received = new PartId(~spec.partId().high(), spec.partId().low());
        boolean isWritten = false;
        try {
            receive(bytes, received);
            try (PartInput input = new LocalBytes.GatedInput(store,
                    store.inside(() -> store.medium().openPairs(PartDirectory.TMP, received)))) {
                PartManifest manifest = manifestFor(input);
                PartOutput.Finished file = copy(input, manifest);
                PartFact fact = PartFact.inserted(spec.partId(), spec.tablePartition(), manifest.rowCount(),
                        file.sizeBytes(), manifest.contentChecksum(), file.checksum(), manifest.schemaVersion(),
                        spec.sourceRanges()).placed(destination.place());
                onWritten.accept(manifest, fact);
                isWritten = true;
                return fact;
            }
        } finally {
            Preparation.removeUnfinished(store, received);
            if (!isWritten) {
                Preparation.removeUnfinished(store, spec.partId());
            }
        }
    }

    /** The copy has the original's blocks and data version. */
    PartFact write(StoredPart source, BiConsumer<PartManifest, PartFact> onWritten) {
        boolean isWritten = false;
        try (PartInput input = source.openPairs()) {
            PartManifest manifest = manifestFor(input);
            PartOutput.Finished file = copy(input, manifest);
            PartFact fact = new PartFact(spec.partId(), spec.tablePartition(), manifest.rowCount(), file.sizeBytes(),
                    manifest.contentChecksum(), file.checksum(), spec.level(), original.minBlock(), original.maxBlock(),
                    manifest.schemaVersion(), spec.sourceRanges(), original.dataVersion(), destination.place());
            onWritten.accept(manifest, fact);
            isWritten = true;
            return fact;
        } catch (CorruptionException e) {
            throw source.damaged(e);
        } finally {
            if (!isWritten) {
                Preparation.removeUnfinished(store, spec.partId());
            }
        }
    }

    private void receive(InputStream bytes, PartId name) throws IOException {
        byte[] buffer = new byte[Math.clamp(original.sizeBytes(), 1, BUFFER_BYTES)];
        try (IncomingFile file = store.receive(name)) {
            for (int count = bytes.read(buffer); count >= 0; count = bytes.read(buffer)) {
                checkpoint.accept(0);
                file.append(buffer, 0, count);
            }
        }
    }

    private PartManifest manifestFor(PartInput input) {
        PartManifest old = ManifestCodec.decode(firstOf(input, PartLayout.MANIFEST_COLUMN_ID)
                .orElseThrow(() -> new CorruptionException("the file has no manifest of part " + original.partId())));
        if (!old.partId().equals(original.partId()) || old.rowCount() != original.rowCount()
                || !old.contentChecksum().equals(original.contentChecksum())) {
            throw new CorruptionException("expected part=" + original.partId() + " rows=" + original.rowCount()
                    + " content=" + original.contentChecksum() + " actual part=" + old.partId() + " rows="
                    + old.rowCount() + " content=" + old.contentChecksum());
        }
        if (old.schemaVersion() > spec.layout().schemaVersion()) {
            throw new CorruptionException("the part has schema version " + old.schemaVersion() + ", its table only "
                    + spec.layout().schemaVersion());
        }
        return new PartManifest(spec.partId(), spec.tableId(), spec.tablePartition(),
                Math.max(old.schemaVersion(), original.schemaVersion()), spec.level(),
                old.rowCount(), old.columns(), old.keyNames(), old.keyTypes(), old.marks(), old.contentChecksum(),
                spec.sourceRanges());
    }

    private Optional<byte[]> firstOf(PartInput input, int columnId) {
        // Granule numbers sort as unsigned, so -1 comes after all chunks of the column before.
        return input.after(PartLayout.key(original.partId(), columnId - 1, -1))
                .filter(pair -> PartLayout.columnOf(pair.key()) == columnId)
                .map(PartInput.Pair::value);
    }

    private PartOutput.Finished copy(PartInput input, PartManifest manifest) {
        store.reach(PrepareFailpoints.WRITE_BEFORE);
        IndexDirectory indexes = firstOf(input, IndexDirectory.COLUMN_ID).map(IndexDirectory::decode)
                .orElse(IndexDirectory.EMPTY);
        long encodedBytes = manifest.columns().stream().mapToLong(column -> column.encodedBytes()).sum();
        double allBytes = encodedBytes + indexes.indexes().stream().mapToLong(IndexDirectory.Listed::sizeBytes).sum();
        byte[] prefix = PartLayout.keyPrefix(spec.partId());
        return destination.write(spec.partId(), original.sizeBytes(), spec.codecs(usualCodec(indexes, encodedBytes)),
                output -> {
                    long copiedBytes = 0;
                    PartInput.Pair pair = input.after(PartLayout.keyPrefix(original.partId())).orElseThrow();
                    while (PartLayout.columnOf(pair.key()) != PartLayout.MANIFEST_COLUMN_ID) {
                        byte[] key = pair.key().clone();
                        System.arraycopy(prefix, 0, key, 0, prefix.length);
                        output.put(key, pair.value(), pair.value().length);
                        copiedBytes += pair.value().length;
                        checkpoint.accept(Math.round(Math.min(1, copiedBytes / allBytes) * original.sizeBytes()));
                        pair = input.after(pair.key()).orElseThrow();
                    }
                    byte[] last = ManifestCodec.encode(manifest);
                    output.put(PartLayout.key(spec.partId(), PartLayout.MANIFEST_COLUMN_ID, 0), last, last.length);
                });
    }

    /** As the original's writer chose, so that the copy is about as large. */
    private ColumnCodec usualCodec(IndexDirectory indexes, long encodedBytes) {
        boolean isWorthZstd = encodedBytes >= StreamedPart.MIN_ZSTD_BYTES || spec.hasTransforms();
        return indexes.recompression().orElse(isWorthZstd && !isInsert ? ColumnCodec.ZSTD : ColumnCodec.LZ4);
    }
}
