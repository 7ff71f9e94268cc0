package io.millrace.database.table.engine;

import io.millrace.coordination.log.SourceRange;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.ViewSources;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Set;

/** Reads as its target. Insert plans run its query, and send rows that are inserted into it to the target. */
record MaterializedViewEngine(TableEntry entry) implements TableEngine {
    /** ClickHouse inserts into these. Here they are lists in memory. */
    private static final Set<String> LOGS = Set.of("query_log", "metric_log", "asynchronous_metric_log",
            "asynchronous_insert_log");

    @Override
    public void check(Catalog after, boolean isNew) {
        if (entry.refresh().isPresent()) {
            return; // no table triggers it
        }
        QualifiedName source = ViewSources.of(entry).orElseThrow();
        if (!SystemTables.DATABASE.equals(source.database()) && after.attached(source).isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Unknown table expression identifier '" + source + "' in scope "
                            + SqlText.format(entry.query().orElseThrow()));
        }
        if (isNew && SystemTables.DATABASE.equals(source.database()) && LOGS.contains(source.name())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A materialized view of " + source
                    + " is not supported: it would get no rows. Copy them with INSERT SELECT");
        }
        if (isNew && ViewSources.isFinal(entry.query().orElseThrow())) {
            throw new UserException(ErrorCode.QUERY_IS_NOT_SUPPORTED_IN_MATERIALIZED_VIEW,
                    "Materialized view " + entry.name() + " cannot read " + source
                            + " with FINAL: it sees only the inserted block");
        }
    }

    @Override
    public void checkUsable(Catalog catalog) {
        catalog.require(entry.target().orElseThrow());
        ViewSources.of(entry)
                .filter(source -> !SystemTables.DATABASE.equals(source.database()))
                .ifPresent(catalog::require);
    }

    @Override
    public TableSource rows() {
        return new NoRows(describe(), entry.target().map(name -> SmallRows.selectAll(FromItem.Table.of(name))),
                entry.target());
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        throw new IllegalStateException("rows must go to the target of " + entry.name());
    }
}
