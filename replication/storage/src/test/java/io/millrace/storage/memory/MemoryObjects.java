package io.millrace.storage.memory;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.object.StoredObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** A bucket in memory. For any thread. */
public final class MemoryObjects {
    private record Content(byte[] bytes, long changedAtMs) {}

    private final NavigableMap<String, Content> objects = new ConcurrentSkipListMap<>();
    private final Set<String> uploads = ConcurrentHashMap.newKeySet();
    private final LongSupplier clockMs;
    private volatile BiConsumer<String, String> beforeEach = (_, _) -> {};

    public MemoryObjects(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Is told the name of each operation and its whole key, before the operation. It may throw, wait, or use the bucket. */
    public void beforeEach(BiConsumer<String, String> fault) {
        beforeEach = fault;
    }

    /** Of the whole bucket, sorted. */
    public List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    /** @param folder with a final {@code /}, or empty */
    public ObjectStore at(String folder) {
        return new Folder(ObjectStore.checkedFolder(folder));
    }

    private final class Folder implements ObjectStore {
        private final String prefix;

        Folder(String prefix) {
            this.prefix = prefix;
        }

        private String begin(String operation, String key) {
            String whole = prefix + ObjectStore.checked(key);
            beforeEach.accept(operation, whole);
            return whole;
        }

        @Override
        public String location() {
            return ("memory:/" + prefix).replaceFirst("/$", "");
        }

        @Override
        public ObjectWriter create(String key, long expectedBytes) {
            uploads.add(begin("create", key));
            ByteArrayOutputStream written = new ByteArrayOutputStream();
            return new ObjectWriter() {
                @Override
                public void write(ByteBuffer bytes) {
                    byte[] piece = new byte[bytes.remaining()];
                    bytes.get(piece);
                    written.writeBytes(piece);
                }

                @Override
                public void commit() {
                    objects.put(begin("commit", key), new Content(written.toByteArray(), clockMs.getAsLong()));
                    uploads.remove(prefix + key);
                }

                @Override
                public void close() {
                    uploads.remove(prefix + key);
                }
            };
        }

        @Override
        public void put(String key, byte[] bytes) {
            objects.put(begin("put", key), new Content(bytes.clone(), clockMs.getAsLong()));
        }

        @Override
        public boolean putIfAbsent(String key, byte[] bytes) {
            return objects.putIfAbsent(begin("putIfAbsent", key),
                    new Content(bytes.clone(), clockMs.getAsLong())) == null;
        }

        @Override
        public void sync() {}

        @Override
        public Optional<StoredObject> find(String key) {
            return Optional.ofNullable(objects.get(begin("find", key)))
                    .map(found -> new StoredObject(key, found.bytes().length, found.changedAtMs()));
        }

        @Override
        public Optional<InputStream> open(String key, long offset) {
            return Optional.ofNullable(objects.get(begin("open", key))).map(Content::bytes).map(bytes -> {
                int from = (int) Math.min(offset, bytes.length);
                return new ByteArrayInputStream(bytes, from, bytes.length - from);
            });
        }

        @Override
        public void list(String folder, Consumer<StoredObject> visitor) {
            below(folder).forEach((key, found) -> visitor
                    .accept(new StoredObject(key.substring(prefix.length()), found.bytes().length,
                            found.changedAtMs())));
        }

        @Override
        public List<String> children(String folder) {
            return below(folder).keySet()
                    .stream()
                    .map(key -> key.substring(prefix.length() + folder.length()).replaceFirst("/.*", "/"))
                    .distinct()
                    .toList();
        }

        private NavigableMap<String, Content> below(String folder) {
            String start = prefix + ObjectStore.checkedFolder(folder);
            beforeEach.accept("list", start);
            return objects.subMap(start, true, start + Character.MAX_VALUE, false);
        }

        @Override
        public void delete(List<String> keys) {
            keys.forEach(key -> objects.remove(begin("delete", key)));
        }

        @Override
        public void discardUnfinished(String folder, Predicate<String> isChosen) {
            unfinished(folder).stream().filter(isChosen).forEach(key -> uploads.remove(prefix + key));
        }

        @Override
        public List<String> unfinished(String folder) {
            return uploads.stream()
                    .filter(key -> key.startsWith(prefix + folder))
                    .map(key -> key.substring(prefix.length()))
                    .toList();
        }

        @Override
        public void close() {}
    }
}
