package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.medium.NamedPartFiles;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import java.util.UUID;

/**
 * A part's file that came from elsewhere: nothing of it is trusted before its bytes and blocks are checked. That its content is what its
 * checksum says follows from the bytes: they are those that the writer wrote, hashed and named in the log together with the content's
 * checksum. To decode them all once more would cost a replica more than everything else it does.
 *
 * @param directory where the file is
 */
record ReceivedFile(NamedPartFiles medium, PartDirectory directory) {
    /** @throws CorruptionException when it is not the part that the fact describes */
    PartManifest verify(UUID tableId, PartFact expected) {
        verifyBytes(expected);
        try (PartInput pairs = medium.openPairs(directory, expected.partId())) {
            return verifyBlocks(pairs, tableId, expected);
        }
    }

    /** As {@link #verify}, for a file that was here and looked damaged: its content is decoded and compared as well. */
    PartManifest verifyWithContent(UUID tableId, PartFact expected) {
        verifyBytes(expected);
        try (PartInput pairs = medium.openPairs(directory, expected.partId())) {
            PartManifest manifest = verifyBlocks(pairs, tableId, expected);
            new PartReader(manifest, pairs).verify();
            return manifest;
        }
    }

    private static PartManifest verifyBlocks(PartInput pairs, UUID tableId, PartFact expected) {
        pairs.verify();
        return checked(ManifestCodec.decode(pairs.chunk(expected.partId(), PartLayout.MANIFEST_COLUMN_ID, 0)), tableId,
                expected);
    }

    /** @throws CorruptionException when it is not the manifest of the part that the fact describes */
    static PartManifest checked(PartManifest manifest, UUID tableId, PartFact expected) {
        if (!manifest.tableId().equals(tableId) || !manifest.partId().equals(expected.partId())
                || manifest.rowCount() != expected.rowCount()
                || !manifest.contentChecksum().equals(expected.contentChecksum())) {
            throw new CorruptionException("part=" + expected.partId() + " table=" + tableId + ": expected rows="
                    + expected.rowCount() + " content=" + expected.contentChecksum() + " actual part="
                    + manifest.partId() + " table=" + manifest.tableId() + " rows=" + manifest.rowCount()
                    + " content=" + manifest.contentChecksum());
        }
        return manifest;
    }

    private void verifyBytes(PartFact expected) {
        try (PartFile file = medium.open(directory, expected.partId())) {
            long size = file.sizeBytes();
            String checksum = file.checksum();
            if (size != expected.sizeBytes() || !checksum.equals(expected.fileChecksum())) {
                throw new CorruptionException("part=" + expected.partId() + ": received file expected size="
                        + expected.sizeBytes() + " checksum=" + expected.fileChecksum() + " actual size=" + size
                        + " checksum=" + checksum + "; fetch it again");
            }
        }
    }
}
