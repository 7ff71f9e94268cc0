package io.millrace.database.table.mergetree;

import io.millrace.database.table.mergetree.FinalPlan.Group;
import io.millrace.database.table.mergetree.FinalPlan.Selection;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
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
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table with FINAL, one group of overlapping parts after the other. It holds one granule of each part of a group. If these are
 * too large together, it holds a piece of each, and reads the granule again for the next piece. Owned by the query's thread.
 */
final class FinalScan implements BlockStream {
    private static final long MAX_TARGET_BYTES = 256L << 20;
    private static final int MAX_PIECES = 64;
    private static final int MAX_FAN_IN = 32;
    private static final int SORT_BYTES_PER_ROW = 32;

    private final MergeTreeSource table;
    private final MergeTreeRows keys;
    private final KeyRule rule;
    private final PartSnapshot snapshot;
    private final PendingDeletes deletes;
    private final QueryContext context;
    private final Schema schema;
    /** The wanted columns, and the rule's flag. */
    private final List<String> shown;
    /** Those, and what the key and the rule need. */
    private final List<String> merged;
    private final Iterator<Group> groups;
    private final Fetches plainFetches;
    private final Fetches mergedFetches;
    private SortedRows rows = () -> null;
    private long heldBytes;

    /** Takes ownership of the snapshot, unless it throws. */
    FinalScan(MergeTreeSource table, PartSnapshot snapshot, PendingDeletes deletes, ScanRequest request,
            QueryContext context) {
        this.table = table;
        this.keys = table.keys().get();
        this.rule = keys.rule()
                .orElseThrow(
                        () -> new UserException(ErrorCode.ILLEGAL_FINAL, "Storage MergeTree doesn't support FINAL"));
        this.snapshot = snapshot;
        this.deletes = deletes;
        this.context = context;
        this.schema = new ScannedColumns(table.meaning().layout(), request.columns()).schema();
        Set<String> names = new LinkedHashSet<>(request.columns());
        rule.flag().ifPresent(flag -> names.add(flag.column()));
        this.shown = List.copyOf(names);
        names.addAll(keys.sortingColumns());
        names.addAll(rule.columnsFor(shown));
        this.merged = List.copyOf(names);
        List<Group> all = groups(table, snapshot, request, context);
        new ScanGuards(table, context).checkPartitions(
                () -> all.stream().flatMap(group -> group.parts().stream()).map(each -> each.part()));
        context.usage()
                .expectRows(all.stream()
                        .flatMap(group -> group.parts().stream())
                        .mapToLong(each -> each.part().rowCount(each.granules()))
                        .sum());
        this.groups = all.iterator();
        this.plainFetches = new Fetches(all.stream().filter(Group::isMerged).toList());
        this.mergedFetches = new Fetches(all.stream().filter(group -> !group.isMerged()).toList());
    }

    /** What a scan reads of these parts. */
    static List<Group> groups(MergeTreeSource table, PartSnapshot parts, ScanRequest request,
            QueryContext context) {
        MergeTreeRows keys = table.keys().get();
        boolean isByPartition = keys.isPartitionGivenByKey()
                || context.settings().get(QuerySettings.DO_NOT_MERGE_ACROSS_PARTITIONS_SELECT_FINAL);
        if (!isByPartition && !context.settings().get(QuerySettings.DEFER_PARTITION_PRUNING_AFTER_FINAL)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "FINAL with defer_partition_pruning_after_final = 0 is not supported for table "
                            + table.definition().fullName() + ". Use do_not_merge_across_partitions_select_final = 1");
        }
        return new FinalPlan(table.meaning(), keys.rule().orElseThrow(), request, context).groups(parts, isByPartition);
    }

    @Override
    public Schema schema() {
        return schema;
    }

    @Override
    public @Nullable Block next() {
        while (true) {
            context.allowance().nextBatch();
            KeyedBlock next = rows.next();
            if (next != null) {
                Block live = rule.flag().map(flag -> flag.liveRows(next.block())).orElse(next.block());
                if (live.rowCount() > 0) {
                    return new Block(schema, live.columns().subList(0, schema.size()), live.rowCount());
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
                merge(group.parts().stream().<SortedRows> map(part -> new PartRows(part, true, pieces)).toList()));
    }

    /** Merges in levels, because each block that one merge reads costs a step over all its sources. */
    private static SortedRows merge(List<SortedRows> sources) {
        return sources.size() <= MAX_FAN_IN ? MergedRows.of(sources)
                : merge(sources.stream().gather(Gatherers.windowFixed(MAX_FAN_IN)).map(MergedRows::of).toList());
    }

    /** Into how many pieces granules are cut, to use about a quarter of the memory that the query may have. */
    private int pieces(Group group) {
        long bytes = 0;
        for (Selection each : group.parts()) {
            PartManifest part = each.part().manifest();
            long partBytes = part.columns()
                    .stream()
                    .filter(c -> merged.contains(c.name()))
                    .mapToLong(ManifestColumn::sizeBytes)
                    .sum();
            bytes += mergeBytes(partBytes, part.rowCount()) / part.rowCount() * part.granuleRows(0);
        }
        long limit = context.settings().get(QuerySettings.MAX_MEMORY_USAGE);
        long target = Math.clamp(Math.min(limit > 0 ? limit : Long.MAX_VALUE, context.allowance().budgetBytes()) / 4, 1,
                MAX_TARGET_BYTES);
        return Math.clamp(Math.ceilDiv(bytes, target), 1, Math.min(MAX_PIECES, group.parts().size()));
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
            Block block = TableScan.readGranule(request, selection.part(), selection.granules()[at]);
            int rowCount = block.rowCount();
            if (fromRow == 0) {
                context.addRead(rowCount, block.sizeBytes());
            }
            int endRow = Math.min(rowCount, fromRow + Math.ceilDiv(rowCount, pieces));
            if (pieces > 1) {
                // A copy, because a slice would keep the granule in memory.
                block = block.gather(IntStream.range(fromRow, endRow).toArray(), endRow - fromRow);
            }
            Block complete = deletes.apply(table.added().complete(block, selection.part().manifest(), columns.stored()),
                    selection.part(), selection.granules()[at], fromRow);
            fromRow = endRow % rowCount;
            at += fromRow == 0 ? 1 : 0;

            return new KeyedBlock(columns.complete(complete, selection.part().fact()),
                    isForMerge ? keys.sortKey(complete) : SortKey.NONE);
        }
    }
}
