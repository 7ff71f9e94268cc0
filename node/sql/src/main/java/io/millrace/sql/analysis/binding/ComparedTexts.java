package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.rule.ExpressionFactory;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import java.util.List;

/**
 * Makes explicit what a comparison of texts does with its arguments. Indexes and joins then see the values that are compared, and not a
 * column with another order or other equal values.
 */
final class ComparedTexts {
    private static final Bound ZERO_BYTE = Literals.of(new Literal.StringLiteral("\0"));

    private ComparedTexts() {}

    static List<Bound> arguments(String function, List<Bound> arguments, ExpressionFactory calls) {
        if (arguments.size() != 2
                || !CallRewriter.COMPARISONS.contains(function) && !function.equals("isNotDistinctFrom")) {
            return arguments;
        }
        return List.of(beside(arguments.get(0), arguments.get(1), calls),
                beside(arguments.get(1), arguments.get(0), calls));
    }

    private static Bound beside(Bound value, Bound other, ExpressionFactory calls) {
        DataType own = TypeTraits.plain(value.type());
        DataType others = TypeTraits.plain(other.type());
        // A constant String is read as a value of the Enum instead.
        if (own instanceof EnumType && StringType.isStringLike(others)
                && !(other instanceof Bound.Constant && others == StringType.STRING)) {
            return calls.cast(value,
                    value.type().isNullable() ? new NullableType(StringType.STRING) : StringType.STRING);
        }
        return value instanceof Bound.Constant || other instanceof Bound.Constant ? value
                : unpadded(value, others, calls);
    }

    /** A String equals a FixedString whatever zero bytes they end in. Values of other types stay as they are. */
    static Bound unpadded(Bound value, DataType other, ExpressionFactory calls) {
        return TypeTraits.plain(value.type()) == StringType.STRING && TypeTraits.plain(other) instanceof FixedStringType
                ? calls.call("trimRight", List.of(value, ZERO_BYTE))
                : value;
    }
}
