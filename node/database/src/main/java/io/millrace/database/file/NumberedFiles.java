package io.millrace.database.file;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that continue {@code data.csv.gz}: {@code data.1.csv.gz}, {@code data.2.csv.gz} and so on, as ClickHouse names them. */
final class NumberedFiles {
    private NumberedFiles() {}

    /** Those that exist, by their numbers. */
    static NavigableMap<Long, Path> of(Path first) throws IOException {
        Pattern numbered = pattern(first.getFileName().toString());
        NavigableMap<Long, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Objects.requireNonNull(first.getParent()))) {
            for (Path entry : entries) {
                Matcher name = numbered.matcher(entry.getFileName().toString());
                if (name.matches()) {
                    found.put(Long.parseLong(name.group(1)), entry);
                }
            }
        } catch (NoSuchFileException _) {
            // nothing was written yet
        }
        return found;
    }

    static Path next(Path first) throws IOException {
        NavigableMap<Long, Path> taken = of(first);
        return first.resolveSibling(name(first.getFileName().toString(), taken.isEmpty() ? 1 : taken.lastKey() + 1));
    }

    /** Its group is the number. */
    static Pattern pattern(String first) {
        return Pattern.compile(Pattern.quote(stem(first)) + "\\.([1-9]\\d{0,17})" + Pattern.quote(ending(first)));
    }

    static String name(String first, long number) {
        return stem(first) + "." + number + ending(first);
    }

    static String stem(String name) {
        return name.split("\\.", 2)[0];
    }

    private static String ending(String name) {
        return name.substring(stem(name).length());
    }
}
