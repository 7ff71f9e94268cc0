package io.millrace.database.job;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.LetterRows;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.consume.RangeReader;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks for dead letters whose rows a job would store, and their replay again. Any thread.
 *
 * @param isRun whether the job runs the view of this full name, which is its own or one behind it
 */
record JobLetters(JobServices shared, QualifiedName view, TableEntry source, Predicate<String> isRun) {
    /** @throws UserException HAVE_DEPENDENT_OBJECTS (630) */
    void requireNone() {
        if (exist()) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "Dead letters wait whose rows this job would give to " + view
                            + ", and their replay would add them again. First run SYSTEM REPLAY DEAD LETTERS in all shards, or delete them from "
                            + DeadLetterTables.LETTERS);
        }
    }

    /** For the end of a job that has replaced a view, which may have failed on messages until then. */
    void warnOfNewOnes(QueryContext context) {
        String advice = "The new view has the rows of dead letters that the former one has made during the job. Delete these, or a replay adds them again.";
        try {
            if (exist()) {
                context.notice(advice);
            }
        } catch (UserException e) {
            context.notice(advice + " The search for them has failed with " + e.code() + ".");
        }
    }

    /** A message that still cannot be parsed does not count, since the job leaves it out. */
    private boolean exist() {
        Catalog catalog = shared.catalog().applied().get();
        if (!DeadLetterTables.areIn(catalog)) {
            return false;
        }
        try {
            Stream.of(DeadLetterTables.LETTERS, DeadLetterTables.REPLAYS)
                    .map(catalog::require)
                    .forEach(shared.tables()::catchUp);
            return anyWaits("has(view_path, " + SqlText.string(view.toString()) + ")",
                    letter -> isRun.test(letter.viewPath().getLast()))
                    || (source.kind() == TableKind.KAFKA && anyCanBeParsedNow());
        } catch (RetriableException e) {
            throw JobServices.notRun(e);
        }
    }

    private boolean anyCanBeParsedNow() {
        KafkaAccess queue = ((KafkaEngine) shared.engineOf(source)).access();
        String name = source.name().name();
        MessageRows rows = RangeReader.newRows(queue.settings(), name, queue.columns(), Set.of(),
                shared.tables().services().server().formats());
        return anyWaits("empty(view_path) AND database = " + SqlText.string(source.database()) + " AND table = "
                + SqlText.string(name), letter -> {
                    try {
                        return rows.add(letter.message()).rowCount() > 0;
                    } catch (DecoderUnavailableException e) {
                        throw e.toUser("a dead letter of " + source.name());
                    } catch (UserException e) {
                        if (!MessageRows.isOfMessage(e)) {
                            throw e;
                        }
                        return false;
                    }
                });
    }

    private boolean anyWaits(String condition, Predicate<LetterRows.Letter> counts) {
        String sql = "SELECT " + LetterRows.SELECTED + " FROM "
                + shared.inAllShards(DeadLetterTables.LETTERS.toString()) + " WHERE " + condition
                + " AND letter_id GLOBAL NOT IN (SELECT letter_id FROM "
                + shared.inAllShards(DeadLetterTables.REPLAYS.toString()) + ")" + JobServices.ALL_ROWS;
        return shared.read(sql, shared.tables(), rows -> rows.map(LetterRows::read).anyMatch(counts));
    }
}
