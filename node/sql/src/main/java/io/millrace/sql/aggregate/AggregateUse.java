package io.millrace.sql.aggregate;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.tuple.TupleType;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An aggregate function's name with what it is given, and the checks of that.
 *
 * @param parameters the SQL literals in the first parentheses
 */
public record AggregateUse(String name, List<String> parameters, List<DataType> types) {
    private static final Pattern INTEGER = Pattern.compile("-?\\d+");
    private static final Pattern NUMBER = Pattern.compile("-?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

    public AggregateUse {
        parameters = List.copyOf(parameters);
        types = List.copyOf(types);
    }

    public AggregateUse withTypes(List<DataType> others) {
        return new AggregateUse(name, parameters, others);
    }

    public AggregateUse withName(String other) {
        return new AggregateUse(other, parameters, types);
    }

    /** A function whose states fit only the same name, parameters and argument types. */
    public AggregateFunction function(DataType result, Supplier<Accumulator> accumulator) {
        return showing(result, result, accumulator);
    }

    /**
     * A state holds a DateTime64 as ticks, so its precision matters where the result shows the time. Where times are only compared or
     * counted, it does not, and stored views rely on that.
     *
     * @param shown the type of the values that reach the result
     */
    public AggregateFunction showing(DataType shown, DataType result, Supplier<Accumulator> accumulator) {
        return new AggregateFunction(result, layout() + precisions(shown).toList(), accumulator);
    }

    /** A function whose states hold those of {@code nested}, or its arguments. */
    public AggregateFunction around(AggregateFunction nested, DataType result, Supplier<Accumulator> accumulator) {
        return new AggregateFunction(result, function(result, accumulator).layout() + nested.layout(), accumulator);
    }

    private String layout() {
        return name + parameters + types.stream().map(t -> inLayout(t).text()).toList();
    }

    private static Stream<Integer> precisions(DataType type) {
        return type instanceof DateTime64Type time ? Stream.of(time.precision())
                : type.innerTypes().stream().flatMap(AggregateUse::precisions);
    }

    /** Without what leaves the bytes of a value as they are: a zone, a precision within one width, the names in a tuple. */
    private static DataType inLayout(DataType type) {
        return switch (type) {
            case DateTimeType t -> new DateTimeType(null);
            case DateTime64Type t -> new DateTime64Type(0, null);
            case BoolType t -> NumberType.UINT8;
            case DecimalType t -> new DecimalType(t.maxPrecision(), t.scale());
            case TupleType t -> new TupleType(t.elements().stream().map(AggregateUse::inLayout).toList());
            default -> type.mapInnerTypes(AggregateUse::inLayout);
        };
    }

    /** The type of the only argument. */
    public DataType onlyType() {
        requireArguments(1, 1);
        return types.getFirst();
    }

    /** The types inside the arguments, which must all be arrays. */
    public List<DataType> elementTypes() {
        requireArguments(1, Integer.MAX_VALUE);
        List<DataType> elements = new ArrayList<>();
        for (DataType type : types) {
            if (!(type instanceof ArrayType array)) {
                throw illegal(type);
            }
            elements.add(array.element());
        }
        return elements;
    }

    public void requireArguments(int least, int most) {
        requireCount("arguments", types.size(), least, most);
    }

    /** Checks that there are so many arguments, and that all are {@linkplain #isNumeric numbers}. */
    public void requireNumbers(int count) {
        requireArguments(count, count);
        for (DataType type : types) {
            if (!isNumeric(type)) {
                throw illegal(type);
            }
        }
    }

    public void requireParameters(int least, int most) {
        requireCount("parameters", parameters.size(), least, most);
    }

    private void requireCount(String what, int count, int least, int most) {
        if (count < least || count > most) {
            String expected = least == most ? Integer.toString(least)
                    : count < least ? "at least " + least : "at most " + most;
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH, "Incorrect number of " + what
                    + " for aggregate function " + name + ": passed " + count + ", should be " + expected);
        }
    }

    public UserException illegal(DataType type) {
        return new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "Illegal type " + type.text() + " of argument for aggregate function " + name);
    }

    public long integerParameter(int index) {
        String text = parameters.get(index);
        if (!INTEGER.matcher(text).matches() || new BigInteger(text).bitLength() >= Long.SIZE) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Parameter for aggregate function " + name + " should be an Int64, not " + text);
        }
        return Long.parseLong(text);
    }

    public long positiveParameter(int index, long ifAbsent) {
        long value = index < parameters.size() ? integerParameter(index) : ifAbsent;
        if (value <= 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Parameter for aggregate function " + name + " should be positive number");
        }
        return value;
    }

    public String stringParameter(int index) {
        String text = parameters.get(index);
        if (!text.startsWith("'")) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Parameter for aggregate function " + name + " should be a string, not " + text);
        }
        return ByteText.decode(ValueText.unescaped(ByteText.encode(text.substring(1, text.length() - 1))));
    }

    /** Checks that the last argument can be the weight of a row. */
    public void requireWeight() {
        DataType weight = types.getLast();
        if (!NumberRules.isInteger(weight) || TypeTraits.isSigned(weight)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Second argument (weight) for function " + name
                    + " must be unsigned integer, but it has type " + weight.text());
        }
    }

    public double numberParameter(int index) {
        String text = parameters.get(index);
        if (!NUMBER.matcher(text).matches()) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                    "Parameter for aggregate function " + name + " should be a number, not " + text);
        }
        return Double.parseDouble(text);
    }

    /** Integers of any width, floats and decimals. */
    public static boolean isNumeric(DataType type) {
        return NumberRules.isNumber(type) || type instanceof DecimalType || type.shape() instanceof Shape.OfWideInteger;
    }
}
