package io.millrace.formats.layout;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dynamic, Variant and JSON in Native. A {@code u64} is little-endian; a list is a varint count and the strings.
 *
 * <pre>
 * Dynamic  prefix  u64 version, [varint limit, in the first version], list of types, u64 0, prefixes of the variants
 *          values  a byte for each row (the variant, 255 for NULL), then the values of each variant
 * Variant  prefix  u64 0, prefixes of the members
 *          values  as for Dynamic
 * JSON     prefix  u64 version, [varint limit, in the first version], list of dynamic paths, prefixes of all paths
 *          values  typed paths, dynamic paths, then a Map(String, String) of the other paths
 * </pre>
 *
 * <p>The variants are the types and {@code SharedVariant}, sorted by name. That one and the map hold the RowBinary of Dynamic values. The
 * flattened version has neither them nor the {@code u64 0}; there a row names its type by its place in the list, and NULL by the next number.
 * JSON may also be a version and a String column.
 */
public final class SchemalessLayout {
    public static final int FIRST_JSON = 0;
    public static final int JSON_AS_TEXT = 1;
    public static final int FIRST_DYNAMIC = 1;
    public static final int SECOND = 2;
    public static final int FLATTENED = 3;
    public static final int BYTE_FOR_EACH_ROW = 0;
    public static final int NULL_VARIANT = VariantType.NULL_PLACE;
    public static final String SHARED_VARIANT = "SharedVariant";
    public static final DataType SHARED_PATHS = new MapType(StringType.STRING, StringType.STRING);
    /** For the RowBinary inside Native, which the settings of that format do not change. */
    public static final FormatSettings BINARY = FormatSettings.defaults(ZoneOffset.UTC);

    private static final Pattern WITH_FIXED_TYPES = Pattern
            .compile("(?i)(Avro|Protobuf|MsgPack|BSON|Parquet|Arrow|ORC|CapnProto).*");

    private SchemalessLayout() {}

    private static boolean lacksLayout(DataType column, Predicate<DataType> isTaken) {
        return TypeTraits.contains(column, type -> type instanceof SchemalessType && (!isTaken.test(type)
                || type instanceof VariantType variant
                        && variant.members().stream().anyMatch(member -> lacksLayout(member, isTaken))));
    }

    /** Of the number that names the type of a row in the flattened version. */
    public static int indexBytes(int typeCount) {
        return typeCount <= 0xFF ? 1 : typeCount <= 0xFFFF ? 2 : 4;
    }

    /** @throws UserException ILLEGAL_COLUMN (44) if the format has no layout for the type of a column */
    public static void checkFormat(String format, Schema schema, boolean isInput) {
        Matcher family = WITH_FIXED_TYPES.matcher(format);
        if (!family.matches()) {
            return;
        }
        Predicate<DataType> isTaken = switch (family.group(1).toLowerCase(Locale.ROOT)) {
            case "parquet", "arrow" -> type -> isInput || type instanceof JsonType;
            // The last three refuse a column only when the data has a value that it cannot take.
            case "orc", "avro", "protobuf", "bson" -> _ -> isInput;
            case "msgpack" -> type -> isInput && type instanceof JsonType;
            default -> _ -> false;
        };
        for (Field field : schema.fields()) {
            if (lacksLayout(field.type(), isTaken)) {
                throw new UserException(ErrorCode.ILLEGAL_COLUMN, "The format " + format + " does not support the type "
                        + field.type().text() + " of column " + field.name() + ". Use a String and cast it");
            }
        }
    }
}
