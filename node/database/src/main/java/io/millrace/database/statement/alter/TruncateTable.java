package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.statement.define.DropLimits;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import java.util.List;
import java.util.Optional;

/** TRUNCATE. */
public record TruncateTable(TargetTables targets, LiveTables tables) implements RowChange<DdlStatement.Truncate> {
    @Override
    public List<Runnable> prepare(DdlStatement.Truncate statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Catalog catalog = targets.currentCatalog(name, context);
        if (statement.ifExists() && catalog.attached(name).isEmpty()) {
            return List.of();
        }
        TableEntry table = TargetTables.storing(catalog.require(name), catalog);
        IncrementalResults.refuseChange(table, name);
        if (table.kind().has(TableKind.Feature.REPLICA)) {
            new DropLimits(tables, context.settings()).checkTable(table);
            return List.of(() -> {
                targets.mergesOf(table).drops().dropPartition(Optional.empty(), "TRUNCATE", TargetTables.TIMEOUT);
                targets.awaitReplicas(table, false, TargetTables.alterSync(context));
            });
        }
        SmallTableChange.adviceFor(table).ifPresent(advice -> context.notice("No row was removed. " + advice));
        // The rows of a view with TO are not its own.
        return table.kind() == TableKind.MATERIALIZED_VIEW ? List.of() : List.of(() -> tables.clear(table));
    }
}
