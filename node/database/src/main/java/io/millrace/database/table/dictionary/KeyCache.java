package io.millrace.database.table.dictionary;

import io.millrace.sql.table.KeyedRows;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches a source's rows by key, and the keys without a row. The keys of one fetch are evicted together, so that no key
 * keeps the memory of others. When the cache is full, the oldest fetch is evicted. Any thread.
 */
final class KeyCache {
    /** Of a map's entry with its key and cell, roughly. */
    private static final int BYTES_PER_CELL = 150;

    private final int maxCells;
    private final long maxBytes = Runtime.getRuntime().maxMemory() / 8;
    private final Map<ByteBuffer, Cell> cells = new HashMap<>();
    private final Deque<Fetch> fetches = new ArrayDeque<>();
    private long cellCount;
    private long sizeBytes;

    /** @param row as {@link KeyedRows#find} gives it */
    record Cell(KeyedRows rows, int row, Instant expiry) {
        boolean isFound() {
            return row < rows.rowCount();
        }
    }

    private record Fetch(Map<ByteBuffer, Cell> cells, long sizeBytes) {}

    KeyCache(int maxCells) {
        this.maxCells = maxCells;
    }

    /** The cell of each key; null for a key that is unknown or too old. */
    synchronized @Nullable Cell[] get(ByteBuffer[] keys, Instant now) {
        @Nullable
        Cell[] known = new Cell[keys.length];
        for (int i = 0; i < keys.length; i++) {
            Cell cell = cells.get(keys[i]);
            known[i] = cell != null && now.isBefore(cell.expiry()) ? cell : null;
        }
        return known;
    }

    /**
     * Takes ownership. The newest fetch stays even if it alone has too many keys: the other calls of its block will ask for them.
     *
     * @param rowBytes of the rows that the cells refer to
     */
    synchronized void put(Map<ByteBuffer, Cell> fetched, long rowBytes) {
        Fetch fetch = new Fetch(fetched,
                rowBytes + fetched.keySet().stream().mapToLong(key -> BYTES_PER_CELL + key.capacity()).sum());
        cellCount += fetched.size();
        sizeBytes += fetch.sizeBytes();
        while (!fetches.isEmpty() && (cellCount > maxCells || sizeBytes > maxBytes)) {
            Fetch oldest = fetches.removeFirst();
            oldest.cells().forEach(cells::remove); // unless a later fetch has the key too
            cellCount -= oldest.cells().size();
            sizeBytes -= oldest.sizeBytes();
        }
        fetches.addLast(fetch);
        cells.putAll(fetched);
    }

    synchronized int keyCount() {
        return cells.size();
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }
}
