package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ConnectType;
import io.millrace.formats.debezium.ConnectType.Kind;
import io.millrace.pipelines.source.SourceField.Reading;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** How Debezium sends the types of PostgreSQL, and how they are read to give the same values. Pure. */
final class PostgreSqlTypes {

    private static final String UNSENDABLE = "'" + SourceField.UNSENDABLE + "'";
    /** The types that Debezium sends as the text which PostgreSQL prints. That of a range of times depends on the session's zone. */
    private static final Set<String> PRINTED = Set.of("json", "jsonb", "xml", "inet", "cidr", "macaddr", "macaddr8",
            "ltree", "name",
            "int4range", "int8range", "numrange", "daterange", "tsrange");
    /** A type modifier is stored with the length of a header added. */
    private static final int HEADER = 4;

    /**
     * A type after its domains are resolved.
     *
     * @param name in {@code pg_type}; for an array that of its elements
     * @param qualifiedName as SQL names it without its modifier
     * @param modifier -1 if it has none
     */
    record BaseType(String name, String qualifiedName, int modifier, boolean isEnum, boolean isArray) {}

    private PostgreSqlTypes() {}

    /**
     * Returns how to read a column, or empty if the form in which Debezium sends its type is not known here. Each value is cast, so that a type which
     * changes during a verification gives an error and no wrong bytes.
     */
    static Optional<Reading> readingOf(String column, BaseType type) {
        Optional<Reading> scalar = Optional.ofNullable(scalar(column, type));
        if (!type.isArray()) {
            return scalar;
        }
        return scalar.map(Reading::encoding)
                .filter(element -> element.kind() != Kind.BYTES && element.kind() != Kind.DURATION
                        && !type.name().equals("money"))
                .map(element -> new Reading(ConnectType.arrayOf(element),
                        "CASE WHEN array_ndims(" + column + ") > 1 THEN " + UNSENDABLE
                                + " ELSE to_json(" + column
                                + (Set.of("json", "jsonb").contains(type.name()) ? "::text[]" : "") + ")::text END",
                        column, "", false));
    }

    private static @Nullable Reading scalar(String column, BaseType type) {
        if (type.isEnum()) {
            // A label that the type no longer has could not be cast to it.
            return new Reading(ConnectType.of(Kind.TEXT), column + "::text", column + "::text", "text", false);
        }
        BiFunction<ConnectType, String, Reading> as = (encoding, expression) -> new Reading(encoding, expression,
                column, type.qualifiedName(), false);
        String same = column + "::" + type.qualifiedName();
        String text = column + "::text";
        int digits = type.modifier() >= 0 && type.modifier() <= 3 ? 3 : 6;
        return switch (type.name()) {
            case "bool" -> as.apply(ConnectType.of(Kind.BOOLEAN), same);
            case "int2" -> integer(Kind.INT16, same, column);
            case "int4" -> integer(Kind.INT32, same, column);
            case "int8" -> integer(Kind.INT64, same, column);
            case "oid" -> as.apply(ConnectType.of(Kind.INT64), column + "::int8");
            case "float4" -> as.apply(ConnectType.of(Kind.FLOAT32), text);
            case "float8" -> as.apply(ConnectType.of(Kind.FLOAT64), text);
            case "numeric" -> as.apply(decimal(type.modifier()),
                    type.modifier() < 0 ? "trim_scale(" + column + ")::text" : text);
            case "money" -> as.apply(ConnectType.decimal(0, 2), column + "::numeric::text");
            case "text", "varchar", "citext" -> as.apply(ConnectType.of(Kind.TEXT), text);
            case "bpchar" -> as.apply(ConnectType.of(Kind.TEXT), same);
            case "uuid" -> as.apply(ConnectType.of(Kind.UUID), text);
            case "bytea" -> as.apply(ConnectType.of(Kind.BYTES), same);
            case "date" -> as.apply(ConnectType.of(Kind.DATE), same);
            case "timestamp" -> as.apply(ConnectType.ticks(Kind.TIMESTAMP, digits), same);
            case "timestamptz" -> as.apply(ConnectType.ticks(Kind.TIMESTAMP, 6), same);
            case "time" -> as.apply(ConnectType.ticks(Kind.TIME, digits), same);
            case "interval" -> as.apply(ConnectType.ticks(Kind.DURATION, 6), same);
            default -> PRINTED.contains(type.name())
                    ? as.apply(ConnectType.of(Kind.TEXT),
                            "CASE WHEN " + column + " IS NOT NULL THEN concat(" + column + ") END")
                    : null;
        };
    }

    /** A mirror's key is Int64, and may have a value that the source's type cannot hold. */
    private static Reading integer(Kind kind, String expression, String column) {
        return new Reading(ConnectType.of(kind), expression, column, "int8", false);
    }

    /** The modifier has the precision in its upper half, and the scale in its lowest 11 bits, with a sign. */
    private static ConnectType decimal(int modifier) {
        int bits = modifier - HEADER;
        return modifier < 0 ? ConnectType.of(Kind.VARIABLE_DECIMAL)
                : ConnectType.decimal(bits >>> 16, ((bits & 0x7ff) ^ 0x400) - 0x400);
    }

    /** Whether Debezium has no placeholder for a large value of this type that an update leaves as it is. */
    static boolean lacksPlaceholder(BaseType type) {
        return type.isArray()
                ? Set.of("numeric", "float4", "float8", "timestamp", "timestamptz", "time").contains(type.name())
                : Set.of("vector", "halfvec", "sparsevec", "geometry", "geography").contains(type.name());
    }
}
