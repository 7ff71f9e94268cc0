package io.millrace.database.system;

import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.Optional;

/** A built-in view of system tables. */
record SystemView(TableDefinition definition, String select) implements TableSource {
    @Override
    public Optional<Query> viewQuery() {
        return Optional.of(TextRows.parse(select));
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        throw new IllegalStateException("a view is read through its query: " + definition.fullName());
    }
}
