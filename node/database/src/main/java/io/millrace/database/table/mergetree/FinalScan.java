package io.millrace.database.table.mergetree;

import io.millrace.database.table.mergetree.FinalPlan.Group;
import io.millrace.database.table.mergetree.FinalPlan.Selection;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.Workers;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergedRows;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.table.ColdGranules;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table with FINAL, one group of overlapping parts after the other. It holds one granule of each part of a group. If these are
 * too large together, it holds a piece of each, and reads the granule again for the next piece. Where there is room, several threads each
 * combine a {@link KeyRange} instead, with the same result. All versions of a row have the same sorting key, so each granule is first cut to
 * the keys that the filter asks for. Owned by the query's thread.
 */
final class FinalScan implements BlockStream {
    private static final long MAX_TARGET_BYTES = 256L << 20;
    private static final int MAX_PIECES = 64;
    private static final int LEAST_SHARED_ROWS = 65_536;
    private static final int SORT_BYTES_PER_ROW = 32;

    private final MergeTreeSource table;
    private final MergeTreeRows keys;
    private final KeyRule rule;
    private final PartSnapshot snapshot;
    private final PendingDeletes deletes;
    private final KeySeek seek;
    private final QueryContext context;
    private final Schema schema;
    /** The wanted columns, and the rule's flag. */
    private final List<String> shown;
    /** Those, and what the key and the rule need. */
    private final List<String> merged;
    private final List<Group> planned;
    private final Iterator<Group> groups;
    private final Fetches plainFetches;
    private final Fetches mergedFetches;
    /** Null if the query's thread does all. */
    private final Workers.@Nullable Results<List<Block>> ranges;
    private Iterator<Block> ofRange = Collections.emptyIterator();
    private SortedRows rows = () -> null;
    private long heldBytes;

    /** Takes the rows of each granule that is opened, and the bytes that were decoded of it. */
    private interface ReadCounts {
        void add(long rowCount, long sizeBytes);
    }

    /** Takes ownership of the snapshot, unless it throws. */
    FinalScan(MergeTreeSource table, PartSnapshot snapshot, PendingDeletes deletes, ScanRequest request, KeySeek seek,
            QueryContext context) {
        this.table = table;
        this.keys = table.keys().get();
        this.rule = keys.rule()
                .orElseThrow(
                        () -> new UserException(ErrorCode.ILLEGAL_FINAL, "Storage MergeTree doesn't support FINAL"));
        this.snapshot = snapshot;
        this.deletes = deletes;
        this.seek = seek;
        this.context = context;
        this.schema = new ScannedColumns(table.meaning().layout(), request.columns()).schema();
        Set<String> names = new LinkedHashSet<>(request.columns());
        rule.flag().ifPresent(flag -> names.add(flag.column()));
        this.shown = List.copyOf(names);
        names.addAll(keys.sortingColumns());
        names.addAll(rule.columnsFor(shown));
        this.merged = List.copyOf(names);
        List<Group> all = groups(table, snapshot, request, seek, context);
        new ScanGuards(table, context).checkPartitions(
                () -> all.stream().flatMap(group -> group.parts().stream()).map(each -> each.part()));
        context.usage().expectRows(FinalPlan.rowCount(all));
        this.planned = all;
        this.groups = all.iterator();
        this.plainFetches = new Fetches(all.stream().filter(Group::isMerged).toList());
        this.mergedFetches = new Fetches(all.stream().filter(group -> !group.isMerged()).toList());
        this.ranges = rangesOf(all)
                .map(each -> context.workers()
                        .<KeyRange, List<Block>> inOrder(each, this::taskOf,
                                blocks -> blocks.stream().mapToLong(Block::sizeBytes).sum()))
                .orElse(null);
    }

