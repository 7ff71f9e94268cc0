package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Decides what a materialized view sees of an earlier table in its chain during one batch of a REPROCESS. That job computes rows again
 * which the table has already, and collects them in a hidden table. A view must not see both versions. So in the table partitions that are
 * being replaced, the view reads the hidden table and the batch instead of the table. One thread uses this object, and closes it when the
 * views have run.
 */
final class RedirectedOwnRows implements OwnRows, AutoCloseable {
    private final Map<UUID, HistoryWriter.Redirect> redirects;
    private final List<PartSnapshot> snapshots = new ArrayList<>();

    RedirectedOwnRows(Map<UUID, HistoryWriter.Redirect> redirects) {
        this.redirects = redirects;
    }

    @Override
    public Seen of(TableSource stored, List<InsertPlan.Routed> rows) {
        TableEntry entry = rows.getFirst().table().entry();
        HistoryWriter.Redirect redirect = redirects.get(entry.uuid());
        if (redirect == null) {
            return new Seen(stored, List.of());
        }
        if (!(stored instanceof MergeTreeSource table)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A view reads " + entry.name()
                    + " in all shards, and would"
                    + " find the rows that REPROCESS replaces there. Reprocess the views one by one, without CASCADE");
        }
        try (PartSnapshot live = table.replica().storage().snapshot();
                PartSnapshot kept = live.only(part -> !redirect.replaces(part.fact().tablePartition()));
                PartSnapshot hidden = ((MergeTreeSource) redirect.hidden().rows()).replica().storage().snapshot()) {
            snapshots.add(kept.plus(hidden));
        }
        return new Seen(table.limitedTo(snapshots.getLast()),
                rows.stream().flatMap(piece -> redirect.replaced(piece).stream()).toList());
    }

    @Override
    public void close() {
        snapshots.forEach(PartSnapshot::close);
    }
}
