package io.millrace.lake.place;

import io.millrace.lake.api.LakeAccess;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;

/**
 * The files of one table. It writes and deletes only below the table's location, and reads wherever {@link LakeAccess} allows. The
 * library uses it only for manifests and their lists, which are read and written whole. Owned by one thread.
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

    private byte[] read(String file) {
        LakeLocation parsed = LakeLocation.parse(file);
        Optional<String> key = root.keyOf(parsed);
        if (key.isEmpty() && others.size() >= MAX_OTHER_STORES) {
            closeOthers();
        }
        Optional<byte[]> bytes = key.isPresent()
                ? store.get(key.get())
                : others.computeIfAbsent(parsed.folder(), this::open).get(parsed.folder().keyOf(parsed).orElseThrow());
        return bytes.orElseThrow(
                () -> new UserException(ErrorCode.FILE_DOESNT_EXIST,
                        "The file " + file + " of the Iceberg table is missing"));
    }

    @Override
    public InputFile newInputFile(String file) {
        return new WholeInput(file, () -> read(file));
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
