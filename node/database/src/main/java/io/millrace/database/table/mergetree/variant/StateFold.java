package io.millrace.database.table.mergetree.variant;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.sql.aggregate.registry.StateMerger;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;

/** Merges an AggregateFunction or SimpleAggregateFunction column. */
record StateFold(String name, StateMerger merger) implements ColumnFold {
    static Optional<ColumnFold> of(CatalogColumn column) {
        return StateMerger.of(column.declaredType()).map(merger -> new StateFold(column.name(), merger));
    }

    @Override
    public List<String> names() {
        return List.of(name);
    }

    @Override
    public List<Column> fold(List<Column> columns, int[] runOfRow, int runCount) {
        // The floats of a single group are added in another order, so the last digits would depend on where blocks are cut.
        return List.of(merger.merge(columns.getFirst(), runOfRow, Math.max(2, runCount)).slice(0, runCount));
    }
}
