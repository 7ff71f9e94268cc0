package io.millrace.database.table.mergetree;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.mask.KeyedParts;
import io.millrace.database.table.mask.MaskCache;
import io.millrace.database.table.mask.TableMasks;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.table.ColdGranules;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.enumeration.EnumType;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the keys, versions and delete flags of a snapshot of a ReplacingMergeTree, from which the masks for FINAL are computed.
 * Thread-safe, and valid while the snapshot is open.
 */
record SnapshotKeys(MergeTreeSource table, PartSnapshot snapshot, KeyRule rule,
        QueryContext context) implements KeyedParts {
    /**
     * For the estimate of costs: when a query seeks single keys, merging their rows in this many granules takes about as long as merging
     * one whole granule.
     */
    private static final int GRANULES_SOUGHT_PER_MERGED = 8;

    /**
     * Returns the masks that let a FINAL query scan the snapshot without merging. The result is empty if masks cannot be used for this
     * table or query, or if merging is cheaper.
     */
    static Optional<TableMasks> masksFor(MergeTreeSource table, PartSnapshot snapshot, ScanRequest request,
            KeySeek seek, QueryContext context) {
        MergeTreeRows keys = table.keys().get();
        KeyRule rule = keys.rule().filter(KeyRule::isReplacing).orElse(null);
        long leastRows = context.settings().get(QuerySettings.MIN_ROWS_FOR_FINAL_MASKS);
        // Take the query's LIMIT into account: a merge can stop at the limit, whereas masks need the keys of all rows.
        long wantedRows = Math.min(snapshot.rowCount(), request.limitHint().orElse(Long.MAX_VALUE));
        int saving = seek.keyCount().isPresent() ? GRANULES_SOUGHT_PER_MERGED : 1;
        if (seek.keyCount().isPresent()) {
            // Estimate the rows to merge by assuming that each sought key lies in one granule of each part.
            wantedRows = Math.min(wantedRows,
                    (long) seek.keyCount().getAsInt() * snapshot.parts().size() * PartLayout.GRANULE_ROWS / saving);
        }
        if (rule == null || Long.compareUnsigned(wantedRows, leastRows) < 0 || new ReadLimits(context).limitsSize()) {
            return Optional.empty();
        }
        long rowCount = FinalPlan.rowCount(FinalScan.groups(table, snapshot, request, seek, context)) / saving;
        if (rowCount < leastRows
                || snapshot.parts().stream().anyMatch(part -> part.fact().rowCount() > Integer.MAX_VALUE)) {
            return Optional.empty();
        }
        MaskCache.Key key = new MaskCache.Key(table.replica().tableId(), table.meaning().layout().schemaVersion(),
                FinalScan.isByPartition(table, context));
        return table.masks()
                .masksFor(new MaskCache.Request(key,
                        snapshot.parts().stream().filter(part -> part.fact().rowCount() > 0).toList(),
                        new SnapshotKeys(table, snapshot, rule, context), rowCount,
                        part -> table.replica().storage().index().find(part).isPresent()), context);
    }

    @Override
    public List<List<VisiblePart>> groups() {
        return FinalScan
                .groups(table, snapshot, ScanRequest.of(table.meaning().layout().schema().names()), KeySeek.NONE,
                        context)
                .stream()
                .map(group -> group.parts().stream().map(FinalPlan.Selection::part).toList())
                .toList();
    }

    @Override
    public KeyedBlock marks(VisiblePart part) {
        return marksOf(table, part);
    }

    /**
     * Returns the part's sparse index, reduced to the leading key columns whose types no ALTER has changed since the part was written. A
     * changed Enum of the same width still counts, because it keeps its numbers.
     */
    static KeyedBlock marksOf(MergeTreeSource table, VisiblePart part) {
        PartManifest manifest = part.manifest();
        List<DataType> types = table.keys().get().sortingTypes();
        int count = (int) IntStream.range(0, FinalPlan.markedKeys(table.meaning(), manifest))
                .takeWhile(i -> manifest.keyTypes().get(i).equals(types.get(i)) || (types.get(i) instanceof EnumType
                        && manifest.keyTypes().get(i) instanceof EnumType stored
                        && stored.shape().equals(types.get(i).shape())))
                .count();
        return new KeyedBlock(new Block(new Schema(List.of()), List.of(), manifest.granuleCount() + 1),
                new SortKey(manifest.keyNames().subList(0, count), types.subList(0, count),
                        manifest.marks().subList(0, count),
                        table.meaning().descending().subList(0, count)));
    }

    @Override
    public IntFunction<KeyedBlock> keys(VisiblePart part, int[] granules, boolean wantsVersion) {
        MergeTreeRows keys = table.keys().get();
        List<String> version = wantsVersion ? rule.columnsFor(List.of()) : List.of();
        Schema ofVersion = SmallRows.schema(table.meaning().layout().schema(), version);
        IntFunction<Block> reader = reader(part, granules,
                Stream.concat(version.stream(), keys.sortingColumns().stream()).distinct().toList());
        return number -> {
            Block block = reader.apply(number);
            return new KeyedBlock(
                    new Block(ofVersion, version.stream().map(name -> Columns.full(block.column(name))).toList(),
                            block.rowCount()),
                    keys.sortKey(block));
        };
    }

    @Override
    public Optional<Column> greatestVersions(VisiblePart part) {
        return rule.columnsFor(List.of())
                .stream()
                .findFirst()
                .map(table.meaning().layout()::column)
                .map(version -> version.boundsIn(part.manifest(), true));
    }

    @Override
    public Optional<IntFunction<ByteColumn>> deleted(VisiblePart part) {
        return rule.flag().map(flag -> {
            IntFunction<Block> reader = reader(part, GranulePruner.NONE.granules(part), List.of(flag.column()));
            return granule -> (ByteColumn) Columns.full(reader.apply(granule).column(flag.column()));
        });
    }

    private IntFunction<Block> reader(VisiblePart part, int[] granules, List<String> columns) {
        ReadRequest request = table.added().readRequest(columns, List.of(part), GranulePruner.NONE);
        ColdGranules cold = new ColdGranules(snapshot, List.of(new TableScan.Task(part, granules)), 1);
        return number -> {
            Allowance.checkCurrent();
            cold.before(number, request.columns());
            return table.added()
                    .complete(TableScan.readGranule(request, part, granules[number]), part.manifest(), columns);
        };
    }
}
