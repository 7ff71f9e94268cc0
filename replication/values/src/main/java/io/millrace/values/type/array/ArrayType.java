package io.millrace.values.type.array;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Any number of values of {@code element}.
 *
 * @param isNested whether this array of named tuples is spelled {@code Nested(a Int8)}. Types made from it are plain arrays.
 * @param alias the name that it has instead, such as {@code Ring}, or empty
 */
public record ArrayType(DataType element, boolean isNested, String alias) implements DataType {
    public ArrayType(DataType element) {
        this(element, false, "");
    }

    @Override
    public String text() {
        if (!alias.isEmpty()) {
            return alias;
        }
        String inner = element.text();
        return isNested ? "Nested" + inner.substring(inner.indexOf('(')) : "Array(" + inner + ")";
    }

    @Override
    public String prettyText(int indent) {
        return isNested || !alias.isEmpty() ? text() : "Array(" + element.prettyText(indent) + ")";
    }

    @Override
    public Shape shape() {
        return new Shape.OfArray(element.shape());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new ArrayReader(context, (ArrayColumnBuilder) to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        Shape inner = element.shape();
        return new ArrayWriter(element.newWriter(settings),
                inner instanceof Shape.OfArray || inner instanceof Shape.OfTuple);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (!(from instanceof ArrayType other)) {
            return null;
        }
        Conversion inner = context.between(other.element, element);
        return column -> {
            ArrayColumn array = ColumnShapes.compact(column);
            return ColumnShapes.withElements(array, Columns.full(inner.apply(array.elements())));
        };
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        if (!alias.isEmpty() && types.stream().allMatch(t -> t instanceof ArrayType && t.shape().equals(shape()))) {
            return this;
        }
        return types.stream().allMatch(t -> t instanceof ArrayType)
                ? new ArrayType(common.apply(types.stream().map(t -> ((ArrayType) t).element).toList()))
                : null;
    }

    @Override
    public List<DataType> innerTypes() {
        return List.of(element);
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        DataType mapped = replace.apply(element);
        return !alias.isEmpty() && mapped.equals(element) ? this : new ArrayType(mapped);
    }

    @Override
    public boolean canBeNullable() {
        return false;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("Array", parser -> new ArrayType(parser.innerType("Array"))));
    }

}
