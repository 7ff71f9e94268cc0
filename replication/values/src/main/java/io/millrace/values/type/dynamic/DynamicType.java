package io.millrace.values.type.dynamic;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import java.util.List;
import java.util.function.Function;

/**
 * A value of any type, or NULL.
 *
 * @param maxTypes how many types get a column of their own in a Native block, or at a JSON path in a granule
 */
public record DynamicType(int maxTypes) implements MixedType {
    public static final int MAX_TYPES = 254;
    public static final DynamicType DYNAMIC = new DynamicType(32);

    public DynamicType {
        if (maxTypes < 0 || maxTypes > MAX_TYPES) {
            throw new UserException(ErrorCode.UNEXPECTED_AST_STRUCTURE,
                    "The number of dynamic types must be 0 to " + MAX_TYPES + ", not " + maxTypes);
        }
    }

    static DataType parse(DataTypeParser parser) {
        if (!parser.skip('(') || parser.skip(')')) {
            return DYNAMIC;
        }
        String name = parser.token();
        if (!name.equals("max_types") || !parser.skip('=')) {
            throw new UserException(ErrorCode.UNEXPECTED_AST_STRUCTURE, "Dynamic takes max_types=N, not " + name);
        }
        DynamicType type = new DynamicType(parser.integer());
        parser.close();
        return type;
    }

    /** {@link Column#isNull} for a column of any type, Dynamic and Variant included. */
    public static boolean isNull(DataType type, Column column, int row) {
        return type instanceof MixedType
                ? ((StringColumn) Cells.plain(column)).lengthAt(Cells.plainRow(column, row)) == 0
                : column.isNull(row);
    }

    @Override
    public String text() {
        return equals(DYNAMIC) ? "Dynamic" : "Dynamic(max_types=" + maxTypes + ")";
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new DynamicReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DynamicWriter(this, settings);
    }

    @Override
    public DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return new DynamicType(
                types.stream().mapToInt(t -> t instanceof DynamicType d ? d.maxTypes : 0).max().orElse(maxTypes));
    }

}
