package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls that mean other calls: CASE x WHEN, tuples compared member by member, intervals added to times. */
final class CallRewriter {
    static final Set<String> COMPARISONS = Set.of("equals", "notEquals", "less", "lessOrEquals", "greater",
            "greaterOrEquals");

    private final CallBinder calls;

    CallRewriter(CallBinder calls) {
        this.calls = calls;
    }

    /** @return what to bind instead, or null to bind the call itself */
    @Nullable
    Expression rewrite(FunctionCall call) {
        List<Expression> a = call.arguments();
        return switch (call.name()) {
            case "plus", "minus" -> a.size() == 2 ? interval(call) : null;
            case "tumble", "tumbleStart", "tumbleEnd" -> tumble(call);
            case "groupConcat", "group_concat", "GROUP_CONCAT", "string_agg", "STRING_AGG" ->
                a.size() == 2 ? separatorAsParameter(call) : null;
            case "time_bucket", "date_bin" ->
                requireInterval(call, a.size() >= 2 ? startOfInterval(a) : null);
            case "toStartOfInterval" -> a.size() >= 2 ? startOfInterval(a) : null;
            case "dateAdd", "date_add", "DATE_ADD", "dateSub", "date_sub", "DATE_SUB", "timestampAdd", "timestamp_add",
                    "addInterval", "subtractInterval", "addDate", "subDate" ->
                added(call);
            case "tupleElement" -> tupleElement(a);
            case "distinctJSONPaths" -> FunctionCall.of("arraySort",
                    FunctionCall.of("groupUniqArrayArray", FunctionCall.of("JSONAllPaths", a)));
            case "distinctJSONPathsAndTypes" ->
                withSortedValues(FunctionCall.of("groupUniqArrayMap", FunctionCall.of("JSONAllPathsWithTypes", a)));
            case "distinctDynamicTypes" -> FunctionCall.of("arraySort", FunctionCall.of("groupUniqArrayIf",
                    FunctionCall.of("dynamicType", a), FunctionCall.of("isNotNull", a)));
            case "isDistinctFrom" -> FunctionCall.of("not", FunctionCall.of("isNotDistinctFrom", a));
            default -> {
                if (COMPARISONS.contains(call.name()) && a.size() == 2 && a.get(0)
                        .withoutAlias() instanceof Expression.TupleExpression left && a.get(1)
                                .withoutAlias() instanceof Expression.TupleExpression right
                        && left.elements().size() == right.elements().size()) {
                    yield TupleComparison.byMembers(call.name(), left.elements(), right.elements(), FunctionCall::of);
                }
                yield null;
            }
        };
    }

    private static Expression withSortedValues(Expression map) {
        Expression entry = FunctionCall.of("tuple", Expression.Identifier.of("k"),
                FunctionCall.of("arraySort", Expression.Identifier.of("v")));
        return FunctionCall.of("mapApply", new Expression.Lambda(List.of("k", "v"), entry), map);
    }

    /** The arguments of the multiIf that {@code CASE x WHEN} means. */
    static List<Expression> caseBranches(List<Expression> a) {
        List<Expression> out = new ArrayList<>();
        for (int i = 1; i + 1 < a.size(); i += 2) {
            out.add(matches(a.getFirst().withoutAlias(), a.get(i)));
            out.add(a.get(i + 1));
        }
        out.add(a.size() % 2 == 0 ? a.getLast() : Literal.NullLiteral.NULL);
        return out;
    }

    /** As in ClickHouse, NULL matches NULL. Not by isNotDistinctFrom, which needs a common type and lets NaN match. */
    private static Expression matches(Expression operand, Expression candidate) {
        Expression isNull = FunctionCall.of("isNull", operand);
        Expression equals = FunctionCall.of("equals", operand, candidate);
        return switch (candidate.withoutAlias()) {
            case Literal.NullLiteral _ -> isNull;
            case Literal _ -> equals;
            default -> FunctionCall.of("or", equals,
                    FunctionCall.of("and", isNull, FunctionCall.of("isNull", candidate)));
        };
    }

