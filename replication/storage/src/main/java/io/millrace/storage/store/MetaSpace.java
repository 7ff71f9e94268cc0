package io.millrace.storage.store;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A small durable map of its own inside the store, for the component that owns its name: replica state, catalog, queues. Keys are ordered
 * as UTF-8 bytes. Writes are synced. Safe for use by many threads.
 */
public final class MetaSpace {
    private final PartStore store;
    private final String name;
    private final int prefixBytes;

    MetaSpace(PartStore store, String name) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > 127) {
            throw new IllegalArgumentException("a space's name has 1 to 127 bytes: '" + name + "'");
        }
        this.store = store;
        this.name = name;
        this.prefixBytes = 2 + length;
    }

    byte[] key(String key) {
        return MetaKeys.space(name, key);
    }

    public byte @Nullable [] get(String key) {
        return store.metaGet(key(key));
    }

    public void put(String key, byte[] value) {
        store.commit(new StoreBatch().put(this, key, value));
    }

    public void delete(String key) {
        store.commit(new StoreBatch().delete(this, key));
    }

    /** All of its changes or none. */
    public void commit(StoreBatch batch) {
        store.commit(batch);
    }

    /** All entries whose key starts with {@code prefix}, in order; made for small spaces. */
    public Map<String, byte[]> scan(String prefix) {
        Map<String, byte[]> out = new LinkedHashMap<>();
        forEach(prefix, out::put);
        return out;
    }

    /** The same, without keeping them. */
    public void forEach(String prefix, BiConsumer<String, byte[]> each) {
        store.metaScan(key(prefix), (key, value) -> each
                .accept(new String(key, prefixBytes, key.length - prefixBytes, StandardCharsets.UTF_8), value));
    }

    /** Deletes all entries whose key starts with {@code prefix}, in one batch. */
    public void deleteAll(String prefix) {
        StoreBatch batch = new StoreBatch();
        scan(prefix).keySet().forEach(key -> batch.delete(this, key));
        if (!batch.isEmpty()) {
            store.commit(batch);
        }
    }
}
