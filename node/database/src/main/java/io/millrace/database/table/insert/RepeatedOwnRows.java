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
 * The {@link OwnRows} for a block of an INSERT, which may repeat an earlier INSERT. A view that reads a table of its own chain must see the
 * block's rows once: as pending rows, which are added to the stored ones, if the block is new, and as stored rows if it is a repeat.
 *
 * <p>The views first run as if the block were new. If they have read such a table, ZooKeeper is asked afterwards whether that table has had
 * the block, and if so the views run again without the pending rows. Asking first would miss an original INSERT that commits in between.
 * Not thread-safe; owned by the inserting thread.
 */
final class RepeatedOwnRows implements OwnRows {
    /**
     * A view that reads an earlier table of its chain is shown that table together with the block's new rows. If the block is a repeat,
     * the table has those rows already, and the view has seen them twice. This map has the tables that were shown in that way and for which
     * {@link #findRepeats} has not looked up the block yet. The key is the chain of views that leads to the table.
     */
    private final Map<String, InsertPlan.Routed> unchecked = new HashMap<>();
    /**
     * The tables that already have the block, keyed by the chain of views that leads to them. Each has the table partitions that were
     * dropped since, and so take the rows again.
     */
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
     * Asks ZooKeeper whether the tables that the views have read already have the block. Returns true if one does, in which case the views
     * must run again; by then this node has the rows of the original INSERT.
     *
     * @throws RetriableException if ZooKeeper cannot be asked, or the original rows have not reached this node yet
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
