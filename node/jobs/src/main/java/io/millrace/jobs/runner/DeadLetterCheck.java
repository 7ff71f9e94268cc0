package io.millrace.jobs.runner;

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
 * Looks for dead letters (stored Kafka messages that have failed) whose rows a job would store, and which a later replay would then store a
 * second time. Thread-safe.
 *
 * @param isRun tells by the full name of a view whether the job runs it, as its own view or as one further down the chain
 */
public record DeadLetterCheck(JobServices services, QualifiedName view, TableEntry source, Predicate<String> isRun) {
    /**
     * Keeps a job from starting while there are dead letters (stored Kafka messages that have failed) whose rows it would store, because
     * their replay would store those rows again.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if there are any
     */
    public void requireNone() {
        if (exist()) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "Dead letters wait whose rows this job would give to " + view
                            + ", and their replay would add them again. First run SYSTEM REPLAY DEAD LETTERS in all shards, or delete them from "
                            + DeadLetterTables.LETTERS);
        }
    }

    /**
     * Warns the user after a job has replaced a view. The old view ran until the job ended, and may have stored messages that it failed on
     * as dead letters. The new view has got their rows from the job, so a replay would add them again.
     */
    public void warnOfNewOnes(QueryContext context) {
        String advice = "The new view has the rows of dead letters that the former one has made during the job."
                + " A replay leaves these out; delete them.";
        try {
            if (exist()) {
                context.notice(advice);
            }
        } catch (UserException e) {
            context.notice(advice + " The search for them has failed with " + e.code() + ".");
        }
    }

    /**
     * Whether any shard has dead letters that wait for a replay, and whose rows the job would store too. A message that still cannot be
     * parsed does not count, because the job leaves it out too.
     */
    private boolean exist() {
        try {
            return catchUpWithLetters() && (anyWaits("has(view_path, " + SqlText.string(view.toString()) + ")",
                    letter -> isRun.test(letter.viewPath().getLast()))
                    || (source.kind() == TableKind.KAFKA && anyCanBeParsedNow()));
        } catch (RetriableException e) {
            throw JobServices.notRun(e);
        }
    }

    /**
     * Fails a running job whose Kafka table was altered so that it parses the message of a waiting letter.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if there is such a letter
     */
    void requireNoneParsable() {
        if (catchUpWithLetters() && anyCanBeParsedNow()) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "Table " + source.name()
                    + " was changed during the job, and now parses messages of dead letters. Both the job and a replay would give them to "
                    + view + ". Run SYSTEM REPLAY DEAD LETTERS in all shards, and send the statement again");
        }
    }

    /** Returns false if the cluster has no table of dead letters. */
    private boolean catchUpWithLetters() {
        Catalog catalog = services.catalog().applied().get();
        if (!DeadLetterTables.areIn(catalog)) {
            return false;
        }
        Stream.of(DeadLetterTables.LETTERS, DeadLetterTables.REPLAYS)
                .map(catalog::require)
                .forEach(services.tables()::catchUp);
        return true;
    }

    private boolean anyCanBeParsedNow() {
        KafkaAccess queue = ((KafkaEngine) services.engineOf(source)).access();
        String name = source.name().name();
        MessageRows rows = RangeReader.newRows(queue.settings(), name, queue.columns(), Set.of(),
                services.tableServices().server().formats());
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
                + services.inAllShards(DeadLetterTables.LETTERS.toString()) + " WHERE " + condition
                + " AND letter_id GLOBAL NOT IN (SELECT letter_id FROM "
                + services.inAllShards(DeadLetterTables.REPLAYS.toString()) + ")" + JobServices.ALL_ROWS;
        return services.read(sql, services.tables(), rows -> rows.map(LetterRows::read).anyMatch(counts));
    }
}
