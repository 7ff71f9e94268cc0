package io.millrace.formats.protobuf;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.tuple.TupleType;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A column, or a place inside one: the elements of an array, or one element of a tuple.
 *
 * @param index in the block if there is no parent, otherwise among the parent's inner types
 */
record ColumnSlot(String name, DataType type, @Nullable ColumnSlot parent, int index) {
    ColumnSlot inner(int position) {
        return new ColumnSlot(type instanceof TupleType tuple ? name + "." + tuple.nameAt(position) : name,
                type.innerTypes().get(position), this, position);
    }

    DataType plain() {
        return TypeTraits.plain(type);
    }

    boolean isArray() {
        return type.shape() instanceof Shape.OfArray;
    }

    boolean isText() {
        return plain() instanceof StringType || plain() instanceof FixedStringType;
    }

    /** Digits after the point in the stored integer. */
    int scale() {
        return plain() instanceof DateTime64Type time ? time.precision() : plain().scale();
    }

    ColumnBuilder builder(IntFunction<ColumnBuilder> columns) {
        if (parent == null) {
            return columns.apply(index);
        }
        ColumnBuilder outer = parent.builder(columns);
        return outer instanceof ArrayColumnBuilder array ? array.elements()
                : ((TupleColumnBuilder) outer).elements().get(index);
    }

    /** @param columns none is constant */
    Column column(Column[] columns) {
        if (parent == null) {
            return columns[index];
        }
        Column outer = parent.column(columns);
        return outer instanceof ArrayColumn array ? array.elements() : ((TupleColumn) outer).elements().get(index);
    }

    @Override
    public String toString() {
        return name + " (" + type.text() + ")";
    }
}
