package io.millrace.values.type.string;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Exactly {@code lengthBytes} bytes, zero-padded. */
public record FixedStringType(int lengthBytes) implements DataType {
    public FixedStringType {
        if (lengthBytes < 1 || lengthBytes > 0xFFFFFF) {
            throw new IllegalArgumentException("FixedString length out of range: " + lengthBytes);
        }
    }

    @Override
    public String text() {
        return "FixedString(" + lengthBytes + ")";
    }

    @Override
    public Shape shape() {
        return new Shape.OfFixedBytes(lengthBytes);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new StringReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new BytesWriter(settings);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(StringType::isStringLike) ? StringType.STRING : null;
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("FixedString", FixedStringType::read),
                TypeFamily.anyCase(parser -> !StringType.hasNoFixedLength(parser) && parser.peek('(') ? read(parser)
                        : parser.withIgnoredLength(StringType.STRING), "BINARY"));
    }

    private static DataType read(DataTypeParser parser) {
        parser.open("FixedString");
        int length = parser.integer();
        parser.close();
        return new FixedStringType(length);
    }
}
