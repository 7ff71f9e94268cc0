package io.millrace.database.table.mask;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergedRows;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes which rows a query with FINAL must hide in a group of a ReplacingMergeTree's parts whose key ranges overlap: the deleted rows,
 * and those that a newer row with the same key replaces. The result for each part is its mask. {@code package-info} has the steps. An
 * instance is used once, by the query's thread.
 */
final class GroupMasks {
    /**
     * Limits how many new parts have their keys merged in one pass. A merge holds a granule of each part in memory, so parts are added to a
     * pass only until their first granules have this many rows together.
     */
    private static final int MOST_MERGED_ROWS = 64 * PartLayout.GRANULE_ROWS;
    /**
     * The merged keys of new parts are collected until they take this many bytes, and are then looked up in the other parts as one batch.
     */
    private static final long LOOKUP_BYTES = 4 << 20;
    private static final Field PLACE = new Field(" place", NumberType.INT64);

    private final KeyedParts source;
    private final List<VisiblePart> parts;
    private final Workers workers;
    private final Allowance allowance;
    private final LongConsumer growth;
    private final PartMask.Builder[] masks;
    /**
     * The positions in {@code parts} of the parts whose rows have already been compared with each other. New keys are looked up in these
     * parts.
     */
    private final List<Integer> compared = new ArrayList<>();

    private GroupMasks(KeyedParts source, List<VisiblePart> parts, Workers workers, Allowance allowance,
            LongConsumer growth) {
        this.source = source;
        this.parts = parts;
        this.workers = workers;
        this.allowance = allowance;
        this.growth = growth;
        this.masks = new PartMask.Builder[parts.size()];
    }

    /**
     * Returns the mask of each of these parts, whose key ranges overlap, in the order of {@code parts}. A mask is the set of the part's
     * rows that FINAL hides, because they are deleted or replaced by a newer row with the same key.
     *
     * @param before the masks of an earlier set of parts, which are reused where possible
     * @param isGone tells whether a part is absent from the query's snapshot
     * @param growth receives the size of the masks in bytes from time to time, and may throw to stop the work
     */
    static List<PartMask> of(KeyedParts source, List<VisiblePart> parts, TableMasks before, Predicate<PartId> isGone,
            QueryContext context, LongConsumer growth) {
        if (parts.stream().allMatch(part -> before.has(part) && !before.of(part).dependsOn(isGone))) {
            return parts.stream().map(before::of).toList();
        }
        try (Allowance allowance = context.allowance().forTask()) {
            Function<TableMasks, Optional<List<PartMask>>> derive = known -> allowance
                    .during(() -> new GroupMasks(source, parts, context.workers(), allowance, growth).derive(known,
                            isGone));
            long keptRows = parts.stream().filter(before::has).mapToLong(part -> part.fact().rowCount()).sum();
            long allRows = parts.stream().mapToLong(part -> part.fact().rowCount()).sum();
            // If most rows are in new parts, as after a large merge, start from scratch: it is cheaper to look up the keys of the small old
            // parts in the merged part than the other way round.
            return derive.apply(2 * keptRows < allRows ? TableMasks.NONE : before)
                    .or(() -> derive.apply(TableMasks.NONE))
                    .orElseThrow();
        }
    }

    /**
     * Computes which rows of each part are hidden as deleted or replaced, by updating the result for an earlier set of parts. A row that
     * was replaced by a row of a part which is gone now is normally replaced again, by the merged part. If such a row stays visible (step
     * 4), the result is empty, and the caller must start from scratch.
     */
    private Optional<List<PartMask>> derive(TableMasks before, Predicate<PartId> isGone) {
        List<Integer> fresh = new ArrayList<>();
        for (int position = 0; position < parts.size(); position++) {
            VisiblePart part = parts.get(position);
            masks[position] = new PartMask.Builder(before.has(part) ? before.of(part) : PartMask.none(part));
            masks[position].forget(isGone);
            (before.has(part) ? compared : fresh).add(position);
        }
        fresh.forEach(this::hideDeleted);
        fresh.sort(Comparator.comparingLong(position -> -parts.get(position).fact().rowCount()));
        if (compared.isEmpty() && parts.get(fresh.getFirst()).fact().level() > 0) {
            // A merged part has only one row for each key, so its rows need not be compared with each other.
            compared.add(fresh.removeFirst());
        }
        for (int from = 0, end = 0; from < fresh.size(); from = end) {
            for (long rows = 0; end < fresh.size() && rows < MOST_MERGED_ROWS; end++) {
                rows += Math.min(parts.get(fresh.get(end)).fact().rowCount(), PartLayout.GRANULE_ROWS);
            }
            compare(fresh.subList(from, end).stream().sorted().toList());
        }
        return Stream.of(masks).allMatch(PartMask.Builder::hidesAllAgain)
                ? Optional.of(Stream.of(masks).map(PartMask.Builder::build).toList())
                : Optional.empty();
    }

    private void hideDeleted(int position) {
        source.deleted(parts.get(position)).ifPresent(reader -> {
            for (int granule : allGranules(position)) {
                allowance.nextBatch();
                ByteColumn flags = reader.apply(granule);
                for (int row = 0; row < flags.rowCount(); row++) {
                    if (flags.valueAt(row) != 0) {
                        masks[position].delete(granule * PartLayout.GRANULE_ROWS + row);
                    }
                }
            }
        });
    }

