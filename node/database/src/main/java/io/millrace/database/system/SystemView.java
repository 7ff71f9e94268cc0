package io.millrace.database.system;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.Optional;
import java.util.function.Function;

/**
 * A built-in view of system tables. Everybody may read it, with its own rights.
 *
 * @param select the query for a viewer, without the tables that it may not read
 */
record SystemView(TableDefinition definition, Function<Principal, String> select,
        Principal viewer) implements TableSource {
    SystemView(TableDefinition definition, Function<Principal, String> select) {
        this(definition, select, Principal.NODE);
    }

    /** What stands after FROM: the system table, or one without rows that has these columns. */
    static String ifGranted(Principal viewer, String table, String columns) {
        return Disclosure.isGranted(viewer, table) ? "system." + table : "(SELECT " + columns + " WHERE 0)";
    }

    @Override
    public boolean isOpenToAll() {
        return true;
    }

    @Override
    public TableSource openedFor(Principal principal) {
        return new SystemView(definition, select, principal);
    }

    @Override
    public Optional<Query> viewQuery() {
        return Optional.of(TextRows.parse(select.apply(viewer)));
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        throw new IllegalStateException("a view is read through its query: " + definition.fullName());
    }
}
