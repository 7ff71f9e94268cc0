package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.sql.table.TableSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The {@link OwnRows} of one block of an INSERT, which may be a repeat. The views run first as if the block were new. If they have read a
 * table of their chain, ZooKeeper is asked afterwards whether that table has had the block, and if so they run again without the pending
 * rows. Asking first would miss the original INSERT if it commits in between. Owned by the inserting thread.
 */
final class RepeatedOwnRows implements OwnRows {
    /** By path of views, the tables that views have read with all their pending rows since the last question. */
    private final Map<String, InsertPlan.Routed> unchecked = new HashMap<>();
    /** By path of views, the tables that have the block, each with the table partitions that it has dropped since and takes again. */
    private final Map<String, Set<String>> repeated = new HashMap<>();

    @Override
    public Seen of(TableSource stored, List<InsertPlan.Routed> rows) {
        Set<String> dropped = repeated.get(rows.getFirst().viewPath());
        if (dropped == null) {
            unchecked.put(rows.getFirst().viewPath(), rows.getFirst());
            return new Seen(stored, rows);
        }
        return new Seen(stored, rows.stream().flatMap(piece -> piece.in(dropped).stream()).toList());
    }

    /**
     * Returns whether the views must run again. This node then has the rows of the original INSERT.
     *
     * @throws RetriableException ZooKeeper cannot be asked, or those rows have not arrived yet
     */
    boolean findRepeats(RepeatedBlocks blocks) {
        Map<String, Set<String>> found = new HashMap<>();
        unchecked.forEach((viewPath, rows) -> {
            List<BlockRecord.Witness> earlier = blocks.witnessesOf(rows);
            if (!earlier.isEmpty()) {
                ReplicaCatchUp.await(rows.table().rows(), blocks.shards().storage());
                found.put(viewPath,
                        earlier.stream().flatMap(each -> each.dropped().stream()).collect(Collectors.toSet()));
            }
        });
        unchecked.clear();
        repeated.putAll(found);
        return !found.isEmpty();
    }
}
