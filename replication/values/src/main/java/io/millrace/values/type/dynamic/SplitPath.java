package io.millrace.values.type.dynamic;

import java.util.List;

/**
 * A path that was taken out of some objects.
 *
 * @param name        in UTF-8; nobody may write it
 * @param packedBytes what its entries take in the objects
 * @param byType      no row is in two of them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SplitPath(byte[] name, int packedBytes, List<PathValues> byType) {
    public SplitPath {
        byType = List.copyOf(byType);
    }
}
