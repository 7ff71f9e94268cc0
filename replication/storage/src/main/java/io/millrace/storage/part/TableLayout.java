package io.millrace.storage.part;

import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a table keeps its rows, at one version of its schema.
 *
 * @param columns    in the table's order
 * @param sortingKey the texts of the ORDER BY expressions; a text that is a column's name is that column
 * @param partitionColumns the columns that PARTITION BY reads
 * @param indexes    the skip indexes that new parts get
 * @param projections likewise
 */
public record TableLayout(int schemaVersion, List<TableColumn> columns, List<String> sortingKey,
        Set<String> partitionColumns, List<IndexRecipe> indexes, List<ProjectionRecipe> projections) {

    public TableLayout {
        indexes = List.copyOf(indexes);
        projections = List.copyOf(projections);
        columns = List.copyOf(columns);
        sortingKey = List.copyOf(sortingKey);
        partitionColumns = Set.copyOf(partitionColumns);
        Set<Integer> ids = new HashSet<>();
        Set<String> names = new HashSet<>();
        for (TableColumn column : columns) {
            if (!ids.add(column.id()) || !names.add(column.name())) {
                throw new IllegalArgumentException("column " + column.name() + " id=" + column.id() + " occurs twice");
            }
        }
        if (columns.isEmpty()) {
            throw new IllegalArgumentException("a table needs at least one column");
        }
    }

    public TableLayout(int schemaVersion, List<TableColumn> columns, List<String> sortingKey) {
        this(schemaVersion, columns, sortingKey, Set.of(), List.of(), List.of());
    }

    /** Whether a key uses the column, so that parts keep its bounds whatever its type is. */
    boolean isInKey(TableColumn column) {
        return sortingKey.contains(column.name()) || partitionColumns.contains(column.name());
    }

    /** Whether the file of a part of the other table, which has the same keys, can be that of a part of this one. */
    public boolean takesFilesOf(TableLayout other) {
        return schemaVersion >= other.schemaVersion && columns.equals(other.columns)
                && signatures().equals(other.signatures());
    }

    private List<String> signatures() {
        return Stream
                .concat(indexes.stream().map(IndexRecipe::signature),
                        projections.stream().map(ProjectionRecipe::signature))
                .toList();
    }

    public TableLayout withIndexes(List<IndexRecipe> others) {
        return new TableLayout(schemaVersion, columns, sortingKey, partitionColumns, others, projections);
    }

    public TableLayout withProjections(List<ProjectionRecipe> others) {
        return new TableLayout(schemaVersion, columns, sortingKey, partitionColumns, indexes, others);
    }

    /** With only the projections that a part gets which is written for this reason. */
    public TableLayout on(ProjectionRecipe.Occasion occasion) {
        return projections.isEmpty() ? this
                : withProjections(projections.stream().filter(each -> each.isBuiltOn(occasion)).toList());
    }

    /** Columns numbered from 0, schema version 0. */
    public static TableLayout of(Schema schema, List<String> sortingKey) {
        List<Field> fields = schema.fields();
        return new TableLayout(0, java.util.stream.IntStream.range(0, fields.size())
                .mapToObj(i -> new TableColumn(i, fields.get(i).name(), fields.get(i).type()))
                .toList(), sortingKey);
    }

    public Schema schema() {
        return new Schema(columns.stream().map(c -> new Field(c.name(), c.type())).toList());
    }

    public @Nullable TableColumn column(String name) {
        for (TableColumn column : columns) {
            if (column.name().equals(name)) {
                return column;
            }
        }
        return null;
    }
}
