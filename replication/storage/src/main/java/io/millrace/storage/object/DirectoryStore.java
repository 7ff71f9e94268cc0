package io.millrace.storage.object;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Objects as the files below a directory. A file is written under another name, synced and then renamed. Folders are synced together,
 * later. They come with their first file and go with their last. Symbolic links below the directory are not followed.
 */
public final class DirectoryStore implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryStore.class);
    private static final String UNFINISHED = ".unfinished-";

    private final Path root;
    private final Set<Path> unsynced = ConcurrentHashMap.newKeySet();
    /** Set once this has written. If the directory goes after that, as an unmounted one does, it must not be made again. */
    private volatile boolean mustExist;

    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public ObjectWriter create(String key, long expectedBytes) {
        return new NewFile(path(key));
    }

    @Override
    public void put(String key, byte[] bytes) {
        sync();
        try (NewFile file = new NewFile(path(key))) {
            file.write(ByteBuffer.wrap(bytes));
            file.commit();
        }
        sync();
    }

    @Override
    public boolean putIfAbsent(String key, byte[] bytes) {
        sync();
        try (NewFile file = new NewFile(path(key))) {
            file.write(ByteBuffer.wrap(bytes));
            if (!file.commitIfAbsent()) {
                return false;
            }
        }
        sync();
        return true;
    }

    @Override
    public synchronized void sync() {
        for (Path folder : List.copyOf(unsynced)) {
            unsynced.remove(folder);
            try {
                DurableFiles.force(folder);
            } catch (NoSuchFileException e) {
                requireRoot(); // else the folder went with its last file, and its parent is synced
            } catch (IOException e) {
                unsynced.add(folder);
                throw failure("write", folder, e);
            }
        }
    }

    @Override
    public Optional<StoredObject> find(String key) {
        return attributes(path(key)).filter(BasicFileAttributes::isRegularFile).map(file -> object(key, file));
    }

    @Override
    public Optional<InputStream> open(String key, long offset) {
        Path path = path(key);
        if (find(key).isEmpty()) {
            return Optional.empty();
        }
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
            return Optional.of(new FileBytes(Channels.newInputStream(channel.position(offset)), path));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failure("read", path, e);
        }
    }

    @Override
    public void list(String folder, Consumer<StoredObject> visitor) {
        walk(folder(folder), (path, file) -> {
            if (!isUnfinished(path)) {
                visitor.accept(object(keyOf(path), file));
            }
        });
    }

    @Override
    public List<String> children(String folder) {
        List<String> names = new ArrayList<>();
        entries(folder(folder), (path, entry) -> {
            if (entry.isDirectory() || (entry.isRegularFile() && !isUnfinished(path))) {
                names.add(path.getFileName() + (entry.isDirectory() ? "/" : ""));
            }
        });
        return names.stream().sorted().toList();
    }

    @Override
    public void delete(List<String> keys) {
        remove(keys.stream().filter(key -> find(key).isPresent()).map(this::path).toList());
    }

    @Override
    public void discardUnfinished(String folder, Predicate<String> isChosen) {
        remove(unfinishedFiles(folder).stream().filter(path -> isChosen.test(keyOf(path))).toList());
    }

    @Override
    public List<String> unfinished(String folder) {
        return unfinishedFiles(folder).stream().map(this::keyOf).toList();
    }

    private List<Path> unfinishedFiles(String folder) {
        List<Path> left = new ArrayList<>();
        walk(folder(folder), (path, _) -> {
            if (isUnfinished(path)) {
                left.add(path);
            }
        });
        return left;
    }

    @Override
    public void close() {}

    private void remove(List<Path> files) {
        TreeSet<Path> deepestFirst = new TreeSet<>(Comparator.reverseOrder());
        for (Path file : files) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw failure("delete", file, e);
            }
            deepestFirst.add(parent(file));
        }
        for (Path folder; (folder = deepestFirst.pollFirst()) != null;) {
            if (folder.startsWith(root) && removeIfEmpty(folder)) {
                deepestFirst.add(parent(folder));
            } else {
                unsynced.add(folder);
            }
        }
    }

    private boolean removeIfEmpty(Path folder) {
        try {
            if (Files.isSymbolicLink(folder)) {
                return false;
            }
            Files.deleteIfExists(folder);
            if (folder.equals(root)) {
                mustExist = false;
            }
            return true;
        } catch (DirectoryNotEmptyException e) {
            return false;
        } catch (IOException e) {
            LOG.debug("The folder {} stays, as a mount point does", folder, e);
            return false;
        }
    }

    private void walk(Path folder, BiConsumer<Path, BasicFileAttributes> visitor) {
        entries(folder, (path, entry) -> {
            if (entry.isDirectory()) {
                walk(path, visitor);
            } else if (entry.isRegularFile()) {
                visitor.accept(path, entry);
            }
        });
    }

    private void entries(Path folder, BiConsumer<Path, BasicFileAttributes> visitor) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            entries.forEach(path -> attributes(path).ifPresent(entry -> visitor.accept(path, entry)));
        } catch (NoSuchFileException | NotDirectoryException e) {
            requireRoot();
        } catch (DirectoryIteratorException e) {
            throw failure("list", folder, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    private Optional<BasicFileAttributes> attributes(Path path) {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
        } catch (NoSuchFileException e) {
            requireRoot();
            return Optional.empty();
        } catch (IOException e) {
            if (isBelowAFile(path)) {
                return Optional.empty();
            }
            throw failure("read", path, e);
        }
    }

    private static boolean isBelowAFile(Path path) {
        Path above = path.getParent();
        return above != null && (Files.isRegularFile(above) || isBelowAFile(above));
    }

    private void requireRoot() {
        if (mustExist && !Files.isDirectory(root)) {
            throw new UserException(ErrorCode.FILE_DOESNT_EXIST,
                    "The directory " + root + " has gone while it was in use. See whether its disk is still mounted");
        }
    }

    private void makeFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            requireRoot();
            makeFolder(parent(folder));
            Files.createDirectories(folder);
            unsynced.add(parent(folder));
        }
    }

    private Path folder(String folder) {
        return ObjectStore.checkedFolder(folder).isEmpty() ? root : withoutLinks(root.resolve(folder));
    }

    private Path path(String key) {
        Path path = root.resolve(ObjectStore.checked(key));
        withoutLinks(parent(path));
        return path;
    }

    private Path withoutLinks(Path folder) {
        for (Path each = folder; !each.equals(root); each = parent(each)) {
            if (Files.isSymbolicLink(each)) {
                throw new UserException(ErrorCode.PATH_ACCESS_DENIED,
                        each + " is a symbolic link, and is not followed");
            }
        }
        return folder;
    }

    private String keyOf(Path path) {
        return StreamSupport.stream(root.relativize(path).spliterator(), false)
                .map(Path::toString)
                .collect(Collectors.joining("/"));
    }

    private static StoredObject object(String key, BasicFileAttributes file) {
        return new StoredObject(key, file.size(), file.lastModifiedTime().toMillis());
    }

    private static boolean isUnfinished(Path path) {
        return String.valueOf(path.getFileName()).startsWith(UNFINISHED);
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static UserException failure(String action, Path path, IOException cause) {
        String reason = switch (cause) {
            case NoSuchFileException _ -> "it has gone; see whether its disk is still mounted";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException inTheWay -> "the file " + inTheWay.getFile() + " is in the way";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        };
        ErrorCode code = isFull(path) ? ErrorCode.NOT_ENOUGH_SPACE : ErrorCode.CANNOT_OPEN_FILE;
        return new UserException(code, "Cannot " + action + " " + path + ": " + reason, cause);
    }

    /** Java has no exception for a full disk, and the system's message is translated. */
    private static boolean isFull(Path path) {
        Path above = path.getParent();
        if (above == null) {
            return false;
        }
        return Files.isDirectory(above) ? above.toFile().getUsableSpace() < 1 << 20 : isFull(above);
    }

    private final class NewFile implements ObjectWriter {
        private final Path target;
        private final Path unfinished;
        private final FileChannel channel;

        NewFile(Path target) {
            this.target = target;
            this.unfinished = target.resolveSibling(UNFINISHED + UUID.randomUUID());
            this.channel = start();
            mustExist = true;
        }

        private FileChannel start() {
            for (int triesLeft = 3;; triesLeft--) {
                try {
                    makeFolder(parent(target));
                    return FileChannel.open(unfinished, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                } catch (IOException e) {
                    // Somebody who deletes the folder's last file removes the folder.
                    if (triesLeft == 0 || !(e instanceof NoSuchFileException)) {
                        throw failure("write", target, e);
                    }
                }
            }
        }

        @Override
        public void write(ByteBuffer bytes) {
            try {
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            } catch (IOException e) {
                throw failure("write", target, e);
            }
        }

        @Override
        public void commit() {
            try {
                finish();
                Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
                unsynced.add(parent(target));
            } catch (IOException e) {
                throw failure("write", target, e);
            }
        }

        boolean commitIfAbsent() {
            try {
                finish();
                link();
                unsynced.add(parent(target));
                return true;
            } catch (FileAlreadyExistsException e) {
                return false;
            } catch (IOException e) {
                throw failure("write", target, e);
            }
        }

        /** A rename would replace the file of another. */
        private void link() throws IOException {
            try {
                Files.createLink(target, unfinished);
            } catch (FileAlreadyExistsException | NoSuchFileException e) {
                throw e;
            } catch (FileSystemException | UnsupportedOperationException noLinks) {
                // As on SMB shares. There is still one winner, but its file is empty for a moment.
                Files.createFile(target);
                Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
            }
        }

        private void finish() throws IOException {
            channel.force(false);
            channel.close();
        }

        @Override
        public void close() {
            try (channel) {
                Files.deleteIfExists(unfinished);
            } catch (IOException e) {
                LOG.warn("The unfinished file {} could not be deleted: {}", unfinished, e.toString());
            }
        }
    }

    private static final class FileBytes extends FilterInputStream {
        private final Path path;

        FileBytes(InputStream bytes, Path path) {
            super(bytes);
            this.path = path;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            try {
                return in.read(into, offset, length);
            } catch (IOException e) {
                throw failure("read", path, e);
            }
        }
    }
}
