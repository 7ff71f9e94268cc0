package io.millrace.server.warmup;

import io.millrace.values.text.Utf8;
import java.util.List;

/** What dashboards ask, and generated events to ask it of. The columns are chosen so that parts store them in many encodings. */
public final class UsualQueries {
    public static final List<String> SORTING_KEY = List.of("site", "day", "visitor");

    private UsualQueries() {}

    /** A SELECT of that many events. */
    public static String rows(int rowCount) {
        return Utf8.resource(UsualQueries.class, "rows.sql").replace("{rows}", Integer.toString(rowCount));
    }

    /** @param table has the {@link #rows} */
    public static List<String> over(String table) {
        return Utf8.resource(UsualQueries.class, "queries.sql")
                .lines()
                .map(query -> query.replace("{table}", table))
                .toList();
    }
}
