package io.millrace.coordination.log;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a table's log has at an index that a replica has seen in it, and just before. */
public sealed interface LogTail {
    /** The path has no table, or another one. */
    record NoTable() implements LogTail {}

    /** The entry was deleted, as old ones are. */
    record Truncated() implements LogTail {}

    /** The log has not come so far. */
    record NotReached() implements LogTail {}

    /** @param entries in order; the last one is at the index */
    record Entries(List<IndexedEntry> entries) implements LogTail {
        public Entries {
            entries = List.copyOf(entries);
        }
    }

    /** @param incarnation that the table was created with */
    static LogTail read(Znodes znodes, TablePath table, String incarnation, long index, int maxEntries) {
        Optional<LogHead> head = head(znodes, table, incarnation);
        if (head.isEmpty()) {
            return new NoTable();
        }
        TableLog log = new TableLog(znodes, table);
        List<IndexedEntry> entries = new ArrayList<>();
        long from = Math.max(index - maxEntries + 1, LogIndexes.of(LogIndexes.generation(index), 0));
        var _ = log.readPresent(head.get(), from, index + 1, entries);
        if (!entries.isEmpty() && entries.getLast().index() == index) {
            return new Entries(entries);
        }
        // In this order: a truncation raises its mark, and a drop marks the head, before they delete.
        if (log.firstKeptIndex() > index) {
            return new Truncated();
        }
        return head(znodes, table, incarnation).isEmpty() ? new NoTable() : new NotReached();
    }

    private static Optional<LogHead> head(Znodes znodes, TablePath table, String incarnation) {
        return new Tables(znodes).head(table, incarnation).map(Versioned::value);
    }
}