    /** Empty for few rows, for too little memory, and where the rows must be read in their order: cold ones, and under a limit. */
    private Optional<List<KeyRange>> rangesOf(List<Group> all) {
        if (context.workers().threadCount() == 1 || !context.mayReadAhead() || new ReadLimits(context).limitsSize()
                || FinalPlan.rowCount(all) < LEAST_SHARED_ROWS
                || all.stream()
                        .flatMap(group -> group.parts().stream())
                        .anyMatch(each -> each.part().fact().isCold())) {
            return Optional.empty();
        }
        List<KeyRange> cut = cut(all);
        long mostBytes = targetBytes() / context.workers().threadCount();
        return Optional.of(cut)
                .filter(_ -> cut.stream()
                        .allMatch(range -> range.parts()
                                .stream()
                                .mapToLong(each -> granuleBytes(each.part()) * each.granules().length)
                                .sum() <= mostBytes));
    }

    /** The same parts are always cut into the same ranges, on every node. */
    private List<KeyRange> cut(List<Group> all) {
        int keySize = table.meaning().sortingKey().size();
        return all.stream()
                .flatMap(group -> KeyRange.of(group, part -> Optional.of(SnapshotKeys.marksOf(table, part))
                        .filter(marks -> keySize > 0 && marks.key().size() == keySize)).stream())
                .toList();
    }

    /** See {@link MergeTreeSource#readFinalFrom}. Call it in place of {@link #next}. */
    MergeTreeSource.RangesRead readFrom(int firstRange, Predicate<Block> takes) {
        List<KeyRange> all = cut(planned);
        int next = firstRange;
        for (boolean wantsMore = true; wantsMore && next < all.size(); next++) {
            for (Block block : combine(all.get(next), context::addRead)) {
                wantsMore &= takes.test(block);
            }
        }
        return new MergeTreeSource.RangesRead(next, all.size());
    }

    /** It may be repeated when memory is short, and counts what it reads only once. */
    private Supplier<List<Block>> taskOf(KeyRange range) {
        AtomicBoolean isCounted = new AtomicBoolean();
        return Workers.PureTask.of(0, () -> {
            boolean isFirst = !isCounted.getAndSet(true);
            return combine(range, isFirst ? context::addRead : (_, _) -> {});
        });
    }

    /** Any thread. */
    private List<Block> combine(KeyRange range, ReadCounts counts) {
        List<SortedRows> parts = range.parts().stream().map(part -> rowsIn(range, part, counts)).toList();
        SortedRows combined = range.isMerged() ? parts.getFirst() : rule.apply(MergedRows.inLevels(parts));
        List<Block> blocks = new ArrayList<>();
        for (KeyedBlock next = combined.next(); next != null; next = combined.next()) {
            shownOf(next).ifPresent(blocks::add);
        }
        return blocks;
    }

    private SortedRows rowsIn(KeyRange range, Selection selection, ReadCounts counts) {
        VisiblePart part = selection.part();
        ScannedColumns columns = new ScannedColumns(table.meaning().layout(), range.isMerged() ? shown : merged);
        ReadRequest request = table.added().readRequest(columns.stored(), List.of(part), GranulePruner.NONE);
        PrimitiveIterator.OfInt granules = Arrays.stream(selection.granules()).iterator();
        KeyedBlock marks = SnapshotKeys.marksOf(table, part);
        return () -> !granules.hasNext() ? null : Allowance.leaving(kept -> kept.block().sizeBytes(), () -> {
            context.checkRunning();
            int granule = granules.nextInt();
            int[] sought = soughtRows(part, granule);
            Block stored = sought == null ? TableScan.readGranule(request, part, granule)
                    : TableScan.readRows(request, part, granule, sought);
            if (range.fromRow(marks) <= granule) { // else an earlier range has counted it
                counts.add(part.manifest().granuleRows(granule), stored.sizeBytes());
            }
            KeyedBlock all = keyed(stored, columns, part, granule, sought, 0, !range.isMerged());
            return all.slice(range.fromRow(all), range.endRowExclusive(all));
        });
    }

    /** Null for all rows. A pending mutation is applied to neighbouring rows, so its part is read by whole granules. */
    private int @Nullable [] soughtRows(VisiblePart part, int granule) {
        return deletes.changes(part) ? null
                : seek.rows(part, granule, column -> part.stored().newReader().read(column.id(), granule));
    }

