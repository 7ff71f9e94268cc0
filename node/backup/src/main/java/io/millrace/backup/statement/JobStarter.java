package io.millrace.backup.statement;

import io.millrace.backup.job.BackupJob;
import io.millrace.backup.job.BackupJobs;
import io.millrace.backup.job.BackupWatch;
import io.millrace.backup.job.JobSettings;
import io.millrace.backup.job.StatementWatch;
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

/** Runs the work of a BACKUP or RESTORE as a job, and makes the statement's answer. Any thread. */
public record JobStarter(BackupJobs jobs, StorageServices storage) {
    private static final List<String> COLUMNS = List.of("id String", "status " + BackupJob.Status.TYPE);

    /** @param countsAsGood whether success resets the age of the last good backup */
    QueryResult run(BackupJob.Request wanted, boolean isAsync, boolean countsAsGood, StatementCall call,
            Consumer<BackupWatch> work) {
        BackupJob.Status status = isAsync ? wanted.kind().running : wanted.kind().done;
        Block answer = TypedRows.block(COLUMNS, List.of(List.of(wanted.id(), status.name())));
        if (isAsync) {
            return call.rowsThenGoOn(answer, () -> {
                BackupJobs.Run run = jobs.begin(wanted, call.context(), countsAsGood);
                return atEnd -> run.start(work, atEnd);
            });
        }
        jobs.begin(wanted, call.context(), countsAsGood).run(work);
        return call.rows(answer);
    }

    static BackupJob.Request wanted(BackupJob.Kind kind, JobSettings job, WrittenPlaces.Named named,
            BackupClause clause) {
        Map<String, String> shown = SecretText.shown(Settings.texts(clause.settings()));
        shown.remove(BackupClause.PASSWORD);
        shown.remove("id");
        shown.replaceAll((_, value) -> StatementWatch.shortened(value));
        return new BackupJob.Request(job.id().orElseGet(() -> UUID.randomUUID().toString()), kind, named.place().text(),
                named.base().map(BackupPlace::text).orElse(""), shown);
    }
}
