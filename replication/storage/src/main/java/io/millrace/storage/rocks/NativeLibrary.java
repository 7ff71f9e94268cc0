package io.millrace.storage.rocks;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB's library as a file. A JVM that finds it on its {@code java.library.path} does not unpack it at each start, which takes
 * CPU, and a file in the directory for temporary ones that a killed process leaves there.
 */
public final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);
    private static boolean isLoaded;

    private NativeLibrary() {}

    /**
     * Loads it into this process, once. Where the JVM does not find it by itself it is unpacked into {@code directory}, which
     * is this process's own, and removed again: a loaded file needs no name.
     */
    static synchronized void load(Path directory) {
        if (isLoaded) {
            return;
        }
        if (!isOnLibraryPath()) {
            Path file = directory.toAbsolutePath().resolve(Environment.getJniLibraryFileName("rocksdbjni"));
            try {
                unpackTo(file);
                RocksDB.loadLibrary(List.of(String.valueOf(file.getParent())));
                Files.deleteIfExists(file);
            } catch (IOException | UnsatisfiedLinkError e) {
                // a full disk, one that allows no programs, or a system that keeps loaded files
                LOG.info("RocksDB's library cannot be loaded from {}; using the default loader: {}", file,
                        e.toString());
            }
        }
        RocksDB.loadLibrary(); // does nothing if it is loaded
        isLoaded = true;
    }

    private static boolean isOnLibraryPath() {
        String name = System.mapLibraryName(Environment.getSharedLibraryName("rocksdb"));
        return Stream.of(System.getProperty("java.library.path", "").split(File.pathSeparator))
                .anyMatch(each -> !each.isEmpty() && Files.exists(Path.of(each, name)));
    }

    /** Writes the library for this machine into {@code directory}, which is created if need be; an existing file is replaced at once. */
    public static Path unpack(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path file = directory.resolve(System.mapLibraryName(Environment.getSharedLibraryName("rocksdb")));
        unpackTo(file);
        return file;
    }

    private static void unpackTo(Path file) throws IOException {
        Path unfinished = file.resolveSibling("unfinished"); // not a temporary file: others than its owner may run nodes
        String resource = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream in = RocksDB.class.getClassLoader().getResourceAsStream(resource)) {
            Files.copy(Objects.requireNonNull(in, () -> "RocksDB's jar has no " + resource), unfinished,
                    StandardCopyOption.REPLACE_EXISTING);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
