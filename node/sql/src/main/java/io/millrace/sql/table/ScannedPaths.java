package io.millrace.sql.table;

import io.millrace.values.column.Column;
import io.millrace.values.type.dynamic.PathRead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Which columns of a request are {@linkplain PathColumn paths}, and which columns of the table hold them all. Immutable. */
public final class ScannedPaths {
    private final List<Optional<PathRead>> paths = new ArrayList<>();
    private final int[] places;
    private final ScanRequest stored;

    public ScannedPaths(TableSource table, ScanRequest request) {
        this.places = new int[request.columns().size()];
        Map<String, Integer> names = new LinkedHashMap<>();
        for (String name : request.columns()) {
            Optional<PathColumn> path = table.readsPaths() ? PathColumn.find(table.definition(), name)
                    : Optional.empty();
            places[paths.size()] = names.computeIfAbsent(path.map(found -> found.column().name()).orElse(name),
                    _ -> names.size());
            paths.add(path.map(PathColumn::read));
        }
        this.stored = isEmpty() ? request : request.withColumns(List.copyOf(names.keySet()));
    }

    public boolean isEmpty() {
        return paths.stream().allMatch(Optional::isEmpty);
    }

    /** The request with the JSON columns in the place of their paths. */
    public ScanRequest stored() {
        return stored;
    }

    /** Of the columns that were asked for. */
    public int size() {
        return places.length;
    }

    /** Where the values of a column that was asked for are among those of {@link #stored}. */
    public int placeOf(int column) {
        return places[column];
    }

    public Optional<PathRead> pathOf(int column) {
        return paths.get(column);
    }

    /** The columns that were asked for, from those of {@link #stored}. */
    public List<Column> extract(List<Column> columns) {
        if (isEmpty()) {
            return columns;
        }
        return IntStream.range(0, size()).mapToObj(column -> {
            Column values = columns.get(places[column]);
            return pathOf(column).map(path -> path.apply(values)).orElse(values);
        }).toList();
    }
}
