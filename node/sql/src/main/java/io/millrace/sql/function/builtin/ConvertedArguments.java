package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.TIME;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.ScalarFunction;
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

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (String name : SEARCHES) {
            r.overload(name, a -> a.size() > 1 && plain(a, 0) instanceof EnumType, Composition
                    .of(f -> f.call(name, converted(f, EnumType.class::isInstance, each -> f.call("toString", each)))));
        }
        r.overload("plus", a -> isMove(a) || isMove(a.reversed()), moving("plus"));
        r.overload("minus", ConvertedArguments::isMove, moving("minus"));
    }

    private static DataType plain(List<Argument> a, int index) {
        return TypeTraits.plain(a.get(index).type());
    }

    /** Whether the arguments are a time and a float. */
    private static boolean isMove(List<Argument> a) {
        return a.size() == 2 && TIME.test(plain(a, 0)) && NumberRules.isFloating(plain(a, 1));
    }

    private static ScalarFunction moving(String name) {
        return Composition.of(f -> f.call(name, converted(f,
                NumberRules::isFloating, each -> f.call("toInt64", f.call("ifNotFinite", each, f.integer(0))))));
    }

    private static List<Composition.Term> converted(Composition f, Predicate<DataType> isChosen,
            UnaryOperator<Composition.Term> conversion) {
        return f.argumentsFrom(0)
                .stream()
                .map(each -> isChosen.test(each.described().type()) ? conversion.apply(each) : each)
                .toList();
    }
}
