package io.millrace.database.file;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.StoredObject;
import io.millrace.values.allowance.Allowance;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Objects as files. While one is read, the first bytes of the next ones are prefetched. Owned by one thread. */
public final class ObjectFiles implements FileSet {
    private static final int MAX_AHEAD = 16;
    private static final long MIN_BYTES = 1 << 20;
    private static final long MAX_BYTES = 64 << 20;

    private final ObjectStore store;
    private final String folder;
    private final Allowance memory;
    /** The memory limit of the object that is being read. All prefetched objects together get half as much. */
    private final long mostBytes;
    private final List<DataFile> files;
    private final Map<DataFile, ObjectContent> ahead = new HashMap<>();
    private Iterator<DataFile> expected = Collections.emptyIterator();
    private boolean isColumnar;
    private int openedCount;

    /**
     * Takes ownership of the store.
     *
     * @param folder stands before each key in its path
     */
    public ObjectFiles(ObjectStore store, String folder, List<StoredObject> objects, Allowance statement) {
        this.store = store;
        this.folder = folder;
        this.memory = statement.forTask();
        this.mostBytes = Math.clamp(statement.limitBytes() / 8, MIN_BYTES, MAX_BYTES);
        this.files = objects.stream().<DataFile> map(Listed::new).toList();
    }

    @Override
    public List<DataFile> files() {
        return files;
    }

    @Override
    public void expect(List<DataFile> inOrder, boolean areColumnar) {
        this.expected = inOrder.iterator();
        this.isColumnar = areColumnar;
    }

    /** Prefetches few objects at first, so that a LIMIT wastes little. */
    private void fetchAhead() {
        int count = (int) Math.min(MAX_AHEAD, 2L * ++openedCount);
        while (ahead.size() < count && expected.hasNext()) {
            Listed next = (Listed) expected.next();
            ObjectContent content = next.content();
            ahead.put(next, content);
            content.fetchStart(isColumnar);
        }
    }

    @Override
    public void close() {
        try (store; memory) {
            ahead.values().forEach(ObjectContent::close);
            ahead.clear();
        }
    }

    private final class Listed implements DataFile {
        private final StoredObject object;

        Listed(StoredObject object) {
            this.object = object;
        }

        @Override
        public String path() {
            return folder + object.key();
        }

        @Override
        public long sizeBytes() {
            return object.sizeBytes();
        }

        @Override
        public Instant modifiedAt() {
            return Instant.ofEpochMilli(object.changedAtMs());
        }

        /** Never empty: an object that has gone is an error when it is read, or a backfill would lose its rows in silence. */
        @Override
        public Optional<Content> open() {
            fetchAhead();
            return Optional.of(Objects.requireNonNullElseGet(ahead.remove(this), this::content));
        }

        private ObjectContent content() {
            return new ObjectContent(store, object, memory, mostBytes);
        }
    }
}
