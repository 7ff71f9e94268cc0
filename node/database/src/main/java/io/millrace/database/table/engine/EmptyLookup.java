package io.millrace.database.table.engine;

import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import java.util.List;

/** A Set or Join table that is not open, for the analysis of queries that look into it. */
record EmptyLookup(TableDefinition definition, LookupTable.Purpose purpose, List<String> keys) implements LookupTable {
    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        return BlockStream.of(definition.schemaOf(request.columns()), List.of());
    }

    @Override
    public KeyedRows lookup(QueryContext context) {
        List<String> columns = definition.columns()
                .stream()
                .filter(ColumnDefinition::isStored)
                .map(ColumnDefinition::name)
                .toList();
        try (BlockStream none = scan(ScanRequest.of(columns), context)) {
            return KeyedRows.read(definition.fullName(), none, keys, false, context.allowance());
        }
    }
}
