package io.millrace.database.statement.system;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** SYSTEM REPLAY DEAD LETTERS. */
public record ReplayDeadLetters(LiveTables tables) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        boolean isForced = command.modifiers().equals(List.of("FORCE"));
        if (command.target() == null || command.argument() != null || !(isForced || command.modifiers().isEmpty())) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: expected SYSTEM REPLAY DEAD LETTERS kafka_table [FORCE]");
        }
        QualifiedName table = command.target().inDatabase(context.currentDatabase());
        Set<String> told = new HashSet<>();
        LetterReplay.Terms terms = new LetterReplay.Terms(isForced, viewPath -> risksOf(table, viewPath).stream()
                .filter(told::add)
                .forEach(risk -> ExactlyOnce.allowWeaker(context.settings(), context::notice, risk)));
        LetterReplay.Report report = tables.consumption().replayLetters(table, terms, context.allowance());
        if (report.readAgain() > 0) {
            context.notice(
                    "Letters whose messages were read again since, and which are marked as replayed without rows: "
                            + report.readAgain());
        }
        return call.texts(List.of("replayed", "remaining", "first_error"), List
                .of(List.of(Long.toString(report.replayed()), Long.toString(report.remaining()), report.firstError())));
    }

    /** A message that a view has failed on has passed the deduplication of its Kafka table, and one that could not be parsed has not. */
    private List<String> risksOf(QualifiedName table, List<String> viewPath) {
        List<String> risks = new ArrayList<>();
        if (viewPath.isEmpty() && tables.consumption().deduplicates(table)) {
            risks.add("A replay does not look at " + DeduplicationSettings.KEY
                    + ". If a message that could not be parsed was sent twice, the views get it twice");
        }
        if (tables.consumption().isMirror(table)) {
            risks.add(
                    "A replayed change does not reach later changes of its row that have left a value out, and after a change"
                            + " of the key it can bring a deleted row back. A new snapshot is exact");
        }
        return risks;
    }
}
