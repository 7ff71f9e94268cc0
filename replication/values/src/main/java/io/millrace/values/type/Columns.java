package io.millrace.values.type;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Concatenation;
import io.millrace.values.column.ConstColumn;
import java.util.ArrayList;
import java.util.List;

/** What works on columns of every shape. */
public final class Columns {
    private Columns() {}

    /** The column itself, or a constant spelled out row by row. */
    public static Column full(Column column) {
        return column instanceof ConstColumn c ? c.copyFull() : column;
    }

    /** {@code rowCount} times the type's own default: zero, empty, the first enum entry, NULL. */
    public static ConstColumn defaults(DataType type, int rowCount) {
        ColumnBuilder one = type.newBuilder(1);
        one.appendDefault();
        return new ConstColumn(one.build(), rowCount);
    }

    /** A copy of the rows of all {@code parts}, in order; constants are spelled out. One part is returned as it is. */
    public static Column concat(DataType type, List<? extends Column> parts) {
        return Concatenation.of(type.shape(), parts);
    }

    /** A copy of the rows of all blocks, which have one schema. */
    public static Block concat(List<Block> blocks) {
        Block first = blocks.getFirst();
        if (blocks.size() == 1) {
            return first;
        }
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < first.schema().size(); i++) {
            int position = i;
            columns.add(concat(first.schema().field(i).type(), blocks.stream().map(b -> b.column(position)).toList()));
        }
        return new Block(first.schema(), columns, blocks.stream().mapToInt(Block::rowCount).sum());
    }
}
