package io.millrace.server.main;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.sql.syntax.Statement;

/** SYSTEM DROP FORMAT SCHEMA CACHE. */
record DropSchemaCache(NodeSchemas schemas, LiveTables tables) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        tables.shards().requireOneNodeFor(command.cluster(), command.title());
        schemas.dropCache();
        return call.done();
    }
}
