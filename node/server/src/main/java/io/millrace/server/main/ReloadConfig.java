package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.server.config.ConfigInForce;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Stream;

/** SYSTEM RELOAD CONFIG and USERS. It answers one row for each key that has changed, and when it holds. */
record ReloadConfig(ConfigInForce config) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        try {
            ConfigInForce.Reloaded reloaded = config.reload();
            return call.texts(List.of("key", "in_force"), Stream.concat(
                    reloaded.now().stream().map(key -> List.of(key, "now")),
                    reloaded.atNextStart().stream().map(key -> List.of(key, "after a restart"))).toList());
        } catch (ConfigException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The configuration was not reloaded: " + e.getMessage(),
                    e);
        }
    }
}
