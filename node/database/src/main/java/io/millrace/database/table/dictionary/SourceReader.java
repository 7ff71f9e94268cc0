package io.millrace.database.table.dictionary;

import io.millrace.catalog.definer.Definers;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.database.session.UserErrors;
import io.millrace.database.system.DictionaryStatus;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Runs the reads of one dictionary's source, and remembers how the last one ended. Any thread. */
final class SourceReader {
    private final DictionaryDefinition meaning;
    private final DictionarySource source;
    private final ServerDefaults server;
    private final StorageServices storage;
    private final TableResolver tables;
    private final Set<Thread> readers = ConcurrentHashMap.newKeySet();
    private volatile String lastError = "";

    SourceReader(DictionaryDefinition meaning, ServerDefaults server, StorageServices storage, TableResolver tables) {
        this.meaning = meaning;
        this.source = meaning.source(server);
        this.server = server;
        this.storage = storage;
        this.tables = tables;
    }

    DictionarySource source() {
        return source;
    }

    boolean isReading() {
        return !readers.isEmpty();
    }

    Instant now() {
        return storage.context().clock().instant();
    }

    /**
     * Works with the server's settings, and within these limits of memory and time.
     *
     * @param caller gets the text of an error only if it may read all of the source, since the error can quote more than the dictionary has
     */
    <T> T read(Principal caller, Allowance allowance, Function<DictionarySource.Reading, T> work) {
        if (!readers.add(Thread.currentThread())) {
            throw new UserException(ErrorCode.INFINITE_LOOP,
                    "The source of dictionary " + meaning.table().fullName() + " uses that dictionary");
        }
        try {
            QueryContext context = server.contextOf(meaning.entry())
                    .forTask(meaning.sourceDatabase(), allowance)
                    .withSettings(meaning.settings());
            source.need().ifPresent(context.principal()::require);
            T result = work.apply(new DictionarySource.Reading(context, source instanceof DictionaryQuery
                    ? WholeTables.of(tables, storage, meaning.clauses().source().option("TABLE"))
                    : tables, storage));
            if (allowance.isTimeUp()) { // timeout_overflow_mode = 'break' cuts scans short
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Timeout exceeded");
            }
            lastError = "";
            return result;
        } catch (UserException | RetriableException | UnknownOutcomeException e) {
            lastError = String.valueOf(e.getMessage());
            throw e instanceof UserException refusal
                    ? DictionaryLoadException.around(shownTo(caller, refusal), meaning.table().fullName(), source)
                    : e;
        } catch (RuntimeException | StackOverflowError e) {
            throw DictionaryLoadException.around(shownTo(caller, UserErrors.of(e)), meaning.table().fullName(), source);
        } finally {
            readers.remove(Thread.currentThread());
        }
    }

    private UserException shownTo(Principal caller, UserException e) {
        return Definers.isRefusal(e) || caller.seesAllOf(caller.rights().ownership().quotedBy(meaning.entry().name()))
                ? e
                : new UserException(e.code(), caller.withheldReason("dictionaries"));
    }

    DictionaryStatus status(long rowCount, long sizeBytes, Optional<Instant> readAt) {
        List<Field> fields = meaning.schema().fields();
        return new DictionaryStatus(meaning.type(), fields.subList(0, meaning.keys().size()),
                fields.subList(meaning.searchedColumns().size(), fields.size()), source.text(), meaning.clauses(),
                rowCount,
                sizeBytes, readAt, lastError);
    }
}
