package io.millrace.values.type.time;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Seconds since the epoch as an unsigned 32-bit integer; {@code zone} null means the server's zone. */
public record DateTimeType(@Nullable ZoneId zone) implements TimeType {
    @Override
    public String text() {
        return zone == null ? "DateTime" : "DateTime('" + zone.getId() + "')";
    }

    @Override
    public Shape shape() {
        return new Shape.OfInteger(4, false);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new DateTimeReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DateTimeWriter(this, settings);
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.anyCase(DateTimeType::read, "DateTime", "DateTime32", "TIMESTAMP"),
                TypeFamily.anyCase(parser -> parser.skip('(') ? withPrecision(parser) : new DateTime64Type(3, null),
                        "DateTime64"));
    }

    private static DataType read(DataTypeParser parser) {
        if (!parser.skip('(') || parser.skip(')')) {
            return new DateTimeType(null);
        }
        if (!parser.peek('\'')) {
            return withPrecision(parser); // a precision makes it the other type
        }
        ZoneId zone = readZone(parser);
        parser.close();
        return new DateTimeType(zone);
    }

    private static DataType withPrecision(DataTypeParser parser) {
        int precision = parser.integer();
        ZoneId zone = parser.comma() ? readZone(parser) : null;
        parser.close();
        return new DateTime64Type(precision, zone);
    }

    private static ZoneId readZone(DataTypeParser parser) {
        String id = parser.string();
        try {
            return ZoneId.of(id);
        } catch (DateTimeException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot load time zone " + id, e);
        }
    }
}
