package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.TIME;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberRules;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Arguments that a function takes only after a conversion: an Enum that is searched as text, and a float that moves a time.
 */
public final class ConvertedArguments implements FunctionFamily {
    private static final List<String> SEARCHES = List.of("like", "notLike", "ilike", "notILike", "match", "position",
            "positionCaseInsensitive", "hasToken", "substring");
    private static final List<String> MOVES = List.of("plus", "minus");

    /** Whether a call with these argument types converts one. */
    private static boolean has(String function, List<DataType> types) {
        if (types.size() < 2) {
            return false;
        }
        DataType left = TypeTraits.plain(types.get(0));
        DataType right = TypeTraits.plain(types.get(1));
        if (SEARCHES.contains(function)) {
            return left instanceof EnumType;
        }
        return MOVES.contains(function) && types.size() == 2 && ((TIME.test(left) && NumberRules.isFloating(right))
                || (function.equals("plus") && NumberRules.isFloating(left) && TIME.test(right)));
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (String name : SEARCHES) {
            r.overload(name, a -> has(name, types(a)), Composition
                    .of(f -> f.call(name, converted(f, EnumType.class::isInstance, each -> f.call("toString", each)))));
        }
        for (String name : MOVES) {
            r.overload(name, a -> has(name, types(a)), Composition.of(f -> f.call(name, converted(f,
                    NumberRules::isFloating, each -> f.call("toInt64", f.call("ifNotFinite", each, f.integer(0)))))));
        }
    }

    private static List<DataType> types(List<Argument> arguments) {
        return arguments.stream().map(Argument::type).toList();
    }

    private static List<Composition.Term> converted(Composition f, Predicate<DataType> isChosen,
            UnaryOperator<Composition.Term> conversion) {
        return f.argumentsFrom(0)
                .stream()
                .map(each -> isChosen.test(each.described().type()) ? conversion.apply(each) : each)
                .toList();
    }
}
