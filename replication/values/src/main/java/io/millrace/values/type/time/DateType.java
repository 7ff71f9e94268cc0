package io.millrace.values.type.time;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.TypeFamily;
import java.util.List;

/** Days since 1970-01-01: unsigned in 16 bits, or signed in 32. */
public enum DateType implements TimeType {
    DATE, DATE32;

    @Override
    public String text() {
        return this == DATE ? "Date" : "Date32";
    }

    @Override
    public Shape shape() {
        return this == DATE ? new Shape.OfInteger(2, false) : new Shape.OfInteger(4, true);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new DateReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DateWriter(this);
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.anyCase(parser -> DATE, "Date"), TypeFamily.anyCase(parser -> DATE32, "Date32"));
    }
}
