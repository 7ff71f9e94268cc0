package io.millrace.database.file;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

/** A directory, and the guard that keeps the paths of statements inside it. Failures are {@code UserException}s. Any thread. */
public final class FileDirectory {
    static final int MAX_FILES = 1_000_000;

    private final Path root;
    private final String title;
    private final FileChanges changes;

    /** @param title for messages */
    FileDirectory(Path root, String title, FileChanges changes) {
        this.root = root.toAbsolutePath().normalize();
        this.title = title;
        this.changes = changes;
    }

    /** Resolves the path by its text alone, so a symbolic link in it may still lead outside. */
    public Path resolve(String written, ErrorCode ifOutside) {
        Path path;
        try {
            path = root.resolve(written).normalize();
        } catch (InvalidPathException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The path is not valid: " + e.getMessage(), e);
        }
        if (!path.startsWith(root)) {
            throw new UserException(ifOutside, "File " + written + " is outside " + title + " (" + root + ")");
        }
        return path;
    }

    /** A directory below this one, for files that others manage. It need not exist, and no link on the way leads out. */
    public Path folder(String written) {
        Path path = resolve(written, ErrorCode.PATH_ACCESS_DENIED);
        if (path.equals(root)) {
            throw new UserException(ErrorCode.PATH_ACCESS_DENIED, "The path must name a directory below " + title);
        }
        var _ = real(path);
        return path;
    }

    /** Refuses a path or pattern that is invalid, or whose text leads outside. It need not exist. */
    public void check(String written) {
        var _ = patterns(written);
    }

    /** Whether it has wildcards or is a directory. */
    public boolean meansSeveral(String written) {
        return PathGlob.hasWildcards(relative(written)) || Files.isDirectory(real(resolve(written)));
    }

    /** The file with exactly this path. */
    public Optional<DataFile> find(String written) {
        return file(resolve(written), true);
    }

    /** The files that a path, a pattern or a directory means, ordered by their paths. */
    public List<DataFile> list(String written, Runnable checkRunning) {
        if (!meansSeveral(written)) {
            return find(written).stream().toList();
        }
        Search search = new Search(checkRunning);
        if (PathGlob.hasWildcards(relative(written))) {
            patterns(written).forEach(names -> search.below(root, names));
        } else {
            search.entries(resolve(written)).forEach(search::add);
        }
        return List.copyOf(search.found.values());
    }

