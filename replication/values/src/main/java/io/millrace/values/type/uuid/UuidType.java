package io.millrace.values.type.uuid;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import java.util.List;

/** 128 bits as two little-endian longs, the high one first. */
public enum UuidType implements DataType {
    UUID;

    @Override
    public String text() {
        return "UUID";
    }

    @Override
    public Shape shape() {
        return new Shape.OfLongPair();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new UuidReader(context, to);
    }

    @Override
    public int partitionTag() {
        return 4;
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new UuidWriter();
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.of(UUID));
    }
}
