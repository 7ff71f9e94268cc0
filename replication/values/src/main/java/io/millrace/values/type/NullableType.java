package io.millrace.values.type;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import java.util.List;
import java.util.function.UnaryOperator;

/** Values of {@code inner}, or NULL. Never around an array, a LowCardinality or another Nullable. */
public record NullableType(DataType inner) implements DataType {
    public NullableType {
        if (!inner.canBeNullable()) {
            throw new IllegalArgumentException("Nested type " + inner.text() + " cannot be inside Nullable type");
        }
    }

    @Override
    public String text() {
        return "Nullable(" + inner.text() + ")";
    }

    @Override
    public Shape shape() {
        return new Shape.OfNullable(inner.shape());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new NullableReader(context, to, inner.newReader(context, NullableReader.innerOf(to)));
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new NullableWriter(inner.newWriter(settings), true, settings);
    }

    @Override
    public List<DataType> innerTypes() {
        return List.of(inner);
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return new NullableType(replace.apply(inner));
    }

    @Override
    public boolean isNullable() {
        return true;
    }

    @Override
    public boolean canBeNullable() {
        return false;
    }

    @Override
    public boolean canBeLowCardinality() {
        return inner.canBeLowCardinality();
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("Nullable", parser -> new NullableType(parser.innerType("Nullable"))));
    }

}
