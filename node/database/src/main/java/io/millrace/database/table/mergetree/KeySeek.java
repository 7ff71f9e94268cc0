package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.type.Bisection;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link KeyIntervals} of one scan in parts, by bisection: their granules by the marks, and their rows by the key's columns. It
 * knows nothing of a part that is older than one of these columns, or than its type. Any thread.
 */
final class KeySeek {
    /** For a scan whose filter does not restrict the key. */
    static final KeySeek NONE = new KeySeek(null, List.of());
    /** Where a granule has an interval for every so many rows, the filter finds them sooner. */
    private static final int LEAST_ROWS_PER_INTERVAL = 8;
    /** Besides two for each interval. */
    private static final int FEW_GRANULES = 14;

    private final @Nullable KeyIntervals intervals;
    /** The sorting key as parts name it. */
    private final List<String> keyNames;
    private final Map<PartId, Optional<InPart>> byPart = new ConcurrentHashMap<>();

    private KeySeek(@Nullable KeyIntervals intervals, List<String> keyNames) {
        this.intervals = intervals;
        this.keyNames = keyNames;
    }

    static KeySeek of(MergeTreeSource source, ScanRequest request, QueryContext context) {
        // The bytes that a search decodes would tell the user whether a hidden row has some key.
        if (context.mayHideRowsOf(source.definition().database(), source.definition().name())) {
            return NONE;
        }
        MergeTreeDefinition table = source.meaning();
        // A volatile function may count the rows that the filter sees.
        return request.filter()
                .filter(filter -> !filter.condition().isVolatile())
                .flatMap(filter -> KeyIntervals.of(orderedColumns(table), table.descending(), filter,
                        context.serverZone()))
                .map(intervals -> new KeySeek(intervals, table.layout().sortingKey()))
                .orElse(NONE);
    }

    /** The sorting key up to its first element that is no plain column, or whose order is in doubt. */
    private static List<TableColumn> orderedColumns(MergeTreeDefinition table) {
        List<TableColumn> columns = new ArrayList<>();
        for (Expression element : table.sortingKey()) {
            TableColumn column = element instanceof Expression.Identifier name ? table.layout().column(name.joined())
                    : null;
            if (column == null || !KeyTerms.isOrdered(column.type())
                    || (column.type().isNullable() && table.descending().get(columns.size()))) {
                break;
            }
            columns.add(column);
        }
        return columns;
    }

    /** The names of the columns that it searches by; none if it knows nothing. */
    List<String> columnNames() {
        return intervals == null ? List.of() : intervals.columns().stream().map(TableColumn::name).toList();
    }

    /** How many keys it seeks; empty unless each interval is one value of the whole sorting key. */
    OptionalInt keyCount() {
        return intervals != null && intervals.fixedCount() == keyNames.size() ? OptionalInt.of(intervals.count())
                : OptionalInt.empty();
    }

    /**
     * The granules whose marks enclose a wanted key, ascending. Null if that is not known, or if they are many more than the intervals.
     * Other conditions are then likely to find the few that matter sooner.
     */
    int @Nullable [] fewGranules(VisiblePart part) {
        InPart found = in(part);
        return found == null ? null : found.fewGranules();
    }

    /** Those of some granules whose marks may enclose a wanted key. */
    int[] among(VisiblePart part, int[] granules) {
        InPart found = granules.length == 0 ? null : in(part);
        return found == null ? granules : Arrays.stream(granules).filter(found::enclosesKey).toArray();
    }

    /** Whether {@link #rows} will search the granule. */
    boolean searches(VisiblePart part, int granule) {
        InPart found = in(part);
        return found != null && found.firstToSearch(granule) >= 0;
    }

    /**
     * The rows of a granule that are in an interval, ascending. Null if that is not known, or they are most of its rows.
     *
     * @param read gives all rows of a column in the granule
     */
    int @Nullable [] rows(VisiblePart part, int granule, Function<TableColumn, Column> read) {
        InPart found = in(part);
        return found == null ? null : found.rows(granule, read);
    }

    private @Nullable InPart in(VisiblePart part) {
        KeyIntervals wanted = intervals;
        if (wanted == null) {
            return null;
        }
        Optional<InPart> found = byPart.get(part.partId());
        if (found == null) {
            PartManifest manifest = part.manifest();
            found = isOrderedBy(wanted.columns(), manifest)
                    ? Optional.of(new InPart(wanted, manifest.marks(), wanted.placing(manifest.marks()),
                            manifest.rowCount()))
                    : Optional.empty();
            byPart.put(part.partId(), found);
        }
        return found.orElse(null);
    }

