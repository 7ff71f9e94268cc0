package io.millrace.storage.table;

import io.millrace.storage.part.ChunkDecoder;
import io.millrace.values.type.dynamic.PathSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The JSON columns of the granule that one thread of a scan has read last. Paths that are not stored apart share their bytes, which
 * must not be read again for each of them. Owned by that thread.
 */
final class OpenedPaths {
    private final ChunkDecoder decoder = new ChunkDecoder();
    private final Map<Integer, PathSource> byColumn = new HashMap<>();
    private int granule;

    PathSource of(int wantedGranule, int column, Function<ChunkDecoder, PathSource> open) {
        if (granule != wantedGranule) {
            granule = wantedGranule;
            byColumn.clear();
        }
        return byColumn.computeIfAbsent(column, _ -> open.apply(decoder));
    }
}
