package io.millrace.database.table.mergetree;

import io.millrace.database.table.mergetree.FinalPlan.Group;
import io.millrace.database.table.mergetree.FinalPlan.Selection;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Bisection;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A piece of a group that FINAL can combine by itself, because it has all rows of its keys. Pure.
 *
 * @param isMerged see {@link Group#isMerged}
 * @param from     one row, with its least key; empty for the first of a group
 * @param end      one row, with the least key of the next range; empty for the last
 */
record KeyRange(List<Selection> parts, boolean isMerged, Optional<KeyedBlock> from, Optional<KeyedBlock> end) {
    private static final int LEAST_GRANULES = 8;

    /**
     * In the order of the keys. Two ranges share about one granule of each part, so they grow with the number of parts.
     *
     * @param marks empty for a part whose marks do not have the whole key
     */
    static List<KeyRange> of(Group group, Function<VisiblePart, Optional<KeyedBlock>> marks) {
        if (group.isMerged()) {
            Selection only = group.parts().getFirst();
            return IntStream.range(0, Math.ceilDiv(only.granules().length, LEAST_GRANULES))
                    .mapToObj(i -> slice(only, i * LEAST_GRANULES,
                            Math.min(only.granules().length, (i + 1) * LEAST_GRANULES)))
                    .map(some -> new KeyRange(List.of(some), true, Optional.empty(), Optional.empty()))
                    .toList();
        }
        List<KeyedBlock> marked = group.parts().stream().flatMap(each -> marks.apply(each.part()).stream()).toList();
        List<KeyedBlock> bounds = marked.size() < group.parts().size() ? List.of() : bounds(group.parts(), marked);
        List<KeyRange> ranges = new ArrayList<>();
        int[] firsts = new int[group.parts().size()];
        for (int i = 0; i <= bounds.size(); i++) {
            Optional<KeyedBlock> from = i == 0 ? Optional.empty() : Optional.of(bounds.get(i - 1));
            Optional<KeyedBlock> end = i == bounds.size() ? Optional.empty() : Optional.of(bounds.get(i));
            List<Selection> parts = new ArrayList<>();
            for (int p = 0; p < firsts.length; p++) {
                Selection all = group.parts().get(p);
                int last = all.granules().length;
                if (from.isPresent()) {
                    RowComparator order = marked.get(p).keyComparator(from.get());
                    firsts[p] = Bisection.first(firsts[p], last, at -> order.compare(all.granules()[at] + 1, 0) >= 0);
                }
                if (end.isPresent()) {
                    RowComparator order = marked.get(p).keyComparator(end.get());
                    last = Bisection.first(firsts[p], last, at -> order.compare(all.granules()[at], 0) >= 0);
                }
                if (firsts[p] < last) {
                    parts.add(slice(all, firsts[p], last));
                }
            }
            if (!parts.isEmpty()) {
                ranges.add(new KeyRange(parts, false, from, end));
            }
        }
        return ranges;
    }

    private static Selection slice(Selection all, int from, int endExclusive) {
        return new Selection(all.part(), Arrays.copyOfRange(all.granules(), from, endExclusive));
    }

    /** Every so many of the first keys of all granules, ascending and distinct. */
    private static List<KeyedBlock> bounds(List<Selection> parts, List<KeyedBlock> marks) {
        KeyedBlock starts = KeyedBlock.concat(IntStream.range(0, parts.size())
                .mapToObj(p -> marks.get(p).gather(parts.get(p).granules(), parts.get(p).granules().length))
                .toList());
        int[] order = Objects.requireNonNullElseGet(RowOrder.sort(starts.key(), starts.rowCount()),
                () -> ColumnShapes.sequence(starts.rowCount()));
        RowComparator keys = starts.keyComparator(starts);
        int step = Math.max(2 * LEAST_GRANULES, 4 * parts.size());
        return IntStream.iterate(step, at -> at < order.length, at -> at + step)
                .filter(at -> keys.compare(order[at - step], order[at]) != 0)
                .mapToObj(at -> starts.slice(order[at], order[at] + 1))
                .toList();
    }

    /** How many of these sorted rows belong to earlier ranges. */
    int fromRow(KeyedBlock rows) {
        return from.map(bound -> firstFrom(rows, bound)).orElse(0);
    }

    int endRowExclusive(KeyedBlock rows) {
        return end.map(bound -> firstFrom(rows, bound)).orElse(rows.rowCount());
    }

    private static int firstFrom(KeyedBlock rows, KeyedBlock bound) {
        RowComparator order = rows.keyComparator(bound);
        return Bisection.first(0, rows.rowCount(), row -> order.compare(row, 0) >= 0);
    }
}
