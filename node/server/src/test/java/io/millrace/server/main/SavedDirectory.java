package io.millrace.server.main;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A copy of a directory, as an operator would take it and put it back. */
public record SavedDirectory(Path copy) {
    public static SavedDirectory of(Path directory) throws IOException {
        SavedDirectory saved = new SavedDirectory(Files.createTempDirectory(directory.getParent(), "saved"));
        copy(directory, saved.copy);
        return saved;
    }

    /** Replaces the directory, if there is one. */
    public void restoreAs(Path directory) throws IOException {
        delete(directory);
        copy(copy, directory);
    }

    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
