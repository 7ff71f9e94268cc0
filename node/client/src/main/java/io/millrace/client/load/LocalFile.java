package io.millrace.client.load;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.UsageException;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.UserException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file of the command line, and where its rows go.
 *
 * @param path as it was typed
 * @param table as SQL
 */
record LocalFile(String path, String table) {
    static final String INPUT = "-";

    /** @throws UsageException before anything is loaded, if a file is not there */
    static List<LocalFile> of(List<String> paths, Optional<String> table) {
        if (Collections.frequency(paths, INPUT) > (table.isPresent() ? 1 : 0)) {
            throw new UsageException(
                    table.isPresent() ? "Standard input can be read only once" : "Standard input needs --table NAME");
        }
        for (String path : paths) {
            if (!path.equals(INPUT)) {
                requireReadable(path);
            }
        }
        return paths.stream()
                .map(path -> new LocalFile(path, table.map(LocalFile::tableAsSql).orElseGet(() -> tableOf(path))))
                .toList();
    }

    private static void requireReadable(String typed) {
        try {
            Path path = Path.of(typed);
            if (!Files.isReadable(path) || Files.isDirectory(path)) {
                throw new UsageException("Cannot read " + TextTable.oneLine(typed) + ": "
                        + (!Files.exists(path) ? "there is no such file"
                                : Files.isDirectory(path) ? "it is a directory; name its files, for example with *.csv"
                                        : "permission denied"));
            }
        } catch (InvalidPathException e) {
            throw new UsageException(TextTable.oneLine(typed) + " is not a path: " + e.getReason(), e);
        }
    }

    private static String tableAsSql(String typed) {
        try {
            if (SqlParser.parse("EXISTS TABLE " + typed).statement() instanceof Statement.Exists exists) {
                return SqlText.name(exists.name());
            }
        } catch (UserException _) {
            // Not a valid SQL name, such as my-orders, so it is taken literally.
        }
        return Stream.of(typed.split("\\.", 2)).map(SqlText::quotedIdentifier).collect(Collectors.joining("."));
    }

    /** {@code orders_2026_01} for {@code in/Orders 2026-01.csv.gz}. */
    private static String tableOf(String path) {
        String name = fileName(path).toLowerCase(Locale.ROOT)
                .replaceFirst("(\\.\\p{Alpha}\\p{Alnum}{1,6}){1,2}$", "")
                .replaceAll("[^\\p{L}\\p{N}]+", "_")
                .replaceAll("^_|_$", "");
        if (name.isEmpty()) {
            throw new UsageException(
                    "The name of " + TextTable.oneLine(path) + " makes no table name. Add --table NAME");
        }
        return SqlText.identifier(name);
    }

    private static String fileName(String path) {
        return String.valueOf(Path.of(path).getFileName());
    }

    String name() {
        return fileName(path);
    }

    /** For messages. */
    String shown() {
        return path.equals(INPUT) ? "standard input" : TextTable.oneLine(path);
    }
}
