package io.millrace.sql.table;

import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The tables that a statement uses, and how much it has written. Thread-safe. */
public final class QueryUsage {
    private final Set<QualifiedName> tables = ConcurrentHashMap.newKeySet();
    private volatile LongSupplier writtenRows = () -> 0;
    private volatile LongSupplier writtenBytes = () -> 0;
    private volatile Consumer<QualifiedName> beforeFirstUse = _ -> {};

    /** @param table with its database */
    public void addTable(QualifiedName table) {
        if (tables.add(table)) {
            beforeFirstUse.accept(table);
        }
    }

    /** The action gets each table once, before the statement reads or writes it. */
    public void beforeFirstUse(Consumer<QualifiedName> action) {
        beforeFirstUse = action;
    }

    /** Both counters are read by other threads while the statement runs. */
    public void followWrites(LongSupplier rows, LongSupplier bytes) {
        writtenRows = rows;
        writtenBytes = bytes;
    }

    public List<QualifiedName> tables() {
        return List.copyOf(tables);
    }

    public long writtenRows() {
        return writtenRows.getAsLong();
    }

    public long writtenBytes() {
        return writtenBytes.getAsLong();
    }
}
