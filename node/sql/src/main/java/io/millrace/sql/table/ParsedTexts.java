package io.millrace.sql.table;

import io.millrace.values.type.Field;
import java.util.List;
import java.util.Optional;

/** A {@link TableSource} that may have parsed the JSON texts of a column already. */
public interface ParsedTexts {
    /**
     * A column with the {@code JsonSpans} of the texts. A scan may ask for it, although the table's definition lacks it.
     *
     * @param paths those that the query reads, beginning with its lowest step. The spans need not cover them
     */
    Optional<Field> spansOf(String column, List<List<String>> paths);
}
