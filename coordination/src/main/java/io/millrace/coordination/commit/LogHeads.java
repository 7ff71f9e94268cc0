package io.millrace.coordination.commit;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the log head of each table, to save a ZooKeeper read for each commit. A stale head is harmless, because the commit checks the
 * head's version and reads the head again if the check fails. Thread-safe.
 */
final class LogHeads {
    private final Tables tables;
    private final Map<TablePath, Versioned<LogHead>> known = new ConcurrentHashMap<>();

    LogHeads(Znodes znodes) {
        this.tables = new Tables(znodes);
    }

    /**
     * Returns the head of the log at the wanted path, or empty if no table is there. The cache is used only if it has the wanted
     * incarnation of the table, so a head of any other incarnation comes fresh from ZooKeeper.
     */
    Optional<Versioned<LogHead>> head(LogPosition wanted) {
        TablePath table = wanted.table();
        Versioned<LogHead> cached = known.get(table);
        if (cached != null && wanted.isIn(cached)) {
            return Optional.of(cached);
        }
        Optional<Versioned<LogHead>> read = tables.head(table);
        read.ifPresent(head -> known.put(table, head));
        return read;
    }

    /** Forgets the head, so that it is read again. */
    void forget(TablePath table) {
        known.remove(table);
    }
}
