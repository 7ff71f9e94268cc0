package io.millrace.server.warmup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** What dashboards ask, and generated events to ask it of. The columns are chosen so that parts store them in many encodings. */
public final class UsualQueries {
    public static final List<String> SORTING_KEY = List.of("site", "day", "visitor");

    private UsualQueries() {}

    /** A SELECT of that many events. */
    public static String rows(int rowCount) {
        return read("rows.sql").replace("{rows}", Integer.toString(rowCount));
    }

    /** @param table has the {@link #rows} */
    public static List<String> over(String table) {
        return read("queries.sql").lines().map(query -> query.replace("{table}", table)).toList();
    }

    private static String read(String name) {
        try (InputStream in = Objects.requireNonNull(UsualQueries.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("reading " + name, e);
        }
    }
}
