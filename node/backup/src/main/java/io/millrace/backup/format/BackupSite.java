package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * An open place. A {@code .zip} cannot be changed, so it has the directory {@code <name>.zip.work} beside it: its files are gathered there
 * before they are packed, and its lock and claims lie there. For any thread.
 */
public final class BackupSite implements AutoCloseable {
    public static final String ZIP = ".zip";
    public static final String BESIDE_ZIP = ".work";

    private static final int MAX_HEAD_BYTES = 16 << 20;

    private final BackupPlace place;
    private final ObjectStore store;
    private final Optional<Path> zipPath;
    // Guarded by this.
    private @Nullable ZipFile zip;

    BackupSite(BackupPlace place, ObjectStore store, Optional<Path> zipPath) {
        this.place = place;
        this.store = store;
        this.zipPath = zipPath;
    }

    public BackupPlace place() {
        return place;
    }

    /** What can be written. */
    public ObjectStore store() {
        return store;
    }

    /** Empty unless the place is a {@code .zip}, which need not exist. */
    public Optional<Path> zipPath() {
        return zipPath;
    }

    /** Whether there is a finished backup, or something in its way. */
    public boolean isTaken() {
        return zipPath.map(Files::exists).orElseGet(() -> store.find(BackupHead.NAME).isPresent());
    }

    /** @throws UserException what {@link BackupHead#decode} says */
    public Optional<BackupHead> head() {
        return open(BackupHead.NAME, 0, MAX_HEAD_BYTES).map(stream -> {
            try (stream) {
                return BackupHead.decode(stream.readNBytes(MAX_HEAD_BYTES), place);
            } catch (IOException e) {
                throw cannotUnpack(e);
            }
        });
    }

    /** @throws UserException BACKUP_NOT_FOUND (599) */
    public BackupHead requireHead() {
        return head().orElseThrow(
                () -> new UserException(ErrorCode.BACKUP_NOT_FOUND, "Backup " + place + " not found" + whyNot()));
    }

    private String whyNot() {
        if (zipPath.isEmpty() ? store.find(".backup").isPresent()
                : zip().map(open -> open.getEntry(".backup")).isPresent()) {
            return ": that is a backup of ClickHouse, whose parts Millrace cannot read";
        }
        return ids().isEmpty() ? "" : ": it has no manifest, because it is unfinished or was deleted";
    }

    /** The backups that have a folder in {@link #store}: also unfinished ones, and what others need of deleted ones. */
    public List<String> ids() {
        return store.children("")
                .stream()
                .filter(name -> name.endsWith("/"))
                .map(name -> name.substring(0, name.length() - 1))
                .filter(name -> isFolderOfBackup(store, "", name))
                .toList();
    }

    /** A user may also name a place with 32 digits, like a backup id. Such a folder has a manifest or locks, and does not count. */
    public static boolean isFolderOfBackup(ObjectStore store, String parent, String name) {
        List<String> entries = BackupHead.isId(name) ? store.children(parent + name + "/") : List.of();
        return !entries.contains(BackupHead.NAME) && !entries.contains("locks/")
                && hasFiles(store, parent + name + "/", entries);
    }

    /** Some servers for S3 list folders that have become empty. */
    private static boolean hasFiles(ObjectStore store, String folder, List<String> entries) {
        return entries.stream().anyMatch(entry -> !entry.endsWith("/"))
                || entries.stream().anyMatch(entry -> hasFiles(store, folder + entry, store.children(folder + entry)));
    }

    /** Whether files of that backup lie here. */
    public boolean holds(String id) {
        return zipPath.isPresent() ? head().filter(head -> head.id().equals(id)).isPresent()
                : isFolderOfBackup(store, "", id);
    }

    /** The files of a finished backup, by key. */
    public Map<String, Long> sizes(String id) {
        return zipPath.isEmpty() ? sizesInStore(id)
                : zip().stream()
                        .flatMap(ZipFile::stream)
                        .collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getSize, Math::min));
    }

    /** All files in the folder of a backup in {@link #store}, by key. */
    public Map<String, Long> sizesInStore(String id) {
        Map<String, Long> sizes = new HashMap<>();
        store.list(id + "/", file -> sizes.put(file.key(), file.sizeBytes()));
        return sizes;
    }

    /** @param lengthBytes the caller reads no more. Without it, S3 would send the rest of a pack for each of its parts */
    Optional<InputStream> open(String key, long offset, long lengthBytes) {
        if (zipPath.isEmpty()) {
            return store.open(key, offset, lengthBytes);
        }
        return zip().flatMap(open -> Optional.ofNullable(open.getEntry(key)).map(entry -> {
            try {
                InputStream stream = open.getInputStream(entry);
                stream.skipNBytes(Math.min(offset, entry.getSize()));
                return stream;
            } catch (IOException e) {
                throw cannotUnpack(e);
            }
        }));
    }

    private synchronized Optional<ZipFile> zip() {
        try {
            if (zip == null && Files.exists(zipPath.orElseThrow())) {
                zip = new ZipFile(zipPath.orElseThrow().toFile());
            }
            return Optional.ofNullable(zip);
        } catch (IOException e) {
            throw cannotUnpack(e);
        }
    }

    private UserException cannotUnpack(IOException cause) {
        return new UserException(ErrorCode.CANNOT_UNPACK_ARCHIVE,
                "Backup " + place + " cannot be read: " + cause.getMessage(), cause);
    }

    @Override
    public synchronized void close() {
        try (store; ZipFile _ = zip) {
            zip = null;
        } catch (IOException e) {
            throw cannotUnpack(e);
        }
    }
}
