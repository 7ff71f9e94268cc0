package io.millrace.database.table.mergetree.variant;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The Summing, Aggregating and Coalescing engines: one row for each key. Columns that are not folded keep their first value. */
final class FoldingRule extends KeyRule {
    private final List<ColumnFold> folds;
    /** As in ClickHouse, a row with a state or a map is never a row of zeros. */
    private final boolean dropsZeros;

    private FoldingRule(List<ColumnFold> folds) {
        this.folds = List.copyOf(folds);
        this.dropsZeros = !folds.isEmpty() && folds.stream().allMatch(SumFold.class::isInstance);
    }

    /** @param inKeys columns that the sorting key or the partition key reads */
    static FoldingRule aggregating(List<CatalogColumn> columns, Set<String> inKeys) {
        return new FoldingRule(columns.stream()
                .filter(c -> !inKeys.contains(c.name()))
                .flatMap(c -> StateFold.of(c).stream())
                .toList());
    }

    /** @param listed the columns that keep their last value, or merge their states; empty for all */
    static FoldingRule coalescing(List<CatalogColumn> columns, Set<String> inKeys, List<String> listed) {
        // The arrays of a Nested column must come from one row.
        Set<String> fixed = columns.stream()
                .filter(c -> inKeys.contains(c.name()))
                .map(FoldingRule::outerName)
                .collect(Collectors.toSet());
        return new FoldingRule(columns.stream()
                .filter(c -> !fixed.contains(outerName(c)) && (listed.isEmpty() || listed.contains(outerName(c))))
                .map(c -> StateFold.of(c).orElseGet(() -> new LastValueFold(c.name(), c.type())))
                .toList());
    }

    /** @param listed the columns to sum; empty for all. Maps are summed even if they are not listed */
    static FoldingRule summing(List<CatalogColumn> columns, Set<String> inKeys, List<String> listed) {
        List<ColumnFold> folds = new ArrayList<>();
        Map<String, List<CatalogColumn>> maps = new LinkedHashMap<>();
        for (CatalogColumn column : columns) {
            Optional<ColumnFold> state = StateFold.of(column);
            String outer = outerName(column);
            if (state.isEmpty() && !outer.equals(column.name()) && outer.endsWith("Map")) {
                maps.computeIfAbsent(outer, name -> new ArrayList<>()).add(column);
            } else if (!inKeys.contains(column.name()) && (listed.isEmpty() || listed.contains(column.name()))) {
                if (state.isPresent()) {
                    folds.add(state.get());
                } else if (SumFold.isSummable(column.type())) {
                    folds.add(new SumFold(column.name(), column.type()));
                }
            }
        }
        for (List<CatalogColumn> arrays : maps.values()) {
            MapFold.of(arrays).filter(map -> Collections.disjoint(map.names(), inKeys)).ifPresent(folds::add);
        }
        return new FoldingRule(folds);
    }

    /** The name of the Nested column that an array belongs to; of any other column, its own. */
    static String outerName(CatalogColumn column) {
        int dot = column.name().indexOf('.');
        return dot > 0 && column.type() instanceof ArrayType ? column.name().substring(0, dot) : column.name();
    }

    @Override
    public List<String> columnsFor(List<String> wanted) {
        return folds.stream()
                .map(ColumnFold::names)
                .filter(names -> dropsZeros || !Collections.disjoint(names, wanted))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public boolean computes(String column) {
        return folds.stream().anyMatch(fold -> fold.names().contains(column));
    }

    @Override
    Reducer newReducer() {
        return (rows, runs, isOpen) -> {
            KeyedBlock folded = fold(rows, runs);
            return new Reduced(dropsZeros ? withoutZeros(folded, isOpen) : folded, isOpen ? 1 : 0);
        };
    }

    private KeyedBlock fold(KeyedBlock rows, KeyRuns runs) {
        Block block = rows.block();
        KeyedBlock first = pick(rows, runs.firstRows(), runs.count());
        List<Column> columns = new ArrayList<>(first.block().columns());
        int[] runOfRow = runs.runOfEachRow();
        for (ColumnFold fold : folds) {
            List<String> names = fold.names();
            if (block.schema().indexOf(names.getFirst()) >= 0) {
                List<Column> results = fold.fold(names.stream().map(name -> Columns.full(block.column(name))).toList(),
                        runOfRow, runs.count());
                for (int i = 0; i < names.size(); i++) {
                    columns.set(block.schema().indexOf(names.get(i)), results.get(i));
                }
            }
        }
        return new KeyedBlock(new Block(block.schema(), columns, runs.count()), first.key());
    }

    private KeyedBlock withoutZeros(KeyedBlock rows, boolean isOpen) {
        byte[] isKept = new byte[rows.rowCount()];
        isKept[isKept.length - 1] = (byte) (isOpen ? 1 : 0);
        for (ColumnFold fold : folds) {
            SumFold sum = (SumFold) fold;
            sum.markNonZero(rows.block().column(sum.name()), isKept);
        }
        int[] count = new int[1];
        int[] kept = ColumnShapes.selected(isKept, isKept.length, count);
        return pick(rows, kept, count[0]);
    }
}
