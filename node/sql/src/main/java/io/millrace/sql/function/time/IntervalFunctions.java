package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.IntervalType;
import java.util.List;

/** Intervals as values. Analysis itself adds an interval that is written beside its time, and needs no such value for it. */
public final class IntervalFunctions implements FunctionFamily {

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (IntervalType type : IntervalType.values()) {
            r.add("to" + type.text(), Takes.takes(Takes.NUMBER.or(Takes.TEXT)),
                    Composition.of(f -> f.call("_CAST", f.call("toInt64", f.argument(0)), f.text(type.text()))),
                    Trait.MAY_THROW);
            r.overload("plus", a -> isPair(a, 1, type), shift("add", 1, type));
            r.overload("plus", a -> isPair(a, 0, type), shift("add", 0, type));
            r.overload("minus", a -> isPair(a, 1, type), shift("subtract", 1, type));
            r.overload("negate", a -> a.size() == 1 && TypeTraits.plain(a.getFirst().type()) == type,
                    Composition.of(f -> f.call("to" + type.text(), f.call("negate", count(f, 0)))));
        }
    }

    private static boolean isPair(List<Argument> a, int place, IntervalType type) {
        return a.size() == 2 && TypeTraits.plain(a.get(place).type()) == type;
    }

    private static ScalarFunction shift(String verb, int place, IntervalType type) {
        return Composition.of(f -> f.call(verb + type.unit() + "s", f.argument(1 - place), count(f, place)));
    }

    private static Composition.Term count(Composition f, int place) {
        return f.call("_CAST", f.argument(place), f.text(NumberType.INT64.text()));
    }
}
