package io.millrace.server.main;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the native libraries of codecs and TLS are unpacked to be loaded: the temporary directory, or the data directory where that is
 * read-only or mounted {@code noexec}. For the main thread, before any of them is loaded.
 */
final class LibraryDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(LibraryDirectory.class);
    private static final String TEMPORARY = "java.io.tmpdir";
    /** zstd-jni would take the temporary directory that the JVM started with. The others read the property. */
    private static final String OF_ZSTD = "ZstdTempFolder";

    private LibraryDirectory() {}

    static void choose(Path data) {
        choose(data, System.getProperties(), LibraryDirectory::allowsPrograms);
    }

    static void choose(Path data, Properties properties, Predicate<Path> allowsPrograms) {
        Path usual = Path.of(properties.getProperty(TEMPORARY));
        if (allowsPrograms.test(usual)) {
            return;
        }
        Path own = data.resolve("libraries");
        try {
            createEmpty(own);
        } catch (IOException e) {
            LOG.warn("{} cannot be prepared for native libraries: {}", own, e.toString());
        }
        if (allowsPrograms.test(own)) {
            LOG.info("No program can be run from {}, so native libraries are unpacked into {}", usual, own);
            properties.setProperty(TEMPORARY, own.toString());
            properties.putIfAbsent(OF_ZSTD, own.toString());
        } else {
            LOG.warn(
                    "Neither {} nor {} allows to write and run programs, so the libraries of ZSTD, Snappy and Brotli cannot be"
                            + " loaded. Name a directory that does: MILLRACE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
                    usual, own);
        }
    }

    /** A killed process leaves its files, and one that still runs does not need their names. */
    private static void createEmpty(Path directory) throws IOException {
        Files.createDirectories(directory);
        List<Path> left;
        try (Stream<Path> all = Files.walk(directory)) {
            left = all.skip(1).sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : left) {
            Files.deleteIfExists(each);
        }
    }

    /** On a file system that is mounted {@code noexec}, no file is executable, whatever its mode. */
    static boolean allowsPrograms(Path directory) {
        try {
            Path trial = Files.createTempFile(directory, "millrace-", ".trial");
            try {
                return trial.toFile().setExecutable(true) && Files.isExecutable(trial);
            } finally {
                Files.delete(trial);
            }
        } catch (IOException e) {
            LOG.debug("{} cannot be written: {}", directory, e.toString());
            return false;
        }
    }
}