    private int[] allGranules(int position) {
        return ColumnShapes.sequence(PartLayout.granuleCount(parts.get(position).fact().rowCount()));
    }

    /**
     * Compares the rows of some new parts, and hides from FINAL each row that has a newer one with the same key. It merges the keys of the
     * new parts, and hides all but the newest row of each key (step 2). Then it looks those keys up in the parts that were handled before,
     * and hides the older row of each match (step 3).
     */
    private void compare(List<Integer> fresh) {
        List<PlacedKeys> sources = fresh.stream().map(PlacedKeys::new).toList();
        SortedRows merged = MergedRows.inLevels(List.copyOf(sources));
        List<KeyedBlock> best = new ArrayList<>();
        long bestBytes = 0;
        KeyedBlock open = null;
        for (KeyedBlock next = merged.next(); next != null; next = merged.next()) {
            allowance.nextBatch();
            KeyedBlock reduced = bestOfEachKey(open == null ? next : KeyedBlock.concat(List.of(open, next)));
            // Hold back the last row, because the next block may have more rows with its key.
            open = reduced.slice(reduced.rowCount() - 1, reduced.rowCount());
            best.add(reduced.slice(0, reduced.rowCount() - 1));
            bestBytes += sizeOf(reduced);
            if (bestBytes >= LOOKUP_BYTES) {
                lookUp(KeyedBlock.concat(best));
                best.clear();
                bestBytes = 0;
            }
        }
        best.add(Objects.requireNonNull(open, "a part has rows"));
        lookUp(KeyedBlock.concat(best));
        sources.forEach(each -> each.hold(0));
        compared.addAll(fresh);
    }

    private static long sizeOf(KeyedBlock rows) {
        return rows.block().sizeBytes() + rows.key().columns().stream().mapToLong(Column::sizeBytes).sum();
    }

    /**
     * Takes rows that are sorted by key, returns the row with the highest version of each key, and marks the others as hidden from FINAL
     * (step 2). Rows with the same key arrive in the order of the table, and among equal versions the last row is returned.
     */
    private KeyedBlock bestOfEachKey(KeyedBlock rows) {
        RowComparator keys = rows.keyComparator(rows);
        RowComparator versions = KeyLookup.versions(rows, rows);
        LongColumn places = KeyLookup.placesOf(rows);
        int[] best = new int[rows.rowCount()];
        int last = 0;
        for (int row = 1; row < best.length; row++) {
            if (keys.compare(row - 1, row) != 0) {
                best[++last] = row;
            } else if (versions.compare(row, best[last]) >= 0) {
                replace(places.valueAt(best[last]), places.valueAt(row));
                best[last] = row;
            } else {
                replace(places.valueAt(row), places.valueAt(best[last]));
            }
        }
        return last + 1 == best.length ? rows : rows.gather(best, last + 1);
    }

    /**
     * Takes the newest row that the new parts have of each key, and looks for rows with the same key in the parts that were handled before.
     * The older row of each such pair is marked as hidden from FINAL (step 3).
     */
    private void lookUp(KeyedBlock best) {
        List<KeyLookup> lookups = compared.stream()
                .flatMap(position -> KeyLookup.plan(source, parts.get(position), position, best).stream())
                .toList();
        try (Workers.Results<long[]> results = workers.inOrder(lookups, lookup -> lookup::pairs,
                pairs -> (long) Long.BYTES * pairs.length)) {
            for (long[] pairs = results.next(); pairs != null; pairs = results.next()) {
                for (int i = 0; i < pairs.length; i += 2) {
                    replace(pairs[i], pairs[i + 1]);
                }
            }
        }
        growth.accept(Stream.of(masks).mapToLong(PartMask.Builder::sizeBytes).sum());
    }

    private void replace(long place, long byPlace) {
        masks[KeyLookup.positionOf(place)].replace((int) place, parts.get(KeyLookup.positionOf(byPlace)).partId());
    }

    /**
     * Reads the keys of a part granule by granule, and adds a last column that says where each row is stored: the part's index in the list
     * of parts and the row's number, packed into one long.
     */
    private final class PlacedKeys implements SortedRows {
        private final int position;
        private final int granuleCount;
        private final IntFunction<KeyedBlock> reader;
        private int granule;
        private long heldBytes;

        PlacedKeys(int position) {
            int[] granules = allGranules(position);
            this.position = position;
            this.granuleCount = granules.length;
            this.reader = source.keys(parts.get(position), granules, true);
        }

        @Override
        public @Nullable KeyedBlock next() {
            if (granule == granuleCount) {
                return null;
            }
            KeyedBlock keys = Allowance.leaving(_ -> 0, () -> reader.apply(granule));
            long first = KeyLookup.placeOf(position, granule++, 0);
            long[] places = LongStream.range(first, first + keys.rowCount()).toArray();
            KeyedBlock placed = new KeyedBlock(new Block(
                    new Schema(Stream.concat(keys.block().schema().fields().stream(), Stream.of(PLACE)).toList()),
                    Stream.concat(keys.block().columns().stream(), Stream.of(new LongColumn(places, 0, places.length)))
                            .toList(),
                    places.length), keys.key());
            // Count the keys twice, because the merge copies them.
            hold(2 * sizeOf(placed));
            return placed;
        }

        void hold(long bytes) {
            allowance.hold(bytes - heldBytes);
            heldBytes = bytes;
        }
    }
}
