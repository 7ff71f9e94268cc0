package io.millrace.backup.place;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import java.util.List;
import java.util.Optional;

/**
 * A directory or a prefix in S3, as a statement names it. {@link BackupPlaces} makes it, and checks it again whenever it is opened.
 *
 * @param root        the disk's name, the bucket's URL, or empty for File
 * @param path        without a final {@code /}; empty for the root itself. Only that of File may be absolute
 * @param credentials what the statement gave after the URL; never the node's own
 * @param keysBelow   if the credentials are those of a named collection, its URL. They open nothing outside it
 * @param isShared    whether every node reaches the same files, as in S3
 */
public record BackupPlace(Engine engine, String root, String path, List<String> credentials,
        @Stored(last = true) Optional<String> keysBelow, boolean isShared) {
    /** For messages to other nodes. It has the credentials: never store it. */
    public static final StoredAs<BackupPlace, String> IN_MESSAGES = JsonCodec.of("backup-place", 1, BackupPlace.class)
            .asText();

    public enum Engine {
        FILE, DISK, S3
    }

    public BackupPlace {
        credentials = List.copyOf(credentials);
    }

    public BackupPlace(Engine engine, String root, String path, List<String> credentials, boolean isShared) {
        this(engine, root, path, credentials, Optional.empty(), isShared);
    }

    public BackupPlace withKeysBelow(String url) {
        return new BackupPlace(engine, root, path, credentials, Optional.of(url), isShared);
    }

    /** The other place, with the credentials of this one if they are for it: at the same endpoint, and below a collection's URL. */
    BackupPlace lendTo(BackupPlace other) {
        if (engine != Engine.S3 || other.engine != Engine.S3 || !other.credentials.isEmpty()) {
            return other;
        }
        S3Address wanted = BackupPlaces.address(other.root, other.path);
        return keysBelow.map(wanted::isBelow)
                .orElseGet(() -> S3Address.parseBucket(root).endpoint().equals(wanted.endpoint()))
                        ? new BackupPlace(other.engine, other.root, other.path, credentials, keysBelow, other.isShared)
                        : other;
    }

    /** As in SQL, without credentials. */
    public String text() {
        return switch (engine) {
            case FILE -> "File(" + quoted(path) + ")";
            case DISK -> "Disk(" + quoted(root) + ", " + quoted(path) + ")";
            case S3 -> "S3(" + quoted(BackupPlaces.address(root, path).url()) + ")";
        };
    }

    private static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** The last step of the path. */
    public String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    public BackupPlace child(String name) {
        return at((path.isEmpty() || path.equals("/") ? path : path + "/") + ObjectStore.checked(name));
    }

    /** Empty for the root. The parent of an allowed path cannot be opened. */
    public Optional<BackupPlace> parent() {
        return path.isEmpty() || path.equals("/") ? Optional.empty()
                : Optional.of(at(path.substring(0, Math.max(path.startsWith("/") ? 1 : 0, path.lastIndexOf('/')))));
    }

    private BackupPlace at(String other) {
        return lendTo(new BackupPlace(engine, root, other, List.of(), isShared));
    }

    @Override
    public String toString() {
        return text();
    }
}
