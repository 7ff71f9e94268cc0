package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Bound;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Tuples compared member by member, so that a NULL in one makes the answer NULL only where it matters. */
final class TupleComparison {
    private TupleComparison() {}

    static boolean isOne(String function, List<Bound> arguments) {
        return CallRewriter.COMPARISONS.contains(function) && arguments.size() == 2
                && arguments.stream().allMatch(a -> a.type() instanceof TupleType);
    }

    static Bound bind(String name, Bound left, Bound right, CallBinder calls) {
        List<Bound> l = calls.tupleElements(left);
        List<Bound> r = calls.tupleElements(right);
        if (l.size() != r.size()) {
            throw calls.refusal(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal types of arguments (" + left.type().text() + ", " + right.type().text()
                            + ") of function " + name);
        }
        if (l.isEmpty()) {
            long holds = name.equals("equals") || name.endsWith("OrEquals") ? 1 : 0;
            return Bound.Constant.of(NumberType.UINT8, holds);
        }
        return byMembers(name, l, r, calls::call);
    }

    /**
     * For tuples that are written out, and for bound ones.
     *
     * @param call makes a call of a function
     */
    static <T> T byMembers(String name, List<T> left, List<T> right, BiFunction<String, List<T>, T> call) {
        if (name.equals("equals") || name.equals("notEquals")) {
            List<T> each = new ArrayList<>();
            for (int i = 0; i < left.size(); i++) {
                each.add(call.apply(name, List.of(left.get(i), right.get(i))));
            }
            return each.size() == 1 ? each.getFirst() : call.apply(name.equals("equals") ? "and" : "or", each);
        }
        // (a, b) < (c, d) is a < c or a = c and b < d; the last member decides whether equality counts.
        String strict = name.startsWith("less") ? "less" : "greater";
        T result = call.apply(name, List.of(left.getLast(), right.getLast()));
        for (int i = left.size() - 2; i >= 0; i--) {
            List<T> pair = List.of(left.get(i), right.get(i));
            T decided = call.apply(strict, pair);
            result = call.apply("or", List.of(decided, call.apply("and", List.of(call.apply("equals", pair), result))));
        }
        return result;
    }
}
