package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.part.FileHash;
import org.jspecify.annotations.Nullable;

/** Compares the file of a part with what the log says, a stretch at a time. It keeps no file open. Owned by one thread. */
public final class FileCheck {
    private static final int BUFFER_BYTES = 1 << 18;

    private final StoredPart part;
    private final FileHash hash = new FileHash();
    private long offset;

    public FileCheck(StoredPart part) {
        this.part = part;
    }

    /** False for a later copy of the same part. */
    public boolean isOf(@Nullable StoredPart other) {
        return part == other;
    }

    public boolean isDone() {
        return offset == part.sizeBytes();
    }

    /**
     * Reads the next bytes, and returns how many. Call it while holding a reference, until it is done or has thrown.
     *
     * @throws CorruptionException when the part is damaged; it is quarantined then
     */
    public long read(long mostBytes) {
        long from = offset;
        long end = from + Math.min(mostBytes, part.sizeBytes() - from);
        try (PartFile file = part.openFile()) {
            byte[] buffer = new byte[Math.clamp(end - from, 1, BUFFER_BYTES)];
            while (offset < end) {
                int count = file.read(offset, buffer, 0, (int) Math.min(buffer.length, end - offset));
                if (count < 0) {
                    break;
                }
                hash.update(buffer, 0, count);
                offset += count;
            }
            String checksum = isDone() ? hash.finish() : "";
            if (file.sizeBytes() != part.sizeBytes() || (isDone() && !checksum.equals(part.fileChecksum()))) {
                throw new CorruptionException("part=" + part.partId() + ": file expected size=" + part.sizeBytes()
                        + " checksum=" + part.fileChecksum() + " actual size=" + file.sizeBytes() + " checksum="
                        + checksum);
            }
            return offset - from;
        } catch (CorruptionException e) {
            throw part.damaged(e);
        }
    }
}
