package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Bound;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;

/** Tuples compared member by member, so that a NULL in one makes the answer NULL only where it matters. */
final class TupleComparison {
    private final CallBinder calls;

    TupleComparison(CallBinder calls) {
        this.calls = calls;
    }

    static boolean isOne(String function, List<Bound> arguments) {
        return CallRewriter.COMPARISONS.contains(function) && arguments.size() == 2
                && arguments.stream().allMatch(a -> a.type() instanceof TupleType);
    }

    Bound bind(String name, Bound left, Bound right) {
        List<Bound> l = calls.tupleElements(left);
        List<Bound> r = calls.tupleElements(right);
        if (l.size() != r.size()) {
            throw calls.inScope(new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal types of arguments ("
                    + left.type().text() + ", " + right.type().text() + ") of function " + name));
        }
        if (l.isEmpty()) {
            long holds = name.equals("equals") || name.endsWith("OrEquals") ? 1 : 0;
            return new Bound.Constant(NumberType.UINT8, ColumnShapes.ofLongs(NumberType.UINT8, new long[] {holds}, 1));
        }
        if (name.equals("equals") || name.equals("notEquals")) {
            List<Bound> each = new ArrayList<>();
            for (int i = 0; i < l.size(); i++) {
                each.add(calls.call(name, List.of(l.get(i), r.get(i))));
            }
            return each.size() == 1 ? each.getFirst() : calls.call(name.equals("equals") ? "and" : "or", each);
        }
        // (a, b) < (c, d) is a < c or a = c and b < d; the last member decides whether equality counts.
        String strict = name.startsWith("less") ? "less" : "greater";
        Bound result = calls.call(name, List.of(l.getLast(), r.getLast()));
        for (int i = l.size() - 2; i >= 0; i--) {
            List<Bound> pair = List.of(l.get(i), r.get(i));
            result = calls.call("or",
                    List.of(calls.call(strict, pair), calls.call("and", List.of(calls.call("equals", pair), result))));
        }
        return result;
    }
}
