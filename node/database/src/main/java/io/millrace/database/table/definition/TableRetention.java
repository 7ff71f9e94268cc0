package io.millrace.database.table.definition;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.tier.Tiers;
import java.util.UUID;
import java.util.function.Supplier;

/** Applies the TTL and the storage policy of open tables. */
public interface TableRetention {

    /**
     * Takes a new table, or a new version of one.
     *
     * @param plain how it is merged without a TTL
     * @return how it is to be merged
     */
    Supplier<MergeRecipe> open(TableEntry entry, TableReplica replica, MergeRecipe plain, Macros macros,
            Supplier<QueryContext> contexts);

    /** Has the parts of a MergeTree table moved by its storage policy. Call it for each version of the table. */
    void place(TableEntry entry, TableReplica replica, Supplier<QueryContext> contexts);

    Tiers tiers();

    /** The table was detached or dropped. */
    void forget(UUID table);
}
