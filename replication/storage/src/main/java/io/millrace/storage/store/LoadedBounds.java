package io.millrace.storage.store;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The granule bounds of a large part, of only those columns that somebody has asked for. They are most of its manifest, and filters name few
 * columns. For any thread.
 */
final class LoadedBounds {
    static final int MOST_GRANULES_KEPT_WHOLE = 128;

    private final Supplier<PartManifest> reader;
    private final LongConsumer onKept;
    private final Map<Integer, ManifestColumn.Bounds> byColumn = new ConcurrentHashMap<>();
    /** So that the columns of one query cause one read. */
    private volatile WeakReference<PartManifest> whole;

    /** @param onKept gets the size of each column's bounds */
    LoadedBounds(PartManifest whole, Supplier<PartManifest> reader, LongConsumer onKept) {
        this.whole = new WeakReference<>(whole);
        this.reader = reader;
        this.onKept = onKept;
    }

    ManifestColumn.Bounds of(int columnId) {
        ManifestColumn.Bounds bounds = byColumn.get(columnId);
        if (bounds == null) {
            PartManifest manifest = Objects.requireNonNullElseGet(whole.get(), reader);
            whole = new WeakReference<>(manifest);
            bounds = Objects.requireNonNull(manifest.column(columnId)).bounds().get();
            if (byColumn.putIfAbsent(columnId, bounds) == null) {
                onKept.accept(bounds.sizeBytes());
            }
        }
        return bounds;
    }
}
