package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.sql.table.TableSource;
import java.util.List;

/**
 * Makes a materialized view that reads an earlier table of its own chain of views see the current block's rows there exactly once. All
 * tables of a chain are committed together, so these rows are normally not stored yet, and must be added to what the view reads. But a
 * repeated INSERT, a job and the repair of a part work on rows that the table may have already. This interface is called only when a view
 * reads such a table.
 */
@FunctionalInterface
public interface OwnRows {
    /**
     * Serves a block that no table has had before: a view that reads an earlier table of its chain sees the stored rows, and then all rows
     * that the block is about to add.
     */
    OwnRows NEW = Seen::new;

    /**
     * Returns what views see of a block that was committed earlier, and is computed again to repair a lost part. A replicated table has the
     * block's rows already, so a view waits until this node's replica is complete, and reads only that. For other tables the block's rows
     * are added, because those of a Memory table were lost with the node that had the part.
     */
    static OwnRows committed(StorageServices storage) {
        return (stored, rows) -> {
            TableEngine table = rows.getFirst().table();
            if (!table.entry().kind().has(TableKind.Feature.REPLICA)) {
                return new Seen(stored, rows);
            }
            ReplicaCatchUp.await(table.rows(), storage);
            return new Seen(stored, List.of());
        };
    }

    /**
     * What a materialized view reads of an earlier table in its own chain: first the rows of {@code stored}, and then the {@code pending}
     * rows, which the current block is about to add. There may be no pending rows.
     */
    record Seen(TableSource stored, List<InsertPlan.Routed> pending) {}

    /**
     * Returns what a materialized view reads of a table that the current block has passed on its way to that view. The result has the
     * block's rows exactly once, either among the stored rows or as pending ones.
     *
     * @param stored the table, or a table that reads it in all shards
     * @param rows the rows that the block gives to the table, divided by shard. The list is not empty, and all its rows came through the
     *     same views
     */
    Seen of(TableSource stored, List<InsertPlan.Routed> rows);
}
