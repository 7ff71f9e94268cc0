package io.millrace.database.refresh;

import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.sql.table.TableSource;
import java.util.Optional;

/** Finds tables for a refresh, and waits until this node has their committed rows. So it does not matter which node refreshes. */
record CaughtUpTables(LiveTables tables, StorageServices storage) implements ForwardingResolver {
    @Override
    public Optional<TableSource> table(String database, String name) {
        Optional<TableSource> found = tables.table(database, name);
        found.ifPresent(source -> ReplicaCatchUp.await(source, storage));
        return found;
    }
}