    /** The file, if it exists, and then those that inserts have {@linkplain StagedFile.IfFilled#PUT_BESIDE put beside it}. */
    public List<DataFile> listNumbered(String written) {
        Path first = resolve(written);
        try {
            return Stream.concat(Stream.of(first), NumberedFiles.of(real(first)).values().stream())
                    .flatMap(path -> file(path, false).stream())
                    .toList();
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_OPEN_FILE, "list the directory of", first, e);
        }
    }

    /** Begins to write a file. The caller closes the result. */
    public StagedFile stage(String written) {
        if (meansSeveral(written) || written.endsWith("/")) {
            throw new UserException(ErrorCode.DATABASE_ACCESS_DENIED,
                    "Cannot write to '" + written + "': a path with wildcards, or a directory, can only be read");
        }
        var _ = find(written); // refuses a device or a pipe
        return new StagedFile(real(resolve(written)), changes);
    }

    /** Deletes the files that were put beside this one. */
    public void deleteNumbered(String written) {
        Path first = real(resolve(written));
        try {
            for (Path path : NumberedFiles.of(first).values()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR, "delete the files beside", first, e);
        }
    }

    private Path resolve(String written) {
        return resolve(written, ErrorCode.DATABASE_ACCESS_DENIED);
    }

    /** The directory's own name has no wildcards, whatever its characters. */
    private String relative(String written) {
        return written.startsWith(root + "/") ? "./" + written.substring(root.toString().length() + 1) : written;
    }

    private List<List<PathGlob.Name>> patterns(String written) {
        var _ = resolve(written.replaceAll("[*?]", "_")); // not every system takes these two in a path
        String pattern = relative(written);
        if (pattern.startsWith("/") && PathGlob.hasWildcards(pattern)) {
            throw new UserException(ErrorCode.DATABASE_ACCESS_DENIED,
                    "An absolute path with wildcards must begin with " + title + " (" + root + "), unlike " + written);
        }
        return PathGlob.parse(pattern);
    }

    /** The path with symbolic links resolved. Its last names need not exist. */
    private Path real(Path path) {
        try {
            Path real = withoutLinks(path);
            if (real.startsWith(withoutLinks(root))) {
                return real;
            }
        } catch (NoSuchFileException _) {
            // A dangling link gets the same answer, so the answer reveals nothing about what exists outside.
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_OPEN_FILE, "open", path, e);
        }
        throw new UserException(ErrorCode.DATABASE_ACCESS_DENIED,
                "File " + path + " is reached by a symbolic link that does not lead to a file in " + title);
    }

    private static Path withoutLinks(Path path) throws IOException {
        Path existing = path;
        while (existing.getParent() != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    /** @param isNamed whether anything but a regular file is an error */
    private Optional<DataFile> file(Path path, boolean isNamed) {
        Path real = real(path);
        try {
            BasicFileAttributes facts = Files.readAttributes(real, BasicFileAttributes.class);
            if (!facts.isRegularFile() && isNamed) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE, path + " is not a regular file");
            }
            return facts.isRegularFile()
                    ? Optional.of(new DiskFile(path, real, facts.size(), facts.lastModifiedTime().toInstant(), changes))
                    : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw failure(ErrorCode.CANNOT_OPEN_FILE, "open", path, e);
        }
    }

    static UserException failure(ErrorCode code, String action, Path path, IOException cause) {
        String why = switch (cause) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException e -> e.getFile() + " is gone";
            case FileAlreadyExistsException e -> e.getFile() + " is in the way";
            case FileSystemException e when e.getReason() != null -> e.getReason();
            default -> String.valueOf(cause.getMessage());
        };
        return new UserException(code, "Cannot " + action + " file " + path + ": " + why, cause);
    }

    /** One walk through the directories. */
    private final class Search {
        private final Map<String, DataFile> found = new TreeMap<>();
        /** Directories, each with the position of the next name. With {@code **} or {@code ..}, many ways lead to one. */
        private final Set<Map.Entry<Path, Integer>> visited = new HashSet<>();
        private final Runnable checkRunning;

        Search(Runnable checkRunning) {
            this.checkRunning = checkRunning;
        }

        void below(Path start, List<PathGlob.Name> names) {
            visited.clear();
            Deque<Map.Entry<Path, Integer>> open = new ArrayDeque<>(List.of(Map.entry(start, 0)));
            while (!open.isEmpty()) {
                checkRunning.run();
                Map.Entry<Path, Integer> place = open.removeLast();
                if (place.getValue() == names.size()) {
                    add(place.getKey());
                } else if (Files.isDirectory(real(place.getKey())) && visited.add(place)) {
                    step(place.getKey(), names, place.getValue(), (path, at) -> open.add(Map.entry(path, at)));
                }
            }
        }

        private void step(Path directory, List<PathGlob.Name> names, int at, ObjIntConsumer<Path> next) {
            PathGlob.Name name = names.get(at);
            if (!PathGlob.hasWildcards(name.text())) {
                next.accept(resolve(directory + "/" + name.text()), at + 1);
                return;
            }
            if (name.isAnyDepth()) {
                next.accept(directory, at + 1);
            }
            for (Path entry : entries(directory)) {
                checkRunning.run();
                if (!name.isAnyDepth()) {
                    if (name.matches(entry.getFileName().toString())) {
                        next.accept(entry, at + 1);
                    }
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) { // links could make a circle
                    next.accept(entry, at);
                } else if (at + 1 == names.size()) {
                    add(entry);
                }
            }
        }

        List<Path> entries(Path directory) {
            try (Stream<Path> entries = Files.list(directory)) {
                return entries.filter(entry -> !FileChanges.isStaged(entry)).toList();
            } catch (UncheckedIOException e) {
                throw failure(ErrorCode.CANNOT_OPEN_FILE, "list", directory, Objects.requireNonNull(e.getCause()));
            } catch (IOException e) {
                throw failure(ErrorCode.CANNOT_OPEN_FILE, "list", directory, e);
            }
        }

        void add(Path path) {
            checkRunning.run();
            file(path, false).ifPresent(file -> found.put(file.path(), file));
            if (found.size() > MAX_FILES) {
                throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                        "The path matches more than " + MAX_FILES + " files. Read them in several queries");
            }
        }
    }
}
