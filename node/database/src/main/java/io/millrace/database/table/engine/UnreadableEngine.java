package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table whose definition this release does not understand. It can only be dropped. */
record UnreadableEngine(TableEntry entry, ServerDefaults server, StorageServices storage) implements TableEngine {
    @Override
    public void check(Catalog after, boolean isNew) {
        entry.requireReadable();
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        entry.requireReadable();
    }

    @Override
    public TableSource rows() {
        throw new IllegalStateException("never opened: " + entry.name());
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        throw new IllegalStateException("never opened: " + entry.name());
    }

    @Override
    public void drop() {
        new MergeTreeEngine(entry, server, storage).drop(); // it may have parts
    }
}
