package io.millrace.database.statement.system;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** SYSTEM REPLAY DEAD LETTERS. */
public record ReplayDeadLetters(LiveTables tables) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        if (command.target() == null || command.argument() != null
                || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: SYSTEM REPLAY DEAD LETTERS takes the name of a Kafka table and nothing else");
        }
        QualifiedName table = command.target().inDatabase(context.currentDatabase());
        LetterReplay.Report report = tables.consumption().replayLetters(table, context.allowance());
        if (report.replayed() > 0 && tables.consumption().deduplicates(table)) {
            context.notice("A replay does not look at " + DeduplicationSettings.KEY
                    + ". If a message that could not be parsed was sent twice, the views have got it twice");
        }
        if (report.replayed() > 0 && tables.consumption().isMirror(table)) {
            context.notice(
                    "A replayed change does not reach later changes of its row that have left a value out, and after a change"
                            + " of the key it can bring a deleted row back. If that may have happened, take a new snapshot");
        }
        return call.texts(List.of("replayed", "remaining", "first_error"), List
                .of(List.of(Long.toString(report.replayed()), Long.toString(report.remaining()), report.firstError())));
    }
}
