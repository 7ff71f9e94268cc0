package io.millrace.jmh.query;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** The files of statements beside this class. */
final class Scripts {
    private Scripts() {}

    static List<String> lines(String resource) {
        try (InputStream text = Objects.requireNonNull(Scripts.class.getResourceAsStream(resource), resource)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** With the count in place of {@code $rows}. */
    static List<String> lines(String resource, long rowCount) {
        return lines(resource).stream().map(line -> line.replace("$rows", Long.toString(rowCount))).toList();
    }
}
