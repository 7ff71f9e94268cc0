package io.millrace.database.statement.alter;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.DropLimits;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.engine.SmallEngine;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import java.util.Optional;

/** TRUNCATE. */
public record TruncateTable(TargetTables targets, LiveTables tables) implements StatementTask<DdlStatement.Truncate> {
    @Override
    public QueryResult run(DdlStatement.Truncate statement, StatementCall call) {
        QueryContext context = call.context();
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Catalog catalog = targets.currentCatalog(name, context);
        if (statement.ifExists() && catalog.attached(name).isEmpty()) {
            return call.done();
        }
        TableEntry table = TargetTables.storing(catalog.require(name), catalog);
        if (table.kind().has(TableKind.Feature.REPLICA)) {
            targets.requireOneShard(statement.cluster());
            new DropLimits(tables, context.settings()).checkTable(table);
            targets.mergesOf(table).drops().dropPartition(Optional.empty(), "TRUNCATE", TargetTables.PATIENCE);
            targets.awaitReplicas(table, false, TargetTables.alterSync(context));
        } else if (table.kind() != TableKind.MATERIALIZED_VIEW) { // the rows of a view with TO are not its own
            if (!(tables.engine(table.uuid()).orElse(null) instanceof SmallEngine)) {
                tables.shards()
                        .requireOneNodeFor(statement.cluster(), "TRUNCATE of a " + table.engineName() + " table");
            }
            tables.clear(table);
        }
        return call.done();
    }
}
