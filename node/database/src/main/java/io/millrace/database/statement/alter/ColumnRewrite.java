package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rewrites old parts after DROP COLUMN or a change of type. Answers are the same without it; it frees the disk and saves the casts.
 * Also after a column has begun to look into a dictionary. Each node has its own copy of that, so old parts would have other values on
 * each replica until one of them has stored its values for all. Used by one thread.
 */
record ColumnRewrite(TableEntry before, TableEntry after) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** @param sync {@code alter_sync} */
    void run(TableMerges merges, long sync) {
        String reason = reason();
        if (reason.isEmpty()) {
            return;
        }
        try {
            long id = merges.mutations()
                    .submit(MutationCommand.rewrite(reason, Optional.empty(),
                            after.schemaVersion()), TIMEOUT);
            merges.mutations().await(id, merges.isStopped() ? 0 : sync);
        } catch (UserException | RetriableException | UnknownOutcomeException e) {
            throw new UserException(ErrorCode.UNFINISHED, "Table " + after.name()
                    + " is changed, but its old parts are not all rewritten. Cause: " + e.getMessage(), e);
        }
    }

    /** As {@code system.mutations} shows it; empty if nothing is to be rewritten. */
    String reason() {
        List<String> stale = Stream.concat(changedColumns(), newLookups()).toList();
        return stale.isEmpty() ? "" : "(" + String.join(", ", stale) + ")";
    }

    private Stream<String> changedColumns() {
        return before.columns()
                .stream()
                .filter(old -> old.isStored()
                        && after.column(old.id()).filter(now -> now.sinceVersion() == old.sinceVersion()).isEmpty())
                .map(old -> after.column(old.id())
                        .map(now -> "MODIFY COLUMN " + SqlText.quotedIdentifier(now.name()) + " "
                                + now.declaredType().text())
                        .orElse("DROP COLUMN " + SqlText.quotedIdentifier(old.name())));
    }

    private Stream<String> newLookups() {
        return after.columns()
                .stream()
                .filter(now -> now.isStored() && looksUp(after, now)
                        && before.column(now.id()).filter(old -> looksUp(before, old)).isEmpty())
                .map(now -> "MATERIALIZE COLUMN " + SqlText.quotedIdentifier(now.name()));
    }

    private static boolean looksUp(TableEntry table, CatalogColumn column) {
        return DictionaryUses.areIn(new AliasColumns(table).expressionOf(column));
    }
}
