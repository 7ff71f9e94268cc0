package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.sql.table.TableSource;
import java.util.List;

/**
 * Decides how a view comes to see, exactly once, the rows that its own block has given to an earlier table of the chain. All tables of a
 * chain are committed together, so these rows are normally not stored yet. But a repeated INSERT, a job and the repair of a part work on
 * rows that the table may have already. It is asked only when a view reads such a table.
 */
@FunctionalInterface
public interface OwnRows {
    /** Serves a block that no table has had before. */
    OwnRows NEW = Seen::new;

    /**
     * For a block that was committed, and is computed again to repair a part. A table with replicas has the block's rows, as soon as its
     * own parts are repaired. The rows of a Memory table went with the node that had the part.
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

    /** What the view reads: first the rows of {@code stored}, and then the {@code pending} rows, of which there may be none. */
    record Seen(TableSource stored, List<InsertPlan.Routed> pending) {}

    /**
     * @param stored the table, or a table that reads it in all shards
     * @param rows   what the block gives the table; at least one piece, all with one path of views
     */
    Seen of(TableSource stored, List<InsertPlan.Routed> rows);
}
