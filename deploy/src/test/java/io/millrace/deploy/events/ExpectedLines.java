package io.millrace.deploy.events;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what {@link ExpectedFile} has written. */
public final class ExpectedLines {
    private ExpectedLines() {}

    /**
     * Hands every line of the file to {@code each}.
     *
     * @throws IOException if the file cannot be read or is not such a file, or its last line was cut off
     */
    public static void read(Path file, Consumer<Expected> each) throws IOException {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.US_ASCII)) {
            long number = 0;
            for (String line : (Iterable<String>) lines::iterator) {
                number++;
                if (number == 1) {
                    if (!line.equals(ExpectedFile.HEADING)) {
                        throw new IOException(file + " is not a producer's record: it begins with '" + line + "'");
                    }
                    continue;
                }
                Expected expected = parse(line);
                if (expected == null) {
                    throw new IOException(file + " line " + number + " is damaged: '" + line + "'");
                }
                each.accept(expected);
            }
            if (number == 0) {
                throw new IOException(file + " is empty: no producer wrote it");
            }
        }
    }

    private static @Nullable Expected parse(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 4 || fields[3].length() != 8) {
            return null;
        }
        try {
            return new Expected(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]),
                    Integer.parseUnsignedInt(fields[3], 16));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}
