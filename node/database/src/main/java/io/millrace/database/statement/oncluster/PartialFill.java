package io.millrace.database.statement.oncluster;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.table.distributed.RowOrigin;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * A statement that creates a table in all shards and fills it from the rows of only one, although its text suggests all. POPULATE and
 * CREATE TABLE … AS SELECT with ON CLUSTER report this. Replacing a table is refused, since the other shards would lose their rows of it.
 *
 * @param population runs POPULATE, and takes the statements that it runs exactly
 */
public record PartialFill(LoggedDdl logged, StatementTask<DdlStatement.CreateMaterializedView> population)
        implements
            StatementTask<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return switch (statement) {
            case DdlStatement.CreateMaterializedView s -> s.populate() && s.target() == null
                    && (s.orReplace() || !exists(s.name(), context)) && missesShards(s.query(), context)
                    && !population.takes(s, context);
            case DdlStatement.CreateTable s when s.as() instanceof DdlStatement.CreateSource.OfQuery source ->
                source.withRows()
                        && (exists(s.name(), context) ? s.mode() != DdlStatement.CreateMode.CREATE && !s.ifNotExists()
                                : s.cluster() != null)
                        && missesShards(source.query(), context);
            default -> false;
        };
    }

    private boolean exists(QualifiedName name, QueryContext context) {
        return logged.catalog().catalog().entry(name.inDatabase(context.currentDatabase())).isPresent();
    }

    private boolean missesShards(Query query, QueryContext context) {
        return !logged.storage().isOneShard()
                && RowOrigin.ofRows(query, context.currentDatabase(), logged.catalog().catalog())
                        .contains(RowOrigin.OWN_SHARD);
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        QualifiedName name = statement instanceof DdlStatement.CreateMaterializedView view ? view.name()
                : ((DdlStatement.CreateTable) statement).name();
        if (exists(name, call.context())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Replacing " + name
                    + " by the rows of a shard's own table is not"
                    + " supported on several shards, because only this shard's rows would be copied. Create it empty, then send"
                    + " INSERT … SELECT to one node of each shard");
        }
        call.context()
                .notice(name
                        + " is filled from the rows of this node's shard only. Send INSERT … SELECT to one node of each"
                        + " other shard.");
        return statement instanceof DdlStatement.CreateMaterializedView view ? population.run(view, call)
                : logged.run(statement, call);
    }
}
