package io.millrace.sql.table;

import io.millrace.values.allowance.MemoryBudget;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * What the materialized views of a node have built from other tables, kept for their next blocks: the tables of joins, and the sets
 * after IN. The key of an entry changes whenever its rows would, so no entry has to be invalidated.
 *
 * <p>The entries count against the memory for statements, and take at most a quarter of it. The least recently used go first, and all go
 * before a statement is refused memory. Thread-safe.
 */
public final class SubplanCache {
    private static final int PART_OF_MEMORY = 4;

    private final MemoryBudget memory;
    /** In the order of their use. Guarded by this. */
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final Runnable onBuild;
    private long sizeBytes;

    private record Key(Object view, Object subplan) {}

    private static final class Entry {
        private final Object value;
        private final long sizeBytes;
        /** Whether no block has asked for it since the last {@link #freeIdle}. */
        private boolean isIdle;

        Entry(Object value, long sizeBytes) {
            this.value = value;
            this.sizeBytes = sizeBytes;
        }
    }

    /** @param onBuild is run for each value that was built because it was not kept */
    public SubplanCache(MemoryBudget memory, Runnable onBuild) {
        this.onBuild = onBuild;
        this.memory = memory;
        memory.onShortage(this::clear);
    }

    /** @param view stands for the view, and is compared with {@code equals} */
    public Use forBlock(Object view) {
        return new Use(view);
    }

    public synchronized long sizeBytes() {
        return sizeBytes;
    }

    public void clear() {
        remove((_, _) -> true);
    }

    /** Removes the entries that were not used since the previous call. */
    public synchronized void freeIdle() {
        remove((_, entry) -> entry.isIdle);
        entries.values().forEach(entry -> entry.isIdle = true);
    }

    private synchronized Optional<Object> find(Key key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return Optional.empty();
        }
        entry.isIdle = false;
        return Optional.of(entry.value);
    }

    private synchronized void keep(Key key, Entry entry) {
        long limitBytes = memory.limitBytes() / PART_OF_MEMORY;
        if (entry.sizeBytes > limitBytes || entries.containsKey(key)) {
            return;
        }
        remove((_, _) -> sizeBytes + entry.sizeBytes > limitBytes);
        if (memory.takenBytes() + entry.sizeBytes <= memory.limitBytes()) {
            entries.put(key, entry);
            resize(entry.sizeBytes);
        }
    }

    /** Asks about the least recently used entry first. */
    private synchronized void remove(BiPredicate<Key, Entry> which) {
        for (Iterator<Map.Entry<Key, Entry>> all = entries.entrySet().iterator(); all.hasNext();) {
            Map.Entry<Key, Entry> each = all.next();
            if (which.test(each.getKey(), each.getValue())) {
                resize(-each.getValue().sizeBytes);
                all.remove();
            }
        }
    }

    private void resize(long moreBytes) {
        sizeBytes += moreBytes;
        memory.lend(moreBytes);
    }

    /** The cache as one view uses it for one block. Owned by the thread that runs the view. */
    public final class Use {
        private final Object view;
        private final Set<Key> wanted = new HashSet<>();

        private Use(Object view) {
            this.view = view;
        }

        /** @param subplan a key that is equal only where the value would be the same */
        public <T> Optional<T> find(Object subplan, Class<T> type) {
            Key key = new Key(view, subplan);
            wanted.add(key);
            return SubplanCache.this.find(key).map(type::cast);
        }

        /** Keeps the value if there is room. Other threads will read it, so it must not change any more. */
        public void keep(Object subplan, Object value, long valueBytes) {
            onBuild.run();
            SubplanCache.this.keep(new Key(view, subplan), new Entry(value, valueBytes));
        }

        /** Removes the view's entries that this block has not asked for. They are of earlier rows or constants. */
        public void finish() {
            remove((key, _) -> key.view().equals(view) && !wanted.contains(key));
        }
    }
}