    /** @param sought the places of the stored rows; null if they are neighbours that begin at {@code fromRow} */
    private KeyedBlock keyed(Block stored, ScannedColumns columns, VisiblePart part, int granule,
            int @Nullable [] sought, int fromRow, boolean isForMerge) {
        Block rows = table.added().complete(stored, part.manifest(), columns.stored());
        GranuleSlice complete = sought == null ? deletes.apply(rows, part, granule, fromRow)
                : new GranuleSlice(rows, granule, row -> sought[row]);
        return new KeyedBlock(columns.complete(complete, part.fact()),
                isForMerge ? keys.sortKey(complete.rows()) : SortKey.NONE);
    }

    private Optional<Block> shownOf(KeyedBlock combined) {
        Block live = rule.flag().map(flag -> flag.liveRows(combined.block())).orElse(combined.block());
        return live.rowCount() == 0 ? Optional.empty()
                : Optional.of(new Block(schema, live.columns().subList(0, schema.size()), live.rowCount()));
    }

    /** What a scan reads of these parts. */
    static List<Group> groups(MergeTreeSource table, PartSnapshot parts, ScanRequest request, KeySeek seek,
            QueryContext context) {
        MergeTreeRows keys = table.keys().get();
        boolean isByPartition = isByPartition(table, context);
        if (!isByPartition && !context.settings().get(QuerySettings.DEFER_PARTITION_PRUNING_AFTER_FINAL)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "FINAL with defer_partition_pruning_after_final = 0 is not supported for table "
                            + table.definition().fullName() + ". Use do_not_merge_across_partitions_select_final = 1");
        }
        return new FinalPlan(table.meaning(), keys.rule().orElseThrow(), request, seek, context).groups(parts,
                isByPartition);
    }

    /** Whether no row is combined with one of another table partition. */
    static boolean isByPartition(MergeTreeSource table, QueryContext context) {
        return table.keys().get().isPartitionGivenByKey()
                || context.settings().get(QuerySettings.DO_NOT_MERGE_ACROSS_PARTITIONS_SELECT_FINAL);
    }

    @Override
    public Schema schema() {
        return schema;
    }

    @Override
    public @Nullable Block next() {
        return ranges == null ? nextOfGroups() : nextOf(ranges);
    }

    private @Nullable Block nextOf(Workers.Results<List<Block>> results) {
        while (!ofRange.hasNext()) {
            hold(-heldBytes);
            List<Block> blocks = results.next();
            if (blocks == null) {
                return null;
            }
            hold(blocks.stream().mapToLong(Block::sizeBytes).sum());
            ofRange = blocks.iterator();
        }
        return ofRange.next();
    }

    private @Nullable Block nextOfGroups() {
        while (true) {
            context.allowance().nextBatch();
            KeyedBlock next = rows.next();
            if (next != null) {
                Optional<Block> live = shownOf(next);
                if (live.isPresent()) {
                    return live.get();
                }
            } else if (groups.hasNext()) {
                hold(-heldBytes);
                rows = open(groups.next());
            } else {
                return null;
            }
        }
    }

    private SortedRows open(Group group) {
        if (group.isMerged()) {
            return new PartRows(group.parts().getFirst(), false, 1);
        }
        int pieces = pieces(group);
        return rule.apply(
                MergedRows.inLevels(
                        group.parts().stream().<SortedRows> map(part -> new PartRows(part, true, pieces)).toList()));
    }

    /** Into how many pieces granules are cut. */
    private int pieces(Group group) {
        long bytes = group.parts().stream().mapToLong(each -> granuleBytes(each.part())).sum();
        return Math.clamp(Math.ceilDiv(bytes, targetBytes()), 1, Math.min(MAX_PIECES, group.parts().size()));
    }

    /** What the merge of one granule takes. */
    private long granuleBytes(VisiblePart visible) {
        PartManifest part = visible.manifest();
        long partBytes = part.columns()
                .stream()
                .filter(c -> merged.contains(c.name()))
                .mapToLong(ManifestColumn::sizeBytes)
                .sum();
        return mergeBytes(partBytes, part.rowCount()) / part.rowCount() * part.granuleRows(0);
    }

    /** About a quarter of the memory that the query may have. */
    private long targetBytes() {
        long limit = context.settings().get(QuerySettings.MAX_MEMORY_USAGE);
        return Math.clamp(Math.min(limit > 0 ? limit : Long.MAX_VALUE, context.allowance().budgetBytes()) / 4, 1,
                MAX_TARGET_BYTES);
    }

    /** While rows are merged they are in memory twice, and are sorted. */
    private static long mergeBytes(long sizeBytes, long rowCount) {
        return 2 * sizeBytes + SORT_BYTES_PER_ROW * rowCount;
    }

    private void hold(long bytes) {
        context.allowance().hold(bytes);
        heldBytes += bytes;
    }

    @Override
    public void close() {
        if (ranges != null) {
            ranges.close();
        }
        hold(-heldBytes);
        rows = () -> null;
        snapshot.close();
    }

    /** The cold granules of groups that need the same columns, numbered in the order in which their parts are opened. */
    private final class Fetches {
        private final ColdGranules cold;
        private int openedCount;

        Fetches(List<Group> alike) {
            this.cold = new ColdGranules(snapshot,
                    alike.stream()
                            .flatMap(group -> group.parts().stream())
                            .map(each -> new TableScan.Task(each.part(), each.granules()))
                            .toList(),
                    alike.stream().mapToInt(group -> group.parts().size()).max().orElse(1));
        }
    }

    private final class PartRows implements SortedRows {
        private final Selection selection;
        private final boolean isForMerge;
        private final int pieces;
        private final ScannedColumns columns;
        private final ReadRequest request;
        private final ColdGranules cold;
        private final int firstNumber;
        private int at;
        private int fromRow;
        private long pieceBytes;

        PartRows(Selection selection, boolean isForMerge, int pieces) {
            this.selection = selection;
            this.isForMerge = isForMerge;
            this.pieces = pieces;
            Fetches fetches = isForMerge ? mergedFetches : plainFetches;
            this.cold = fetches.cold;
            this.firstNumber = fetches.openedCount;
            fetches.openedCount += selection.granules().length;
            this.columns = new ScannedColumns(table.meaning().layout(), isForMerge ? merged : shown);
            this.request = table.added().readRequest(columns.stored(), List.of(selection.part()), GranulePruner.NONE);
        }

        @Override
        public @Nullable KeyedBlock next() {
            if (at == selection.granules().length) {
                return null;
            }
            context.checkRunning();
            KeyedBlock piece = Allowance.leaving(held -> 0, this::readPiece);
            long keyBytes = piece.key().columns().stream().mapToLong(Column::sizeBytes).sum();
            long bytes = isForMerge ? mergeBytes(piece.block().sizeBytes() + keyBytes, piece.rowCount()) : 0;
            hold(bytes - pieceBytes);
            pieceBytes = bytes;
            return piece;
        }

        private KeyedBlock readPiece() {
            cold.before(firstNumber + at, request.columns());
            VisiblePart part = selection.part();
            int granule = selection.granules()[at];
            int rowCount = part.manifest().granuleRows(granule);
            int[] sought = fromRow == 0 ? soughtRows(part, granule) : null;
            if (sought != null && sought.length <= rowCount / pieces) {
                Block few = TableScan.readRows(request, part, granule, sought);
                context.addRead(rowCount, few.sizeBytes());
                at++;
                return keyed(few, columns, part, granule, sought, 0, isForMerge);
            }
            Block block = TableScan.readGranule(request, part, granule);
            if (fromRow == 0) {
                context.addRead(rowCount, block.sizeBytes());
            }
            int endRow = Math.min(rowCount, fromRow + Math.ceilDiv(rowCount, pieces));
            if (pieces > 1) {
                // A copy, because a slice would keep the granule in memory.
                block = block.gather(IntStream.range(fromRow, endRow).toArray(), endRow - fromRow);
            }
            KeyedBlock piece = keyed(block, columns, part, granule, null, fromRow, isForMerge);
            fromRow = endRow % rowCount;
            at += fromRow == 0 ? 1 : 0;
            return piece;
        }
    }
}
