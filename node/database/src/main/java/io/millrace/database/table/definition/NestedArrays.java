package io.millrace.database.table.definition;

import io.millrace.sql.table.ColumnDefinition;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.state.SimpleStateType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Array columns {@code goods.name} and {@code goods.price} are one nested table {@code goods}: their arrays have one length in each
 * row. So have the keys and values of a {@code SimpleAggregateFunction(sumMap, Tuple(…))}, or they could not be merged. Immutable.
 */
public final class NestedArrays {
    /** The columns of each nested table that has several. */
    private final List<List<ColumnDefinition>> tables;
    /** The simple states that hold a map as a tuple of arrays. */
    private final List<String> mappedArrays;

    public NestedArrays(List<ColumnDefinition> columns) {
        Map<String, List<ColumnDefinition>> byTable = new LinkedHashMap<>();
        for (ColumnDefinition column : columns) {
            int dot = column.name().indexOf('.');
            if (dot > 0 && column.isStored() && column.type() instanceof ArrayType) {
                byTable.computeIfAbsent(column.name().substring(0, dot), name -> new ArrayList<>()).add(column);
            }
        }
        this.tables = byTable.values().stream().filter(nested -> nested.size() > 1).map(List::copyOf).toList();
        this.mappedArrays = columns.stream()
                .filter(c -> c.isStored() && c.type() instanceof TupleType
                        && c.declaredType() instanceof SimpleStateType s && s.function().name().endsWith("Map"))
                .map(ColumnDefinition::name)
                .toList();
    }

    /** Fills a missing plain column with arrays of defaults, as long as those of a sibling column that is present. */
    void fill(Map<String, Column> columns) {
        for (List<ColumnDefinition> nested : tables) {
            Column given = first(nested, columns);
            for (ColumnDefinition column : nested) {
                if (given != null && column.expression() == null && !columns.containsKey(column.name())) {
                    ArrayColumn shape = ColumnShapes.compact(given);
                    columns.put(column.name(), ColumnShapes.withElements(shape, Columns.full(Columns
                            .defaults(((ArrayType) column.type()).element(), shape.elements().rowCount()))));
                }
            }
        }
    }

    /** Whether the lengths of the column's arrays are those of another. */
    boolean has(ColumnDefinition column) {
        return tables.stream().anyMatch(nested -> nested.contains(column));
    }

    private static @Nullable Column first(List<ColumnDefinition> nested, Map<String, Column> columns) {
        for (ColumnDefinition definition : nested) {
            Column column = columns.get(definition.name());
            if (column != null) {
                return column;
            }
        }
        return null;
    }

    /** @throws UserException SIZES_OF_ARRAYS_DONT_MATCH (190), or BAD_ARGUMENTS (36) for a simple state */
    public void check(Block block) {
        for (String name : mappedArrays) {
            checkMapped(name, ((TupleColumn) Columns.full(block.column(name))).elements());
        }
        for (List<ColumnDefinition> nested : tables) {
            String first = nested.getFirst().name();
            for (ColumnDefinition column : nested.subList(1, nested.size())) {
                check(first, (ArrayColumn) Columns.full(block.column(first)), column.name(),
                        (ArrayColumn) Columns.full(block.column(column.name())));
            }
        }
    }

    private static void check(String name, ArrayColumn a, String otherName, ArrayColumn b) {
        for (int row = 0; row < a.rowCount(); row++) {
            if (a.lengthAt(row) != b.lengthAt(row)) {
                throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                        "Elements '" + name + "' and '" + otherName
                                + "' of Nested data structure '" + name.substring(0, name.indexOf('.'))
                                + "' (Array columns) have different array sizes: " + a.lengthAt(row) + " and "
                                + b.lengthAt(row)
                                + " in row " + (row + 1));
            }
        }
    }

    private static void checkMapped(String name, List<Column> arrays) {
        ArrayColumn keys = (ArrayColumn) Columns.full(arrays.getFirst());
        for (Column array : arrays.subList(1, arrays.size())) {
            ArrayColumn values = (ArrayColumn) Columns.full(array);
            for (int row = 0; row < keys.rowCount(); row++) {
                if (keys.lengthAt(row) != values.lengthAt(row)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The arrays of keys and values in column '" + name + "' have different sizes: "
                                    + keys.lengthAt(row) + " and " + values.lengthAt(row) + " in row " + (row + 1));
                }
            }
        }
    }
}
