package io.millrace.sql.table;

import java.util.function.BiFunction;

/** A table that offers nothing but a scan. */
public record ScannedTable(TableDefinition definition,
        BiFunction<ScanRequest, QueryContext, BlockStream> scanner) implements TableSource {
    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        return scanner.apply(request, context);
    }
}
