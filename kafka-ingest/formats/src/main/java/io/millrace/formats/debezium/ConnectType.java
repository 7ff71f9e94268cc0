package io.millrace.formats.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How Kafka Connect and Debezium encode the values of one field.
 *
 * @param precision the number of digits of a decimal; 0 if the schema does not state it
 * @param scale the digits after the point of a decimal, or the digits of a second's fraction in a time
 * @param element the type of an array's elements; otherwise null
 * @param mayBeDigits true if no schema tells whether a decimal's text without a point is Base64, or the digits of a whole number
 */
public record ConnectType(Kind kind, int precision, int scale, @Nullable ConnectType element, boolean mayBeDigits) {
    static final int MAX_DIGITS = 76;
    static final DataType WITHOUT_SCALE = new DecimalType(MAX_DIGITS, 30);
    private static final ZoneId UTC = ZoneId.of("UTC");
    private static final int LONG_DIGITS = 19;

    public enum Kind {
        BOOLEAN, INT8, INT16, INT32, INT64, FLOAT32, FLOAT64, UUID, BYTES, ARRAY,
        /** A string. Structs and maps also have this kind, and are stored as their JSON text. */
        TEXT,
        /** A decimal with a fixed scale, sent as the Base64 of its unscaled integer. */
        DECIMAL,
        /**
         * A decimal whose scale may differ from value to value. It is sent as an object with the scale and the Base64 of the unscaled
         * integer.
         */
        VARIABLE_DECIMAL,
        /**
         * A date, sent as days since 1970. The kinds after it are sent as a number of ticks, whose length the scale gives. Dates,
         * timestamps and times may also come as ISO text.
         */
        DATE, TIMESTAMP, TIME, DURATION
    }

    ConnectType(Kind kind, int precision, int scale, @Nullable ConnectType element) {
        this(kind, precision, scale, element, false);
    }

    public static ConnectType of(Kind kind) {
        return ticks(kind, 0);
    }

    public static ConnectType ticks(Kind kind, int scale) {
        return new ConnectType(kind, 0, scale, null);
    }

    public static ConnectType decimal(int precision, int scale) {
        return new ConnectType(Kind.DECIMAL, precision, scale, null);
    }

    public static ConnectType arrayOf(ConnectType element) {
        return new ConnectType(Kind.ARRAY, 0, 0, element);
    }

    /**
     * Returns the encoding that a field's schema declares, by its logical name or else by its plain type.
     *
     * @param schema the schema of one field, as Connect's JSON converter writes it
     */
    static ConnectType declaredBy(JsonNode schema) {
        JsonNode parameters = schema.path("parameters");
        return switch (schema.path("name")
                .asText()
                .replaceFirst("^(io\\.debezium\\.(time|data)|org\\.apache\\.kafka\\.connect\\.data)\\.", "+")) {
            case "+Decimal" ->
                decimal(parameters.path("connect.decimal.precision").asInt(), parameters.path("scale").asInt());
            case "+VariableScaleDecimal" -> of(Kind.VARIABLE_DECIMAL);
            case "+Uuid" -> of(Kind.UUID);
            case "+Date", "+IsoDate" -> of(Kind.DATE);
            case "+Timestamp" -> ticks(Kind.TIMESTAMP, 3);
            case "+MicroTimestamp", "+ZonedTimestamp", "+IsoTimestamp" -> ticks(Kind.TIMESTAMP, 6);
            case "+NanoTimestamp" -> ticks(Kind.TIMESTAMP, 9);
            case "+Time" -> ticks(Kind.TIME, 3);
            case "+MicroTime", "+IsoTime" -> ticks(Kind.TIME, 6);
            case "+NanoTime" -> ticks(Kind.TIME, 9);
            case "+MicroDuration" -> ticks(Kind.DURATION, 6);
            case "+NanoDuration" -> ticks(Kind.DURATION, 9);
            default -> plain(schema);
        };
    }

    private static ConnectType plain(JsonNode schema) {
        return switch (schema.path("type").asText()) {
            case "boolean" -> of(Kind.BOOLEAN);
            case "int8" -> of(Kind.INT8);
            case "int16" -> of(Kind.INT16);
            case "int32" -> of(Kind.INT32);
            case "int64" -> of(Kind.INT64);
            case "float", "float32" -> of(Kind.FLOAT32);
            case "double", "float64" -> of(Kind.FLOAT64);
            case "bytes" -> of(Kind.BYTES);
            case "array" -> arrayOf(declaredBy(schema.path("items")));
            default -> of(Kind.TEXT);
        };
    }

    /**
     * Returns the encoding to assume for a field of a message without a schema. It is derived from the type of the column that takes the
     * field.
     */
    static ConnectType impliedBy(DataType column) {
        return switch (TypeTraits.plain(column)) {
            case DecimalType decimal ->
                new ConnectType(Kind.DECIMAL, decimal.precision(), decimal.scale(), null, decimal.scale() == 0);
            case DateType _ -> of(Kind.DATE);
            case DateTime64Type time -> ticks(Kind.TIMESTAMP, unitOf(time.precision()));
            case DateTimeType _ -> ticks(Kind.TIMESTAMP, 3);
            case TimeOfDayType time -> ticks(Kind.TIME, unitOf(time.scale()));
            case ArrayType array -> arrayOf(impliedBy(array.element()));
            case DataType other -> of(other.isWholeNumber() ? Kind.INT64 : Kind.TEXT);
        };
    }

    private static int unitOf(int digits) {
        return Math.max(1, Math.ceilDiv(digits, 3)) * 3;
    }

    /** Returns the column type that stores values of this encoding in a copy of the source table. */
    public DataType columnType() {
        return switch (kind) {
            case BOOLEAN -> BoolType.BOOL;
            case INT8 -> NumberType.INT8;
            case INT16 -> NumberType.INT16;
            case INT32 -> NumberType.INT32;
            case INT64 -> NumberType.INT64;
            case FLOAT32 -> NumberType.FLOAT32;
            case FLOAT64 -> NumberType.FLOAT64;
            case UUID -> DataTypes.parse("UUID");
            case BYTES, TEXT -> StringType.STRING;
            case ARRAY -> new ArrayType(TypeTraits.asNullable(Objects.requireNonNull(element).columnType()));
            case DECIMAL -> decimalType();
            case VARIABLE_DECIMAL -> WITHOUT_SCALE;
            case DATE -> DateType.DATE32;
            case TIMESTAMP -> new DateTime64Type(scale, UTC);
            case TIME -> TimeOfDayType.time64(scale);
            case DURATION -> new DecimalType(LONG_DIGITS, scale);
        };
    }

    /**
     * Returns the column type for a decimal, or String if it has more digits than any Decimal. PostgreSQL allows a scale that is negative
     * or larger than the precision, so the digits are widened to cover both cases.
     */
    private DataType decimalType() {
        long digits = precision <= 0 ? Math.max(MAX_DIGITS, scale)
                : Math.max((long) precision - Math.min(scale, 0), scale);
        return digits > MAX_DIGITS ? StringType.STRING : new DecimalType((int) digits, Math.max(scale, 0));
    }
}
