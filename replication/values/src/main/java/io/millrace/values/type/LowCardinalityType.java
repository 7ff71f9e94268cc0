package io.millrace.values.type;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import java.util.List;
import java.util.function.UnaryOperator;

/** Values kept once in a dictionary. */
public record LowCardinalityType(DataType inner) implements DataType {
    public LowCardinalityType {
        if (!inner.canBeLowCardinality()) {
            throw new IllegalArgumentException("LowCardinality is not possible over " + inner.text());
        }
    }

    @Override
    public String text() {
        return "LowCardinality(" + inner.text() + ")";
    }

    @Override
    public Shape shape() {
        return new Shape.OfDictionary(TypeTraits.plain(inner).shape(), isNullable());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return inner.newReader(context, to);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new NullableWriter(TypeTraits.plain(inner).newWriter(settings), isNullable(), settings);
    }

    @Override
    public List<DataType> innerTypes() {
        return List.of(inner);
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return new LowCardinalityType(replace.apply(inner));
    }

    @Override
    public boolean canBeNullable() {
        return false;
    }

    @Override
    public boolean isNullable() {
        return inner.isNullable();
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("LowCardinality",
                parser -> new LowCardinalityType(parser.innerType("LowCardinality"))));
    }

}
