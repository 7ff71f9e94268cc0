package io.millrace.sql.function;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.Predicate;

/** Checks of arguments, in ClickHouse's words. */
public final class Signatures {
    private Signatures() {}

    public static void count(String name, List<?> arguments, int expected) {
        count(name, arguments, expected, expected);
    }

    public static void count(String name, List<?> arguments, int least, int most) {
        if (arguments.size() < least || arguments.size() > most) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Number of arguments for function " + name
                            + " doesn't match: passed " + arguments.size() + ", should be " + (most == Integer.MAX_VALUE
                                    ? "at least " + least
                                    : least == most ? Integer.toString(least)
                                            : least + (most == least + 1 ? " or " : " to ") + most));
        }
    }

    /** ILLEGAL_TYPE_OF_ARGUMENT about argument {@code index} (from 0). */
    public static UserException illegal(String name, List<Argument> arguments, int index) {
        return illegal(name, arguments.get(index).type(), index, arguments.size());
    }

    public static UserException illegal(String name, DataType type, int index, int count) {
        String place = count == 1 ? "" : switch (index) {
            case 0 -> "first ";
            case 1 -> "second ";
            case 2 -> "third ";
            default -> (index + 1) + "-th ";
        };
        return new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal type " + type.text() + " of " + place
                + "argument of function " + name);
    }

    public static UserException illegalPair(String name, List<Argument> arguments) {
        return new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "Illegal types " + arguments.get(0).type().text() + " and "
                        + arguments.get(1).type().text() + " of arguments of function " + name);
    }

    /** @throws UserException NUMBER_OF_ARGUMENTS_DOESNT_MATCH (42) when there are fewer */
    private static Argument argument(String name, List<Argument> arguments, int index) {
        count(name, arguments, index + 1, Integer.MAX_VALUE);
        return arguments.get(index);
    }

    public static void string(String name, List<Argument> arguments, int index) {
        if (!StringType.isStringLike(argument(name, arguments, index).type())) {
            throw illegal(name, arguments, index);
        }
    }

    public static void integer(String name, List<Argument> arguments, int index) {
        if (!NumberRules.isInteger(argument(name, arguments, index).type())) {
            throw illegal(name, arguments, index);
        }
    }

    /** @throws UserException ILLEGAL_TYPE_OF_ARGUMENT (43) if the type cannot be made Nullable */
    public static DataType nullable(DataType type) {
        DataType nullable = TypeTraits.asNullable(type);
        if (!nullable.isNullable()) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Nested type " + type.text() + " cannot be inside Nullable type");
        }
        return nullable;
    }

    public static DataType element(String name, List<Argument> arguments, int index) {
        if (argument(name, arguments, index).type() instanceof ArrayType a) {
            return a.element();
        }
        throw illegal(name, arguments, index);
    }

    /** The text of a constant argument. */
    public static String constantString(String name, List<Argument> arguments, int index) {
        return constant(name, arguments, index, Takes.TEXT, "String").string();
    }

    public static long constantInteger(String name, List<Argument> arguments, int index) {
        return constant(name, arguments, index, Takes.INTEGER, "integer").integer();
    }

    private static Argument constant(
            String name, List<Argument> arguments, int index, Predicate<DataType> fits, String kind) {
        Argument argument = argument(name, arguments, index);
        if (!fits.test(TypeTraits.plain(argument.type()))) {
            throw illegal(name, arguments, index);
        }
        if (!argument.isConstant()) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Argument " + (index + 1) + " of function " + name + " must be a constant " + kind);
        }
        return argument;
    }
}
