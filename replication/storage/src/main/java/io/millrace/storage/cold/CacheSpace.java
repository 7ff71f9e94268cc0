package io.millrace.storage.cold;

import java.nio.file.Path;

/**
 * Where a cold disk keeps what queries have read.
 *
 * @param directory of this disk alone; it is created if need be
 */
public record CacheSpace(Path directory, long maxBytes) {
    public CacheSpace {
        if (maxBytes < 0) {
            throw new IllegalArgumentException("the size of a cache cannot be negative: " + maxBytes);
        }
    }
}
