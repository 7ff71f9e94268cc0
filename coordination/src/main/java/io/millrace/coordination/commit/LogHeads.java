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
 * Caches the head of each table's log, the znode that every commit to the table checks, to save a ZooKeeper read for each commit. A stale
 * head is harmless, because the commit checks the head's version and reads the head again if the check fails. Thread-safe.
 */
final class LogHeads {
    private final Tables tables;
    private final Map<TablePath, Versioned<LogHead>> known = new ConcurrentHashMap<>();

    LogHeads(Znodes znodes) {
        this.tables = new Tables(znodes);
    }

    /**
     * Returns the head of the log at the wanted path, or empty if no table is there. A dropped table's path may be used again, so a cached
     * head counts only if it belongs to the wanted table; otherwise ZooKeeper is read.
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

    /** Removes the head znode of a table's log from the cache, so that the next commit reads it from ZooKeeper. */
    void forget(TablePath table) {
        known.remove(table);
    }
}
