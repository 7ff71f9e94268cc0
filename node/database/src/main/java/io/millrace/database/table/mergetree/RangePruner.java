package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.Column;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Skips granules by their least and greatest values. It judges all granules of a part at once. Owned by the query's thread. */
final class RangePruner implements GranulePruner {
    private final ScanPredicate predicate;
    private final List<TableColumn> columns;
    private final List<String> virtual;
    private final Map<PartId, BitSet> matching = new HashMap<>();

    RangePruner(ScanPredicate predicate, List<TableColumn> columns, List<String> virtual) {
        this.predicate = predicate;
        this.columns = columns;
        this.virtual = virtual;
    }

    @Override
    public boolean mayMatch(VisiblePart part) {
        return true;
    }

    @Override
    public boolean mayMatch(VisiblePart part, int granule) {
        return matching.computeIfAbsent(part.partId(), _ -> judge(part)).get(granule);
    }

    private BitSet judge(VisiblePart visible) {
        PartManifest part = visible.manifest();
        Map<String, ScanPredicate.Ranges> ranges = new HashMap<>();
        for (TableColumn column : columns) {
            Column least = column.boundsIn(part, false);
            Column greatest = column.boundsIn(part, true);
            if (least != null && greatest != null) {
                ranges.put(column.name(), new ScanPredicate.Ranges(least, greatest));
            }
        }
        for (String name : virtual) {
            Column same = ScannedColumns.virtual(name, visible.fact(), part.granuleCount());
            ranges.put(name, new ScanPredicate.Ranges(same, same));
        }
        return predicate.mayMatch(ranges, part.granuleCount());
    }
}
