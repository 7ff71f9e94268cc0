package io.millrace.values.column;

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
    public ValueWriter newWriter(FormatSettings settings) {
        return new DateTimeWriter(zone == null ? settings.zone() : zone, precision, settings);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return to instanceof DecimalType ? context.between(new DecimalType(18, precision), to)
                : TimeType.super.castTo(to, context);
    }

}
