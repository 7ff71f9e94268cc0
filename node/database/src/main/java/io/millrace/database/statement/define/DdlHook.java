package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.CheckedTables;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;

/** A feature's part in the statements of the DDL log. It runs only on the node that got the statement, on the statement's thread. */
public interface DdlHook {
    /** Follows one statement. */
    interface Guard {
        /** Before the statement is logged, and again whenever another one comes first. Throws to refuse it. */
        void check(Catalog before, CatalogStep step);

        /** Whether no other statement may come between the last check and this one. */
        default boolean needsInPlace() {
            return false;
        }

        /** After the statement has succeeded. */
        void finish();
    }

    /** The statement as it is to be logged. */
    default DdlStatement complete(DdlStatement statement, String database) {
        return statement;
    }

    /** Throws if the table must not be dropped or replaced now. With ON CLUSTER, each shard is asked. */
    default void checkDrop(TableEntry table, Catalog catalog, QueryContext context) {}

    Guard guard(DdlStatement statement, QueryContext context);

    /** For {@link DraftDdl}: returns a statement as it would be logged, if the node had these tables. */
    default DdlStatement prepareDraft(DdlStatement statement, CheckedTables tables, Catalog catalog,
            QueryContext context) {
        return complete(statement, context.currentDatabase());
    }

    /** For {@link DraftDdl}: refuses a step as a {@link Guard} would, but must change nothing. */
    default void checkDraft(Catalog before, CatalogStep step, CheckedTables tables, QueryContext context) {}
}
