package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** Tells the hidden tables in which INCREMENTAL views keep their results. */
public final class IncrementalResults {
    public static final String STATE = "_view_state";
    public static final String DELETED = "_view_deleted";
    public static final String VERSION = "_view_version";
    /** The columns that are not those of the view's query. */
    public static final List<String> HIDDEN = List.of(STATE, DELETED, VERSION);

    private IncrementalResults() {}

    public static boolean isOne(TableEntry table) {
        return table.name().isInnerTable() && table.column(DELETED).isPresent() && table.column(VERSION).isPresent();
    }

    /** Whether the query has got columns that readers do not see yet, because a round has to fill them first. */
    public static boolean hasNewColumns(TableEntry result) {
        return result.columns().stream().anyMatch(column -> !HIDDEN.contains(column.name()) && isHidden(column));
    }

    public static boolean isHidden(CatalogColumn column) {
        return column.written().defaultKind() == DdlStatement.DefaultKind.MATERIALIZED;
    }

    /**
     * Refuses a statement that would change the rows of such a table. The view would differ from its query, and the table after its TO would never
     * learn of the rows that have gone.
     */
    public static void refuseChange(TableEntry table, QualifiedName named) {
        if (isOne(table)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The rows of " + named
                    + " are those of an INCREMENTAL view, and follow its query. Change its tables, its query or its IMMUTABLE WHERE");
        }
    }
}
