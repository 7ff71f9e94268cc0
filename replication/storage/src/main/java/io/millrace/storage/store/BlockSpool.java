package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.sst.SstPairs;
import io.millrace.storage.sst.StoredBlock;
import org.jspecify.annotations.Nullable;

/**
 * Finished blocks of a part's file, in the order in which they came: the last few megabytes in memory, the rest in a
 * scratch file in {@code tmp}. Owned by one thread; close it.
 */
final class BlockSpool implements AutoCloseable {
    private static final int MEMORY_BYTES = 2 << 20;
    /** The JDK keeps a direct buffer as large as a thread's largest read or write. */
    private static final int IO_BYTES = 1 << 18;

    /** Offsets past the end of the file are still in memory. */
    record Place(long offset, long lastRank, StoredBlock.Contents contents) {}

    private final PartStore store;
    private final PartId part;
    private final PartId scratchId;
    private final ByteWriter tail = new ByteWriter(1 << 12);
    private long fileBytes;
    private boolean hasFile;

    BlockSpool(PartStore store, PartId part) {
        this.store = store;
        this.part = part;
        this.scratchId = new PartId(~part.high(), ~part.low());
    }

    Place add(StoredBlock block) {
        Place place = new Place(fileBytes + tail.length(), block.lastRank(), block.contents());
        int length = block.contents().sizeBytes();
        if (length <= MEMORY_BYTES - tail.length()) {
            tail.raw(block.bytes(), 0, length);
            return place;
        }
        hasFile = true;
        store.enter();
        try (IncomingFile file = store.medium().receive(scratchId)) {
            append(file, tail.bytes(), tail.length());
            append(file, block.bytes(), length);
            tail.reset();
            return place;
        } finally {
            store.exit();
        }
    }

    private void append(IncomingFile file, byte[] bytes, int length) {
        for (int from = 0; from < length; from += IO_BYTES) {
            file.append(bytes, from, Math.min(IO_BYTES, length - from));
        }
        fileBytes += length;
    }

    /** After the last {@link #add}. Close the result. */
    Reader open() {
        return new Reader();
    }

    final class Reader implements AutoCloseable {
        private final @Nullable PartFile file = hasFile
                ? store.inside(() -> store.medium().open(PartDirectory.TMP, scratchId))
                : null;
        private byte[] buffer = new byte[0];

        /** The result is valid until the next call. */
        StoredBlock read(Place place) {
            int length = place.contents().sizeBytes();
            if (buffer.length < length) {
                buffer = new byte[length];
            }
            StoredBlock block = new StoredBlock(SstPairs.key(part, place.lastRank()), buffer, place.contents());
            if (file == null || place.offset() >= fileBytes) {
                System.arraycopy(tail.bytes(), (int) (place.offset() - fileBytes), buffer, 0, length);
                return block;
            }
            // Damage that is not found here would be in the result, and replace the sources on every replica.
            try {
                for (int at = 0; at < length;) {
                    int count = file.read(place.offset() + at, buffer, at, Math.min(IO_BYTES, length - at));
                    if (count < 0) {
                        throw new CorruptionException("it is cut short");
                    }
                    at += count;
                }
                block.verify();
                return block;
            } catch (CorruptionException e) {
                throw new RetriableException(
                        "the scratch file of part " + part + " is damaged at offset " + place.offset(), e);
            }
        }

        @Override
        public void close() {
            if (file != null) {
                file.close();
            }
        }
    }

    @Override
    public void close() {
        if (hasFile) {
            hasFile = false;
            Preparation.removeUnfinished(store, scratchId);
        }
    }
}