    private boolean isOrderedBy(List<TableColumn> columns, PartManifest part) {
        for (int i = 0; i < columns.size(); i++) {
            TableColumn column = columns.get(i);
            if (i >= part.keyNames().size() || !part.keyNames().get(i).equals(keyNames.get(i))
                    || !column.isCurrentIn(part) || !TableColumn.keepsValues(part.keyTypes().get(i), column.type())) {
                return false;
            }
        }
        return true;
    }

    /**
     * The search in one part. The keys of a granule lie between its mark and the next, and may equal both.
     *
     * @param ofMarks {@linkplain KeyIntervals#placing places} the marks
     */
    private record InPart(KeyIntervals intervals, List<Column> marks, RowComparator ofMarks, long rowCount) {
        /** Marks and intervals overtake each other in turn, so the cost follows the fewer of them. */
        int @Nullable [] fewGranules() {
            int granuleCount = PartLayout.granuleCount(rowCount);
            int[] found = new int[Math.min(granuleCount, FEW_GRANULES + 2 * intervals.count())];
            int foundCount = 0;
            for (int granule = 0, from = 0; granule < granuleCount;) {
                int interval = firstNotBefore(granule, from);
                if (interval == intervals.count()) {
                    break;
                }
                int next = Bisection.first(granule, granuleCount, each -> ofMarks.compare(each + 1, interval) >= 0);
                if (next == granule) {
                    if (foundCount == found.length) {
                        return null;
                    }
                    found[foundCount++] = next++;
                }
                granule = next;
                from = interval;
            }
            return Arrays.copyOf(found, foundCount);
        }

        boolean enclosesKey(int granule) {
            int interval = firstNotBefore(granule, 0);
            return interval < intervals.count() && ofMarks.compare(granule + 1, interval) >= 0;
        }

        /** The first interval that does not end before a mark. */
        private int firstNotBefore(int mark, int from) {
            return Bisection.first(from, intervals.count(), interval -> ofMarks.compare(mark, interval) <= 0);
        }

        /** The first interval that a granule may have; -1 if all of it is in one, or it has too many. */
        int firstToSearch(int granule) {
            int first = firstNotBefore(granule, 0);
            int tooFar = first + 1 + PartLayout.granuleRows(rowCount, granule) / LEAST_ROWS_PER_INTERVAL;
            boolean isInside = first < intervals.count() && ofMarks.compare(granule, first) == 0
                    && ofMarks.compare(granule + 1, first) == 0;
            return isInside || (tooFar < intervals.count() && ofMarks.compare(granule + 1, tooFar) >= 0) ? -1 : first;
        }

        int @Nullable [] rows(int granule, Function<TableColumn, Column> read) {
            int first = firstToSearch(granule);
            if (first < 0) {
                return null;
            }
            int count = PartLayout.granuleRows(rowCount, granule);
            RowComparator ofRows = intervals.placing(keysOf(granule, count, read));
            int[] found = new int[0];
            int foundCount = 0;
            for (int row = 0, from = first; row < count;) {
                int at = row;
                int interval = Bisection.first(from, intervals.count(), each -> ofRows.compare(at, each) <= 0);
                if (interval == intervals.count()) {
                    break;
                }
                int start = Bisection.first(row, count, each -> ofRows.compare(each, interval) >= 0);
                int end = Bisection.first(start, count, each -> ofRows.compare(each, interval) > 0);
                if (foundCount + end - start > Math.ceilDiv(count, 2)) {
                    return null;
                }
                if (foundCount + end - start > found.length) {
                    found = Arrays.copyOf(found, Math.max(2 * found.length, foundCount + end - start));
                }
                for (row = start; row < end; row++) {
                    found[foundCount++] = row;
                }
                from = interval + 1;
            }
            return foundCount == found.length ? found : Arrays.copyOf(found, foundCount);
        }

        /** Leading columns that are the same in both marks are the same in all rows between, and are not read. */
        private List<Column> keysOf(int granule, int count, Function<TableColumn, Column> read) {
            List<Column> keys = new ArrayList<>();
            boolean isConstant = true;
            for (TableColumn column : intervals.columns()) {
                Column marked = marks.get(keys.size());
                isConstant &= RowComparator.of(column.type(), marked, marked).compare(granule, granule + 1) == 0;
                keys.add(isConstant ? new ConstColumn(marked.slice(granule, granule + 1), count) : read.apply(column));
            }
            return keys;
        }
    }
}
