package io.millrace.database.table.engine;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A table with no rows of its own. With a query, it reads as that query. */
record NoRows(TableDefinition definition, Optional<Query> viewQuery,
        Optional<QualifiedName> target, Supplier<List<String>> ownNames, BooleanSupplier lends) implements TableSource {
    NoRows(TableDefinition definition, Optional<Query> viewQuery) {
        this(definition, viewQuery, Optional.empty(), List::of, () -> false);
    }

    @Override
    public boolean lendsTarget() {
        return lends.getAsBoolean();
    }

    @Override
    public List<String> viewColumns() {
        return ownNames.get();
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        return BlockStream.of(definition.schemaOf(request.columns()), List.of());
    }
}
