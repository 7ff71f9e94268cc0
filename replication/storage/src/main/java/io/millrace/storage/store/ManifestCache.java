package io.millrace.storage.store;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import io.millrace.values.column.Column;
import java.util.LinkedHashMap;
import java.util.Map;

/** Bounds the heap that manifests take: the parts that got theirs first give them up first. Reading takes no lock. For any thread. */
final class ManifestCache {
    /** The objects around the values of a column or a key. */
    private static final int COLUMN_BYTES = 256;

    private final Map<StoredPart, Long> holders = new LinkedHashMap<>();
    private long limitBytes = Runtime.getRuntime().maxMemory() / 16;
    private long heldBytes;
    private long loadCount;

    synchronized void countLoad() {
        loadCount++;
    }

    synchronized long loadCount() {
        return loadCount;
    }

    /** @param hasBounds if not, they come with {@link #grow} */
    synchronized void add(StoredPart part, PartManifest manifest, boolean hasBounds) {
        remove(part);
        long sizeBytes = heapBytes(manifest, hasBounds);
        holders.put(part, sizeBytes);
        heldBytes += sizeBytes;
        part.keep(manifest);
        shrink();
    }

    synchronized void grow(StoredPart part, long sizeBytes) {
        if (holders.computeIfPresent(part, (_, before) -> before + sizeBytes) != null) {
            heldBytes += sizeBytes;
            shrink();
        }
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    /** Stops counting a part that is no longer used. */
    synchronized void remove(StoredPart part) {
        Long sizeBytes = holders.remove(part);
        heldBytes -= sizeBytes == null ? 0 : sizeBytes;
    }

    synchronized void limitTo(long sizeBytes) {
        limitBytes = sizeBytes;
        shrink();
    }

    private void shrink() {
        while (heldBytes > limitBytes && holders.size() > 1) {
            StoredPart oldest = holders.keySet().iterator().next();
            remove(oldest);
            oldest.keep(null);
        }
    }

    private static long heapBytes(PartManifest manifest, boolean hasBounds) {
        long sizeBytes = COLUMN_BYTES + manifest.sourceRanges().size() * 48L;
        for (ManifestColumn column : manifest.columns()) {
            sizeBytes += COLUMN_BYTES + (hasBounds ? column.bounds().get().sizeBytes() : 0);
        }
        for (Column marks : manifest.marks()) {
            sizeBytes += COLUMN_BYTES + marks.sizeBytes();
        }
        return sizeBytes;
    }
}
