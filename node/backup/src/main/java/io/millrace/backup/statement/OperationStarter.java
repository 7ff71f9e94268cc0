package io.millrace.backup.statement;

import io.millrace.backup.operation.BackupOperation;
import io.millrace.backup.operation.BackupOperations;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.operation.OperationSettings;
import io.millrace.backup.operation.StatementWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.system.TypedRows;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** Runs the work of a BACKUP or RESTORE as an operation, and makes the statement's answer. Any thread. */
public record OperationStarter(BackupOperations operations, StorageServices storage) {
    private static final List<String> COLUMNS = List.of("id String", "status " + BackupOperation.Status.TYPE);

    /** @param countsAsGood whether success resets the age of the last good backup */
    QueryResult run(BackupOperation.Request wanted, boolean isAsync, boolean countsAsGood, StatementCall call,
            Consumer<BackupWatch> work) {
        BackupOperation.Status status = isAsync ? wanted.kind().running : wanted.kind().done;
        Block answer = TypedRows.block(COLUMNS, List.of(List.of(wanted.id(), status.name())));
        if (isAsync) {
            return call.rowsThenGoOn(answer, () -> {
                BackupOperations.Run run = operations.begin(wanted, call.context(), countsAsGood);
                return atEnd -> run.start(work, atEnd);
            });
        }
        operations.begin(wanted, call.context(), countsAsGood).run(work);
        return call.rows(answer);
    }

    static BackupOperation.Request wanted(BackupOperation.Kind kind, OperationSettings operation,
            WrittenPlaces.Named named,
            BackupClause clause) {
        Map<String, String> shown = SecretText.shown(Settings.texts(clause.settings()));
        shown.remove(BackupClause.PASSWORD);
        shown.remove("id");
        shown.replaceAll((_, value) -> StatementWatch.shortened(value));
        return new BackupOperation.Request(operation.id().orElseGet(() -> UUID.randomUUID().toString()), kind,
                named.place().text(),
                named.base().map(BackupPlace::text).orElse(""), shown);
    }
}
