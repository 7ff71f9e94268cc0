package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.storage.part.BoundsTree;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Skips parts, and then granules, by their least and greatest values. In both it searches a {@link BoundsTree} from the top, so a narrow
 * filter costs the same in a long history. Granules must also have a key that the {@link KeySeek} wants. It loads the manifest of a part only when it is asked about its granules. Owned by the query's
 * thread.
 */
final class RangePruner implements GranulePruner {
    /** Null if ranges tell nothing. */
    private final @Nullable ScanPredicate predicate;
    private final KeySeek seek;
    private final List<TableColumn> columns;
    private final List<String> virtual;
    private final Map<PartSnapshot, List<VisiblePart>> matchingParts = new HashMap<>();
    private final Map<PartId, int[]> matchingGranules = new HashMap<>();

    RangePruner(@Nullable ScanPredicate predicate, KeySeek seek, List<TableColumn> columns, List<String> virtual) {
        this.predicate = predicate;
        this.seek = seek;
        this.columns = columns;
        this.virtual = virtual;
    }

    @Override
    public List<VisiblePart> parts(PartSnapshot snapshot) {
        return matchingParts.computeIfAbsent(snapshot, this::judge);
    }

    @Override
    public int[] granules(VisiblePart part) {
        return matchingGranules.computeIfAbsent(part.partId(), _ -> judge(part));
    }

    @Override
    public boolean mayMatch(VisiblePart part) {
        return true;
    }

    @Override
    public boolean mayMatch(VisiblePart part, int granule) {
        return Arrays.binarySearch(granules(part), granule) >= 0;
    }

    private List<VisiblePart> judge(PartSnapshot snapshot) {
        Map<String, BoundsTree> trees = new HashMap<>();
        columns.forEach(column -> snapshot.bounds(column).ifPresent(tree -> trees.put(column.name(), tree)));
        for (String name : virtual) {
            snapshot.bounds(name, ScannedColumns.TEXT, part -> ScannedColumns.virtual(name, part, 1))
                    .ifPresent(tree -> trees.put(name, tree));
        }
        List<VisiblePart> all = snapshot.parts();
        return Arrays.stream(search(trees, Map.of(), all.size())).mapToObj(all::get).toList();
    }

    private int[] judge(VisiblePart part) {
        Map<String, BoundsTree> trees = new HashMap<>();
        for (TableColumn column : columns) {
            BoundsTree tree = part.stored().granuleBounds(column);
            if (tree != null) {
                trees.put(column.name(), tree);
            }
        }
        Map<String, Column> constants = new HashMap<>();
        virtual.forEach(name -> constants.put(name, ScannedColumns.virtual(name, part.fact(), 1)));
        int[] sought = seek.fewGranules(part);
        return sought != null ? matching(trees, constants, 0, sought)
                : seek.among(part, search(trees, constants, PartLayout.granuleCount(part.fact().rowCount())));
    }

    /** @param constants one row each: the columns that have the same value in all entries */
    private int[] search(Map<String, BoundsTree> trees, Map<String, Column> constants, int count) {
        BoundsTree any = trees.values().stream().findAny().orElse(null);
        if (any == null) {
            return matching(trees, constants, 0, ColumnShapes.sequence(count));
        }
        int top = any.height() - 1;
        int[] entries = matching(trees, constants, top, ColumnShapes.sequence(any.level(top).count()));
        for (int level = top - 1; level >= 0; level--) {
            entries = matching(trees, constants, level, any.members(level, entries));
        }
        return entries;
    }

    private int[] matching(Map<String, BoundsTree> trees, Map<String, Column> constants, int level, int[] entries) {
        if (entries.length == 0 || predicate == null) {
            return entries;
        }
        Map<String, ScanPredicate.Ranges> ranges = new HashMap<>();
        trees.forEach((name, tree) -> {
            BoundsTree.Level bounds = tree.level(level).gather(entries);
            ranges.put(name, new ScanPredicate.Ranges(bounds.least(), bounds.greatest(), bounds.unknown()));
        });
        constants.forEach((name, value) -> {
            Column same = value.gather(new int[entries.length], entries.length);
            ranges.put(name, new ScanPredicate.Ranges(same, same));
        });
        return predicate.mayMatch(ranges, entries.length).stream().map(i -> entries[i]).toArray();
    }
}
