package io.millrace.incremental.round;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the rounds of one node share. Thread-safe.
 *
 * @param catalog gives the newest catalog that this node has applied
 * @param statements runs a statement with the node's rights
 */
public record RoundServices(LiveTables tables, Supplier<Catalog> catalog, Consumer<String> statements) {

    StorageServices storage() {
        return tables.services().storage();
    }
}
