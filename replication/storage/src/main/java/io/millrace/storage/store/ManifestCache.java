package io.millrace.storage.store;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import io.millrace.values.column.Column;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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

    synchronized void add(StoredPart part, PartManifest manifest) {
        remove(part);
        long sizeBytes = heapBytes(manifest);
        holders.put(part, sizeBytes);
        heldBytes += sizeBytes;
        part.keep(manifest);
        shrink();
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

    private static long heapBytes(PartManifest manifest) {
        long sizeBytes = COLUMN_BYTES + manifest.sourceRanges().size() * 48L;
        for (ManifestColumn column : manifest.columns()) {
            sizeBytes += COLUMN_BYTES + valueBytes(column.min()) + valueBytes(column.max());
        }
        for (Column marks : manifest.marks()) {
            sizeBytes += COLUMN_BYTES + marks.sizeBytes();
        }
        return sizeBytes;
    }

    private static long valueBytes(@Nullable Column values) {
        return values == null ? 0 : values.sizeBytes();
    }
}
