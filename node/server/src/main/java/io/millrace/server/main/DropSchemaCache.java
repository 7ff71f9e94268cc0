package io.millrace.server.main;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.sql.syntax.Statement;

/** SYSTEM DROP FORMAT SCHEMA CACHE. */
record DropSchemaCache(NodeSchemas schemas) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        schemas.dropCache();
        return call.done();
    }
}
