package io.millrace.formats.debezium;

import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Map;
import java.util.Objects;

/**
 * The {@code _cdc_} columns, which the format Debezium fills with facts about each change instead of values of the source's row. A table
 * gets only those that it declares.
 */
public final class ChangeColumns {
    /**
     * The column with the change's {@link ChangePosition} as one number, which orders the versions of a row. Its lowest bit is set in the
     * row for a delete if that row carries the deleted row's last values. When the values that Debezium left out are filled in, the number
     * is set to 0 in a row that must not change the table, such as a change that is stored already.
     */
    public static final String VERSION = "_cdc_version";
    public static final String DELETED = "_cdc_deleted";
    /**
     * The column with the kind of change: {@code c} for an insert, {@code u} for an update, {@code d} for a delete, or {@code r} for a row
     * of a snapshot.
     */
    public static final String OPERATION = "_cdc_op";
    /**
     * The column that lists the names of the columns whose values the message has left out. Debezium leaves out a large value that an
     * update did not touch, so it is later taken from the previous version of the row.
     */
    public static final String OMITTED = "_cdc_omitted";
    /**
     * A special entry in a row's {@link #OMITTED} list, which otherwise names the columns that the message left out. It marks a helper row
     * that is written when a source row gets another key: the helper row only names the old key, and the next row of the block is the
     * source row under its new key.
     */
    public static final String MOVES_TO_NEXT = "";

    /**
    * Begins a special entry in the {@link #OMITTED} list of a delete, which says what the deleted row had in a column. The column's name follows,
    * then this text again, and then the value as text.
    */
    public static final String HAD = "\0";
    /** The {@link #HAD} entry of a delete whose key may be no real value, but what Debezium puts in place of one that it does not know. */
    public static final String DOUBTFUL_KEY = HAD;

    private static final Map<String, DataType> TYPES = Map.of(VERSION, DataTypes.parse("UInt256"), DELETED,
            NumberType.UINT8, OPERATION, DataTypes.parse("LowCardinality(String)"), OMITTED,
            new ArrayType(StringType.STRING));

    private ChangeColumns() {}

    public static boolean includes(String name) {
        return TYPES.containsKey(name);
    }

    /** Returns a value as a {@link #HAD} entry has it. */
    public static String textOf(DataType type, Column values, int row, FormatSettings settings) {
        ByteSink text = new ByteSink(32);
        new ValueText(type, settings).write(values, row, text);
        return text.copyString();
    }

    public static Field field(String name) {
        return new Field(name, Objects.requireNonNull(TYPES.get(name)));
    }

    /**
     * Checks the types of the {@code _cdc_} columns that a table declares.
     *
     * @throws UserException BAD_ARGUMENTS (36) if one of them does not have the type that the format writes
     */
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
