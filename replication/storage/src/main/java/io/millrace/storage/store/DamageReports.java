package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts damaged parts and reports them to their tables. For any thread. */
public final class DamageReports {
    private static final Logger LOG = LoggerFactory.getLogger(DamageReports.class);

    /** Is notified of damaged parts of a table, on the thread that found the damage. It must only record them. */
    @FunctionalInterface
    public interface Listener {
        void damaged(StoredPart part);
    }

    private final Map<UUID, Listener> listeners = new ConcurrentHashMap<>();
    private final AtomicLong partCount = new AtomicLong();
    private volatile Function<UUID, Optional<String>> tableNames = _ -> Optional.empty();

    /** Sets how messages name tables. The function must not block. */
    public void nameTablesBy(Function<UUID, Optional<String>> names) {
        tableNames = names;
    }

    /** For messages. A table without a name, such as a dropped one, has its id. */
    String nameOf(UUID tableId) {
        return tableNames.apply(tableId).orElseGet(tableId::toString);
    }

    /** From now on the listener learns of damaged parts of the table. One listener per table. */
    public void listen(UUID tableId, Listener listener) {
        listeners.put(tableId, listener);
    }

    /** The reverse of {@link #listen}. */
    public void forget(UUID tableId) {
        listeners.remove(tableId);
    }

    void report(StoredPart part, CorruptionException cause) {
        partCount.incrementAndGet();
        UUID table = part.tableId();
        LOG.error("Part {} ({}) of table {} is damaged here; it is quarantined and fetched again: {}",
                part.fact().name(), part.partId(), nameOf(table), cause.getMessage());
        tellTable(part);
    }

    /** Also for a part that has joined the part set since its report, which the table has then ignored. */
    public void tellTable(StoredPart part) {
        Listener listener = listeners.get(part.tableId());
        if (listener != null) {
            listener.damaged(part);
        }
    }

    /** How many parts were found damaged since the store was opened. */
    public long partCount() {
        return partCount.get();
    }
}
