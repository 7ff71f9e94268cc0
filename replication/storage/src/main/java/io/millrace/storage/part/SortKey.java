package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The values of the ORDER BY expressions, row by row beside a block.
 *
 * @param names   the texts of the expressions
 * @param columns constants are spelled out
 * @param descending for each expression, whether its greatest value comes first
 */
public record SortKey(List<String> names, List<DataType> types, List<Column> columns, List<Boolean> descending) {
    /** ORDER BY tuple(). */
    public static final SortKey NONE = new SortKey(List.of(), List.of(), List.of());

    public SortKey {
        names = List.copyOf(names);
        types = List.copyOf(types);
        columns = columns.stream().map(Columns::full).toList();
        descending = List.copyOf(descending);
        if (names.size() != types.size() || names.size() != columns.size() || names.size() != descending.size()) {
            throw new IllegalArgumentException("names=" + names.size() + " types=" + types.size() + " columns="
                    + columns.size() + " descending=" + descending.size());
        }
    }

    /** A key that ascends. */
    public SortKey(List<String> names, List<DataType> types, List<Column> columns) {
        this(names, types, columns, Collections.nCopies(names.size(), false));
    }

    /** A key of plain columns of the block. */
    public static SortKey of(Block block, List<String> columnNames) {
        List<DataType> types = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (String name : columnNames) {
            columns.add(block.column(name));
            types.add(block.schema().field(name).type());
        }
        return new SortKey(columnNames, types, columns);
    }

    public int size() {
        return names.size();
    }

    /** A copy of the given rows in that order. */
    public SortKey gather(int[] rows, int count) {
        return new SortKey(names, types, columns.stream().map(c -> c.gather(rows, count)).toList(), descending);
    }
}
