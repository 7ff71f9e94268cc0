package io.millrace.database.table.dictionary;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.database.system.DictionaryStatus;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of all rows of the source. The first user after its lifetime loads it again; the others go on with the old rows meanwhile, and
 * also if the load fails.
 */
final class LoadedDictionary extends DictionaryRows {
    private static final Logger LOG = LoggerFactory.getLogger(LoadedDictionary.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);

    private final AtomicLong loadCount = new AtomicLong();
    private final AtomicReference<@Nullable Loaded> loaded = new AtomicReference<>();
    private volatile Instant dueAt = Instant.MAX;

    /** @param number orders the loads: of overlapping ones, the one that began last wins */
    private record Loaded(KeySearch.InMemory rows, long number, Instant at, Optional<Object> version) {}

    LoadedDictionary(DictionaryDefinition meaning, SourceReader reader) {
        super(meaning, reader);
    }

    @Override
    Block rows(QueryContext context) {
        return search(context).block();
    }

    @Override
    public KeySearch.InMemory search(QueryContext context) {
        Loaded old = loaded.get();
        if (old == null) {
            return load(context, null);
        }
        if (!reader.now().isBefore(dueAt) && !reader.isReading()) {
            try {
                return load(context, old);
            } catch (UserException | RetriableException | UnknownOutcomeException e) {
                context.checkRunning();
                dueAt = reader.now().plus(PAUSE_AFTER_FAILURE);
                LOG.warn("Dictionary {} keeps its old rows: {}", definition().fullName(), e.getMessage());
            }
        }
        return old.rows();
    }

    @Override
    public void reload(QueryContext caller) {
        load(caller, null);
    }

    /** @param old stays if the source says that it has not changed */
    private KeySearch.InMemory load(QueryContext caller, @Nullable Loaded old) {
        long number = loadCount.incrementAndGet();
        Loaded next = reader.read(caller.principal(), caller.allowance(), reading -> {
            // Taken first, so that a change during the read is seen next time.
            Optional<Object> version = reader.source().version(reading);
            return old != null && version.isPresent() && old.version().equals(version) ? old
                    : new Loaded(index(reader.source().open(reading), caller.allowance()), number, reader.now(),
                            version);
        });
        loaded.updateAndGet(other -> other != null && other.number() > next.number() ? other : next);
        dueAt = meaning.expiry(reader.now());
        return next.rows();
    }

    @Override
    public DictionaryStatus status() {
        Optional<Loaded> last = Optional.ofNullable(loaded.get());
        Optional<Block> rows = last.map(each -> each.rows().block());
        return reader.status(rows.map(Block::rowCount).orElse(0), rows.map(Block::sizeBytes).orElse(0L),
                last.map(Loaded::at));
    }
}
