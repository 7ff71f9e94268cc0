package io.millrace.values.registry;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.geo.GeoKind;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateFamilies;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.IntervalType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The one list of all types, and text to types. */
public final class DataTypes {
    private static final List<TypeFamily> FAMILIES = Stream.of(
            NumberType.families(),
            BoolType.families(),
            DecimalType.families(),
            StringType.families(),
            FixedStringType.families(),
            DateType.families(),
            DateTimeType.families(),
            TimeOfDayType.families(),
            IntervalType.families(),
            EnumType.families(),
            UuidType.families(),
            IpType.families(),
            WideIntegerType.families(),
            NothingType.families(),
            NullableType.families(),
            LowCardinalityType.families(),
            TupleType.families(),
            MapType.families(),
            GeoKind.families(),
            SchemalessType.families(),
            StateFamilies.families(),
            ArrayType.families()).flatMap(List::stream).toList();
    private static final Map<String, TypeFamily> BY_NAME = new HashMap<>();
    private static final Map<String, TypeFamily> BY_ANY_CASE = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        for (TypeFamily family : FAMILIES) {
            family.names().forEach(name -> (family.isAnyCase() ? BY_ANY_CASE : BY_NAME).put(name, family));
        }
    }

    private DataTypes() {}

    /**
     * Parses ClickHouse's type text, aliases and letter case included where ClickHouse takes them ({@code INT}, {@code Enum}).
     *
     * @throws UserException UNKNOWN_TYPE (50) and what ClickHouse says of bad arguments
     */
    public static DataType parse(String text) {
        return parseDeclared(text).valueType();
    }

    /** As {@link #parse}, but keeps SimpleAggregateFunction; see {@link DataType#valueType()}. */
    public static DataType parseDeclared(String text) {
        return new DataTypeParser(text, DataTypes::family).parse();
    }

    public static List<TypeFamily> families() {
        return FAMILIES;
    }

    /** @throws UserException UNKNOWN_TYPE (50) */
    public static TypeFamily family(String name) {
        TypeFamily family = BY_NAME.getOrDefault(name, BY_ANY_CASE.get(name));
        if (family == null) {
            throw new UserException(ErrorCode.UNKNOWN_TYPE, "Unknown data type family: " + name);
        }
        return family;
    }
}
