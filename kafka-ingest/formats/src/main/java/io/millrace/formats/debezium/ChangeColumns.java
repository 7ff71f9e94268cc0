package io.millrace.formats.debezium;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Map;
import java.util.Objects;

/** The columns that the format fills with facts of a change, if a table declares them. */
public final class ChangeColumns {
    /** A {@link ChangePosition} as one number. Its lowest bit is set in a delete marker that has the last values of its row. A look-up sets it to 0 in a row that changes nothing. */
    public static final String VERSION = "_cdc_version";
    public static final String DELETED = "_cdc_deleted";
    /** {@code c}, {@code u}, {@code d}, or {@code r} for a row of a snapshot. */
    public static final String OPERATION = "_cdc_op";
    /** In a mirror, the columns that are to be taken from the row's last version. */
    public static final String OMITTED = "_cdc_omitted";
    /** In {@link #OMITTED} of a delete marker: the next row is the same row under its new key. */
    public static final String MOVES_TO_NEXT = "";

    private static final Map<String, DataType> TYPES = Map.of(VERSION, DataTypes.parse("UInt256"), DELETED,
            NumberType.UINT8, OPERATION, DataTypes.parse("LowCardinality(String)"), OMITTED,
            new ArrayType(StringType.STRING));

    private ChangeColumns() {}

    public static boolean includes(String name) {
        return TYPES.containsKey(name);
    }

    public static Field field(String name) {
        return new Field(name, Objects.requireNonNull(TYPES.get(name)));
    }

    /** @throws UserException BAD_ARGUMENTS (36) if one of them has another type */
    static void check(Schema columns) {
        for (Field column : columns.fields()) {
            if (includes(column.name()) && !TypeTraits.withoutLowCardinality(column.type())
                    .equals(TypeTraits.withoutLowCardinality(field(column.name()).type()))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "In the format Debezium, " + column.name() + " is "
                        + field(column.name()).type().text() + ", not " + column.type().text());
            }
        }
    }
}
