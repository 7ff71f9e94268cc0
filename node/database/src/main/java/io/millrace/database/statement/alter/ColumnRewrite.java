package io.millrace.database.statement.alter;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.catalog.TableEntry;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.background.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites old parts after DROP COLUMN or a change of type. Answers are the same without it; it frees the disk and saves the casts.
 * Used by one thread.
 */
record ColumnRewrite(TableEntry before, TableEntry after) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** @param sync {@code alter_sync} */
    void run(TableMerges merges, long sync) {
        List<String> stale = before.columns()
                .stream()
                .filter(old -> old.isStored()
                        && after.column(old.id()).filter(now -> now.sinceVersion() == old.sinceVersion()).isEmpty())
                .map(old -> after.column(old.id())
                        .map(now -> "MODIFY COLUMN " + SqlText.quotedIdentifier(now.name()) + " "
                                + now.declaredType().text())
                        .orElse("DROP COLUMN " + SqlText.quotedIdentifier(old.name())))
                .toList();
        if (stale.isEmpty()) {
            return;
        }
        try {
            long id = merges.mutations()
                    .submit(MutationCommand.rewrite("(" + String.join(", ", stale) + ")", Optional.empty(),
                            after.schemaVersion()), TIMEOUT);
            merges.mutations().await(id, merges.isStopped() ? 0 : sync);
        } catch (UserException | RetriableException | UnknownOutcomeException e) {
            throw new UserException(ErrorCode.UNFINISHED, "Table " + after.name()
                    + " is changed, but its old parts are not all rewritten. Cause: " + e.getMessage(), e);
        }
    }
}
