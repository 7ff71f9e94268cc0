package io.millrace.sql.access;

import java.util.Optional;

/** The row policies as they hold for one principal. Immutable. */
public interface RowFilters {
    RowFilters NONE = (_, _) -> Optional.empty();

    /** Empty if all rows are visible. */
    Optional<RowFilter> of(String database, String table);
}
