package io.millrace.sql.access;

import java.util.Optional;

/** The row policies as they hold for one principal. Immutable. */
public interface RowFilters {
    RowFilters NONE = new RowFilters() {
        @Override
        public Optional<RowFilter> of(String database, String table) {
            return Optional.empty();
        }

        @Override
        public boolean mayHideRows() {
            return false;
        }
    };

    /** Empty if all rows are visible. */
    Optional<RowFilter> of(String database, String table);

    /** Returns false only if all rows of all tables are visible. */
    default boolean mayHideRows() {
        return true;
    }
}
