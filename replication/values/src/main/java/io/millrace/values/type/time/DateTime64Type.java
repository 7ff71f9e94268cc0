package io.millrace.values.type.time;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** Ticks of 10^-precision seconds since the epoch, signed 64 bits; {@code zone} null means the server's zone. */
public record DateTime64Type(int precision, @Nullable ZoneId zone) implements TimeType {
    public DateTime64Type {
        if (precision < 0 || precision > 9) {
            throw new IllegalArgumentException("DateTime64 precision out of 0..9: " + precision);
        }
    }

    @Override
    public String text() {
        return zone == null ? "DateTime64(" + precision + ")" : "DateTime64(" + precision + ", '" + zone.getId() + "')";
    }

    @Override
    public Shape shape() {
        return new Shape.OfInteger(8, true);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new DateTimeReader(context, to, this);
    }

    @Override
    public int partitionTag() {
        return 20;
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DateTimeWriter(this, settings);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return to instanceof DecimalType ? context.between(new DecimalType(18, precision), to)
                : TimeType.super.castTo(to, context);
    }
}
