package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;

/** Warns the author of a CREATE of what a dropped table may have left under the same name or UUID. Used by the statement's thread. */
public record ReuseNotices(LiveTables tables, TableServices services, QueryContext context) {
    void warnOf(DdlStatement.CreateTable create, Catalog catalog) {
        if (create.uuid() != null) {
            context.notice("If a dropped table had this UUID, a fault can make a node mix the two up and lose rows."
                    + " Leave out the UUID clause in that case.");
        }
    }
}