    private @Nullable Expression interval(FunctionCall call) {
        List<Expression> several = calls.tupleOf(call.arguments().get(1));
        if (several != null && !several.isEmpty() && several.stream().allMatch(e -> calls.intervalOf(e) != null)) {
            return several.stream()
                    .reduce(call.arguments().getFirst(), (time, by) -> FunctionCall.of(call.name(), time, by));
        }
        String verb = call.name().equals("plus") ? "add" : "subtract";
        FunctionCall right = calls.intervalOf(call.arguments().get(1));
        if (right != null) {
            return FunctionCall.of(verb + unit(right) + "s", call.arguments().get(0), right.arguments().getFirst());
        }
        FunctionCall left = calls.intervalOf(call.arguments().get(0));
        if (left != null && verb.equals("add")) {
            return FunctionCall.of("add" + unit(left) + "s", call.arguments().get(1), left.arguments().getFirst());
        }
        return null;
    }

    private static String unit(FunctionCall interval) {
        return interval.name().substring("toInterval".length());
    }

    private @Nullable Expression startOfInterval(List<Expression> a) {
        FunctionCall interval = calls.intervalOf(a.get(1));
        if (interval == null) {
            return null;
        }
        List<Expression> out = new ArrayList<>();
        out.add(a.getFirst());
        out.add(interval.arguments().getFirst());
        out.add(new Literal.StringLiteral(unit(interval).toLowerCase(Locale.ROOT)));
        out.addAll(a.subList(2, a.size()));
        return FunctionCall.of("toStartOfInterval", out);
    }

    private Expression tumble(FunctionCall call) {
        List<Expression> a = call.arguments();
        Signatures.count(call.name(), a, 2, 3);
        Expression start = requireInterval(call, startOfInterval(a));
        Expression end = FunctionCall.of("plus", start, a.get(1));
        return call.name().equals("tumbleStart") ? start
                : call.name().equals("tumbleEnd") ? end : FunctionCall.of("tuple", start, end);
    }

    private static Expression requireInterval(FunctionCall call, @Nullable Expression rewritten) {
        if (rewritten == null) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + call.name() + " takes a time and then an interval: " + QueryLine.of(call));
        }
        return rewritten;
    }

    private static Expression separatorAsParameter(FunctionCall call) {
        List<Expression> parameters = Stream
                .concat(Stream.of(call.arguments().getLast()), call.parameters().stream().skip(1))
                .toList();
        return new FunctionCall(call.name(), parameters, call.arguments().subList(0, 1));
    }

    private @Nullable Expression added(FunctionCall call) {
        List<Expression> a = call.arguments();
        String verb = call.name().toLowerCase(Locale.ROOT).contains("sub") ? "minus" : "plus";
        if (a.size() == 2) {
            return FunctionCall.of(verb, calls.intervalOf(a.getFirst()) != null ? List.of(a.get(1), a.get(0)) : a);
        }
        if (a.size() == 3 && a.getFirst().withoutAlias() instanceof Literal.StringLiteral unit) {
            String name = unit.value().substring(0, 1).toUpperCase(Locale.ROOT) + unit.value()
                    .substring(1)
                    .toLowerCase(
                            Locale.ROOT);
            return FunctionCall.of((verb.equals("plus") ? "add" : "subtract") + name + "s", a.get(2), a.get(1));
        }
        return null;
    }

    /** The member itself where the tuple is written out: none is built then. */
    private @Nullable Expression tupleElement(List<Expression> a) {
        List<Expression> members = a.size() == 2 && a.get(1) instanceof Literal.IntegerLiteral
                ? calls.tupleOf(a.getFirst())
                : null;
        if (members == null) {
            return null;
        }
        int place = ((Literal.IntegerLiteral) a.get(1)).value().intValue();
        return place < 1 || place > members.size() ? null : members.get(place - 1);
    }
}
