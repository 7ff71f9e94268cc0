package io.millrace.storage.rocks;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartDirectory;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories of a store and what lies in them. Safe for use by many threads; each file has one name of its own. */
final class PartFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PartFiles.class);
    private static final String SUFFIX = ".sst";
    private static final int ID_LENGTH = 32;
    /** Names become files of their own when a store is copied without its links. That hits all, so a start compares only so many. */
    private static final int SAMPLED_LINKS = 1000;

    private final Path directory;

    PartFiles(Path directory) throws IOException {
        this.directory = directory;
        for (PartDirectory each : PartDirectory.values()) {
            Files.createDirectories(path(each));
        }
    }

    Path database() {
        return directory.resolve("db");
    }

    private Path path(PartDirectory in) {
        return directory.resolve(in.directoryName());
    }

    Path path(PartDirectory in, PartId part) {
        return path(in).resolve(part + SUFFIX);
    }

    /** Gives files in {@code tmp} a second name in {@code parts}; the names are durable when this returns. */
    void link(List<PartId> parts) throws IOException {
        for (PartId part : parts) {
            link(path(PartDirectory.PARTS, part), path(PartDirectory.TMP, part));
        }
        syncNames();
    }

    void syncNames() throws IOException {
        DurableFiles.force(path(PartDirectory.PARTS));
    }

    private static void link(Path to, Path file) throws IOException {
        try {
            Files.createLink(to, file);
        } catch (FileAlreadyExistsException e) {
            // Left by an import that was cut off, or the name of a file that is written again. A reader must find one of the two.
            Path spare = to.resolveSibling(to.getFileName() + ".new");
            Files.deleteIfExists(spare);
            Files.move(Files.createLink(spare, file), to, StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.ATOMIC_MOVE);
            Files.deleteIfExists(spare); // two names of one file stay as they are
        }
    }

    void link(PartId part, Path databaseFile) throws IOException {
        link(path(PartDirectory.PARTS, part), databaseFile);
        syncNames();
        LOG.info("part {}: linked again from {}", part, databaseFile);
    }

    void addName(PartId part, PartDirectory from, PartDirectory to) throws IOException {
        link(path(to, part), path(from, part));
    }

    /** A name in {@code tmp} that no fetch of the part uses. */
    Path addSpareName(PartId part) throws IOException {
        Path spare = path(PartDirectory.TMP).resolve(part + ".link");
        link(spare, path(PartDirectory.PARTS, part));
        return spare;
    }

    void move(PartId part, PartDirectory from, PartDirectory to) throws IOException {
        Files.move(path(from, part), path(to, part), StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.ATOMIC_MOVE);
        Files.deleteIfExists(path(from, part)); // two names of one file stay as they are
        DurableFiles.force(path(to));
        DurableFiles.force(path(from));
    }

    void delete(PartDirectory in, PartId part) throws IOException {
        Files.deleteIfExists(path(in, part));
    }

    void syncDeletions() throws IOException {
        for (PartDirectory each : PartDirectory.values()) {
            DurableFiles.force(path(each));
        }
        DurableFiles.force(database());
    }

    void clear(PartDirectory in) throws IOException {
        for (String name : names(in)) {
            Path file = path(in).resolve(name);
            LOG.info("removing unfinished file {}", file);
            Files.deleteIfExists(file);
        }
    }

    Set<PartId> list(PartDirectory in) throws IOException {
        Set<PartId> parts = new HashSet<>();
        for (String name : names(in)) {
            partOf(name).ifPresent(parts::add);
        }
        return parts;
    }

    /** Makes the names in {@code parts} second names of these files, and keeps no others but those of the pending parts. */
    void match(Map<PartId, Path> databaseFiles, Set<PartId> pending) throws IOException {
        Set<PartId> there = new HashSet<>();
        boolean hasCopies = false;
        Path parts = path(PartDirectory.PARTS);
        for (String name : names(PartDirectory.PARTS)) {
            PartId part = partOf(name).orElse(null);
            Path inDatabase = part == null ? null : databaseFiles.get(part);
            if (inDatabase == null && (part == null || !pending.contains(part))) {
                LOG.info("removing part file without a record {}", parts.resolve(name));
                Files.deleteIfExists(parts.resolve(name));
            } else if (inDatabase != null) {
                if ((!hasCopies && there.size() >= SAMPLED_LINKS) || isSameOrOnly(parts.resolve(name), inDatabase)) {
                    there.add(part);
                } else {
                    hasCopies = true;
                }
            }
        }
        boolean isChanged = false;
        for (Map.Entry<PartId, Path> each : databaseFiles.entrySet()) {
            if (!there.contains(each.getKey()) && Files.exists(each.getValue())) {
                link(path(PartDirectory.PARTS, each.getKey()), each.getValue());
                LOG.info("part {}: linked again from {}", each.getKey(), each.getValue());
                isChanged = true;
            }
        }
        if (isChanged) {
            syncNames();
        }
    }

    private static boolean isSameOrOnly(Path file, Path inDatabase) throws IOException {
        try {
            return Files.isSameFile(file, inDatabase);
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /** Empty if it is not the name of a part's file. */
    private static Optional<PartId> partOf(String name) {
        if (name.length() != ID_LENGTH + SUFFIX.length() || !name.endsWith(SUFFIX)) {
            return Optional.empty();
        }
        for (int i = 0; i < ID_LENGTH; i++) {
            char c = name.charAt(i);
            if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return Optional.empty();
            }
        }
        return Optional.of(PartId.parse(name.substring(0, ID_LENGTH)));
    }

    /** As texts, which cost far less than paths in a directory of many thousand files. */
    private List<String> names(PartDirectory in) throws IOException {
        String[] names = path(in).toFile().list();
        if (names != null) {
            return Arrays.asList(names);
        }
        try (Stream<Path> files = Files.list(path(in))) { // this tells why
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
