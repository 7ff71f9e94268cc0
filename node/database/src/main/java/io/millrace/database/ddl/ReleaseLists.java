package io.millrace.database.ddl;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Reads the files that list what a released format level added. */
final class ReleaseLists {
    private ReleaseLists() {}

    static List<String> lines(String resource) {
        try (InputStream in = Objects.requireNonNull(ReleaseLists.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
