package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** SYSTEM FLUSH OUTBOX: returns when all that this shard has committed for an Iceberg or Kafka table has arrived there. */
public record FlushOutbox(CatalogHolder catalog, LiveTables tables) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QualifiedName name = command.target();
        if (name == null || command.argument() != null || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: SYSTEM FLUSH OUTBOX takes the name of an Iceberg or Kafka table and nothing else");
        }
        TableEntry table = catalog.catalog().require(call.fullName(name));
        tables.engine(table.uuid())
                .flatMap(OutboxEngine::outboxOf)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, tables.reason(table)
                        .orElse("Table " + table.name() + " has no outbox: its engine is " + table.engineName())))
                .flush(call.context().settings().get(QuerySettings.ALLOW_DUPLICATES));
        return call.done();
    }
}
