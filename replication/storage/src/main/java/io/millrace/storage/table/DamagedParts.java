package io.millrace.storage.table;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of one table that were here, were found damaged or lost, and are not here again. Changed by the thread that applies
 * the table's log, read by any. In memory: after a start those are known whose files are kept.
 */
public final class DamagedParts {
    private final PartStore store;
    private final Set<PartId> parts = ConcurrentHashMap.newKeySet();
    private final AtomicLong foundCount = new AtomicLong();

    DamagedParts(PartStore store) {
        this.store = store;
    }

    /** A part that is not here: whether it once was. */
    void opened(PartId part) {
        if (store.quarantine().has(part)) {
            parts.add(part);
        }
    }

    void found(PartId part) {
        parts.add(part);
        foundCount.incrementAndGet();
    }

    void changed(PartCover.Difference difference) {
        PartRecord after = difference.after();
        if (after == null || after.state().hasBytes()) {
            parts.remove(difference.part());
        } else if (difference.before() != null && difference.before().state().hasBytes()) {
            found(difference.part());
        }
    }

    public boolean contains(PartId part) {
        return parts.contains(part);
    }

    public int count() {
        return parts.size();
    }

    /** How many were found since the table was opened, whatever became of them. */
    public long foundCount() {
        return foundCount.get();
    }

    /** The damaged file, kept until a good copy is here; empty where there is none, as when it was deleted. */
    public Optional<Path> file(PartId part) {
        return parts.contains(part) ? store.quarantine().file(part) : Optional.empty();
    }
}
