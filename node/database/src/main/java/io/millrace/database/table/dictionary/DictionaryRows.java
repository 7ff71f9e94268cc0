package io.millrace.database.table.dictionary;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.database.system.DictionaryStatus;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.sql.execution.BlockCast;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of a dictionary. The first user after its lifetime loads it again; the others go on with the old rows meanwhile, and
 * also if the load fails. Any thread.
 */
public final class DictionaryRows implements LookupTable {
    private static final Logger LOG = LoggerFactory.getLogger(DictionaryRows.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);

    private final DictionaryDefinition meaning;
    private final ServerDefaults server;
    private final StorageServices storage;
    private final TableResolver tables;
    private final Set<Thread> loading = ConcurrentHashMap.newKeySet();
    private final AtomicLong loadCount = new AtomicLong();
    private final AtomicReference<@Nullable Loaded> loaded = new AtomicReference<>();
    private volatile Instant dueAt = Instant.MAX;
    private volatile String lastError = "";

    /** @param number of loads that overlap, the one that began last stays */
    private record Loaded(KeyedRows rows, long number, Instant at, Optional<DictionaryFile.Version> file) {}

    public DictionaryRows(DictionaryDefinition meaning, ServerDefaults server, StorageServices storage,
            TableResolver tables) {
        this.meaning = meaning;
        this.server = server;
        this.storage = storage;
        this.tables = tables;
    }

    @Override
    public TableDefinition definition() {
        return meaning.table();
    }

    @Override
    public Purpose purpose() {
        return new Purpose.Attributes();
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Block rows = SmallRows.pick(lookup(context).block(), SmallRows.schema(meaning.schema(), request.columns()));
        context.addRead(rows.rowCount(), rows.sizeBytes());
        return BlockStream.of(rows.schema(), List.of(rows));
    }

    @Override
    public KeyedRows lookup(QueryContext context) {
        Loaded old = loaded.get();
        if (old == null) {
            return load(context);
        }
        if (!now().isBefore(dueAt) && loading.isEmpty()) {
            try {
                return load(context, old);
            } catch (UserException | RetriableException | UnknownOutcomeException e) {
                context.checkRunning();
                dueAt = now().plus(PAUSE_AFTER_FAILURE);
                LOG.warn("Dictionary {} keeps its old rows: {}", definition().fullName(), e.getMessage());
            }
        }
        return old.rows();
    }

    /** Reads the source now, with the server's settings and within the caller's limits of memory and time. */
    public KeyedRows load(QueryContext caller) {
        return load(caller, null);
    }

    /** @param old stays if it was read from a file that has not changed */
    private KeyedRows load(QueryContext caller, @Nullable Loaded old) {
        if (!loading.add(Thread.currentThread())) {
            throw new UserException(ErrorCode.INFINITE_LOOP,
                    "The source of dictionary " + definition().fullName() + " uses that dictionary");
        }
        try {
            long number = loadCount.incrementAndGet();
            QueryContext context = server.contexts()
                    .get()
                    .forTask(meaning.sourceDatabase(), caller.allowance())
                    .withSettings(meaning.settings());
            Loaded next = meaning.clauses().readsFile() ? readFile(context, number, old)
                    : new Loaded(readTable(context), number, now(), Optional.empty());
            loaded.updateAndGet(other -> other != null && other.number() > number ? other : next);
            DictionaryClauses life = meaning.clauses();
            dueAt = life.maxSeconds() == 0 ? Instant.MAX
                    : now()
                            .plusSeconds(RandomGenerator.getDefault()
                                    .nextLong(Math.max(1, life.minSeconds()), life.maxSeconds() + 1));
            lastError = "";
            return next.rows();
        } catch (UserException | RetriableException | UnknownOutcomeException e) {
            lastError = String.valueOf(e.getMessage());
            throw e instanceof UserException refusal ? DictionaryLoadException.around(refusal, meaning) : e;
        } finally {
            loading.remove(Thread.currentThread());
        }
    }

    private Loaded readFile(QueryContext context, long number, @Nullable Loaded old) {
        DictionaryFile file = new DictionaryFile(meaning, server.userFilesPath());
        // Taken first, so that a change during the read is seen next time.
        Optional<DictionaryFile.Version> version = Optional.of(file.version());
        return old != null && old.file().equals(version) ? old
                : new Loaded(file.read(server.formats(), context), number, now(), version);
    }

    private KeyedRows readTable(QueryContext context) {
        meaning.sourceTable()
                .flatMap(name -> new TableOpener(tables, context.principal())
                        .open(QualifiedName.of(meaning.sourceDatabase(), name)))
                .ifPresent(source -> ReplicaCatchUp.await(source, storage));
        Schema schema = meaning.schema();
        try (SelectResult result = SelectExecutor.execute(meaning.query(), context, tables)) {
            boolean isByName = meaning.sourceTable().isEmpty()
                    && schema.fields().stream().allMatch(field -> result.schema().indexOf(field.name()) >= 0);
            BlockCast cast = isByName ? BlockCast.byName(result.schema(), schema, context.serverZone())
                    : BlockCast.byPosition(result.schema(), schema, CastSettings.of(context));
            KeyedRows rows = KeyedRows.read(definition().fullName(), SmallRows.map(result, schema, cast::apply),
                    meaning.keys(), meaning.keepsLastRow(),
                    context.allowance());
            if (context.allowance().isTimeUp()) { // timeout_overflow_mode = 'break' cuts scans short
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "Timeout exceeded");
            }
            return rows;
        }
    }

    public DictionaryStatus status() {
        Optional<Loaded> last = Optional.ofNullable(loaded.get());
        Optional<Block> rows = last.map(each -> each.rows().block());
        List<Field> fields = meaning.schema().fields();
        int keyCount = meaning.keys().size();
        return new DictionaryStatus(meaning.type(), fields.subList(0, keyCount),
                fields.subList(keyCount, fields.size()),
                meaning.sourceText(), meaning.clauses(),
                rows.map(Block::rowCount).orElse(0),
                rows.map(Block::sizeBytes).orElse(0L), last.map(Loaded::at), lastError);
    }

    private Instant now() {
        return storage.context().clock().instant();
    }
}
