package io.millrace.storage.store;

import io.millrace.storage.medium.PartBytes;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the columns of a part take in its file. Only block sizes are known; columns that share a block divide it by encoded size. */
final class ColumnSizes {
    private ColumnSizes() {}

    /** By column id. */
    static Map<Integer, Long> of(PartManifest manifest, long fileBytes, PartBytes bytes) {
        List<ManifestColumn> columns = manifest.columns()
                .stream()
                .sorted(Comparator.comparingInt(ManifestColumn::id))
                .toList();
        long[] blockBytes = bytes.blockBytes(columns.stream().map(ManifestColumn::id).toList());
        Map<Integer, Long> sizes = new HashMap<>();
        int from = 0;
        for (int last = 0; last < columns.size(); last++) {
            if (blockBytes[last] == 0 && last < columns.size() - 1) {
                continue;
            }
            List<ManifestColumn> sharing = columns.subList(from, last + 1);
            long encodedBytes = Math.max(1, sharing.stream().mapToLong(ManifestColumn::encodedBytes).sum());
            long storedBytes = blockBytes[last] == 0 ? fileBytes - Arrays.stream(blockBytes).sum() : blockBytes[last];
            double ratio = Math.min(1, storedBytes / (double) encodedBytes);
            sharing.forEach(column -> sizes.put(column.id(), (long) Math.ceil(column.encodedBytes() * ratio)));
            if (from > 0 && blockBytes[last] > encodedBytes) {
                // The block begins with the end of the column before.
                ManifestColumn before = columns.get(from - 1);
                sizes.merge(before.id(), storedBytes - encodedBytes,
                        (own, more) -> Math.min(before.encodedBytes(), own + more));
            }
            from = last + 1;
        }
        return sizes;
    }
}
