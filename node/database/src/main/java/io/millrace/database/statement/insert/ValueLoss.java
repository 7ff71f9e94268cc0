package io.millrace.database.statement.insert;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.Field;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.Objects;

/**
 * Finds integers that a conversion truncated, and dates that it shifted, as it does in expressions. Data must not be changed silently.
 *
 * @param field    the column that the value goes into
 * @param settings of the INSERT
 */
record ValueLoss(Field field, FormatSettings settings) {
    private static final FormatSettings PLAIN = FormatSettings.defaults(ZoneOffset.UTC);

    /**
     * Compares the first row of both columns.
     *
     * @throws UserException ARGUMENT_OUT_OF_BOUND (69) for an integer, VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE (321) for a date or time
     */
    void check(DataType type, Column value, Column converted) {
        check(type, ColumnShapes.flat(value), field.type(), ColumnShapes.flat(converted));
    }

    private void check(DataType from, Column given, DataType to, Column converted) {
        if (from.equals(to)) {
            return;
        }
        if (isInteger(from) && isInteger(to)) {
            checkInteger(text(from, given), text(to, converted));
        } else if (given instanceof ArrayColumn a && converted instanceof ArrayColumn b) {
            for (int i = 0; i < a.lengthAt(0); i++) {
                check(from.innerTypes().getFirst(), element(a, i), to.innerTypes().getFirst(), element(b, i));
            }
        } else if (from instanceof TupleType a && to instanceof TupleType b) {
            for (int i = 0; i < b.elements().size(); i++) {
                int source = b.castSource(a, i);
                if (source >= 0) {
                    check(a.elements().get(source), ((TupleColumn) given).elements().get(source), b.elements().get(i),
                            ((TupleColumn) converted).elements().get(i));
                }
            }
        } else if (settings.timeOverflow() == TimeOverflow.THROW && mayMakeTime(from, to) && !given.isNull(0)) {
            checkTime(TypeTraits.plain(from), ColumnShapes.withoutNulls(ColumnShapes.flat(given)), to);
        }
    }

    /** A text may also be that of an array with dates, or of JSON with typed paths. */
    private static boolean mayMakeTime(DataType from, DataType to) {
        return TypeTraits.plain(from) != StringType.STRING ? TimeType.isTime(TypeTraits.plain(to))
                : TypeTraits.contains(to, inner -> inner instanceof TimeType || inner instanceof JsonType);
    }

    private void checkInteger(String given, String converted) {
        if (!given.equals(converted) && !settings.text(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW).equals("wrap")) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "Value " + given + " is out of range of type "
                    + field.type().text() + " of column " + field.name());
        }
    }

    /** Reads the value once more, as the formats do whose values have types. */
    private void checkTime(DataType from, Column given, DataType to) {
        DataType target = TypeTraits.withoutLowCardinality(to);
        TypedInput input = new TypedInput(field.name(), target,
                settings.with(FormatSetting.DATE_TIME_INPUT_FORMAT, "best_effort"), target.newBuilder(1));
        switch (from) {
            case StringType _ -> {
                StringInput text = StringInput.of(given);
                input.putBytes(text.bytes(), text.start(0), text.end(0) - text.start(0));
            }
            case DateType _ -> input.putDay((int) LongInput.of(given, from).at(0));
            case DateTimeType time -> input.putInstant(LongInput.of(given, from).at(0), 0,
                    Objects.requireNonNullElse(time.zone(), settings.zone()));
            case DateTime64Type time -> input.putInstant(LongInput.of(given, from).at(0), time.precision(),
                    Objects.requireNonNullElse(time.zone(), settings.zone()));
            case NumberType _,DecimalType _ -> input.putDouble(DoubleInput.of(given, from).at(0));
            default -> {
                // CAST makes no date of it, or only by way of another type.
            }
        }
    }

    private static Column element(ArrayColumn array, int index) {
        return array.elements().slice(array.startAt(0) + index, array.startAt(0) + index + 1);
    }

    private static boolean isInteger(DataType type) {
        return type instanceof ArrayType array ? isInteger(array.element()) : TypeTraits.plain(type).isWholeNumber();
    }

    private static String text(DataType type, Column column) {
        ByteSink out = new ByteSink(32);
        new ValueText(type, PLAIN).write(column, 0, out);
        return out.copyString();
    }
}
