package io.millrace.lake.place;

import io.millrace.lake.api.LakeAccess;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;

/**
 * The files of one table. It writes and deletes only below the table's location, and reads wherever {@link LakeAccess} allows. The
 * library uses it only for manifests, their lists and deletion vectors, which are read and written whole. Owned by one thread.
 */
public final class LakeFiles implements FileIO {
    private static final int MAX_OTHER_STORES = 8;

    private final LakeAccess access;
    private final String location;
    private final LakeLocation root;
    private final BucketAccess buckets;
    private final ObjectStore store;
    private final Map<LakeLocation, ObjectStore> others = new HashMap<>();

    LakeFiles(LakeAccess access, String location, BucketAccess buckets) {
        this.access = access;
        this.location = location.replaceAll("(?<!/)/+$", "");
        this.root = LakeLocation.parse(location);
        this.buckets = buckets;
        this.store = open(root);
    }

    private ObjectStore open(LakeLocation folder) {
        return folder.bucket().isEmpty()
                ? access.openDirectory(Path.of("/" + folder.path()))
                : access.openBucket(buckets.addressOf(folder), buckets.vendedKeys(), buckets.region(),
                        buckets.encryption());
    }

    boolean isAt(String other) {
        return root.equals(LakeLocation.parse(other));
    }

    boolean uses(BucketAccess other) {
        return buckets.equals(other);
    }

    /** At the table's location. */
    public ObjectStore store() {
        return store;
    }

    String location() {
        return location;
    }

    public String locationOf(String key) {
        return location + "/" + key;
    }

    /** Empty for a file outside the table's location. */
    public Optional<String> keyOf(String file) {
        return root.keyOf(LakeLocation.parse(file));
    }

    private String ownKeyOf(String file) {
        return keyOf(file).orElseThrow(() -> new IllegalArgumentException(file + " is outside " + location));
    }

    /** Finds the store and the key of a file, and reads with them. */
    private <T> T read(String file, BiFunction<ObjectStore, String, Optional<T>> reader) {
        LakeLocation parsed = LakeLocation.parse(file);
        Optional<String> key = root.keyOf(parsed);
        if (key.isEmpty() && others.size() >= MAX_OTHER_STORES) {
            closeOthers();
        }
        Optional<T> bytes = key.isPresent() ? reader.apply(store, key.get())
                : reader.apply(others.computeIfAbsent(parsed.folder(), this::open),
                        parsed.folder().keyOf(parsed).orElseThrow());
        return bytes.orElseThrow(
                () -> new UserException(ErrorCode.FILE_DOESNT_EXIST,
                        "The file " + file + " of the Iceberg table is missing"));
    }

    /** Reads a range that lies within a file. */
    public byte[] read(String file, long offset, int lengthBytes) {
        try (InputStream range = read(file, (from, key) -> from.open(key, offset, lengthBytes))) {
            byte[] bytes = range.readNBytes(lengthBytes);
            if (bytes.length < lengthBytes) {
                throw new IOException("it is shorter than the table's metadata says");
            }
            return bytes;
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public InputFile newInputFile(String file) {
        return new WholeInput(file, () -> read(file, ObjectStore::get));
    }

    @Override
    public OutputFile newOutputFile(String file) {
        return new WholeOutput(newInputFile(file), bytes -> store.put(ownKeyOf(file), bytes));
    }

    @Override
    public void deleteFile(String file) {
        store.delete(List.of(ownKeyOf(file)));
    }

    private void closeOthers() {
        others.values().forEach(ObjectStore::close);
        others.clear();
    }

    @Override
    public void close() {
        try (store) {
            closeOthers();
        }
    }
}
