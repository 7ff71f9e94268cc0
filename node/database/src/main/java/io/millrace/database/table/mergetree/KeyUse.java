package io.millrace.database.table.mergetree;

import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ScanFilter;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Columns;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether a filter restricts a key: each row that passes must pass a comparison of the key with constants. It looks only at the
 * form of the filter, as ClickHouse does, and not at how many granules that saves. Immutable.
 */
final class KeyUse {
    private static final Set<String> PATTERNS = Set.of("like", "notLike");
    private static final Set<String> COMPARISONS = Set.of("equals", "notEquals", "less", "lessOrEquals", "greater",
            "greaterOrEquals", "isNotDistinctFrom", "isNull", "isNotNull", "empty", "notEmpty", "startsWith", "match",
            "has");
    /** Conversions, times and arithmetic, which turn a range of the key into ranges. */
    private static final Pattern KEEPS_RANGES = Pattern
            .compile("to[A-Z].*|_?CAST|dateTrunc|(add|subtract)[A-Z].*|plus|minus|multiply|divide|intDiv|negate|tuple"
                    + "|assumeNotNull|ifNull|coalesce");

    private final ScanFilter filter;
    private final Set<String> columns;
    private final Set<String> functions;

    KeyUse(List<Expression> key, ScanFilter filter) {
        List<Expression> parts = key.stream().flatMap(ExpressionTraits::parts).toList();
        this.filter = filter;
        this.columns = parts.stream()
                .filter(Expression.Identifier.class::isInstance)
                .flatMap(part -> namesOf((Expression.Identifier) part))
                .collect(Collectors.toSet());
        this.functions = parts.stream()
                .filter(Expression.FunctionCall.class::isInstance)
                .map(part -> ((Expression.FunctionCall) part).name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    boolean isRestricted() {
        return restricts(filter.condition(), false);
    }

    private boolean restricts(Bound condition, boolean isNegated) {
        return switch (condition) {
            case Bound.Constant constant ->
                LogicFunctions.truths(constant.value(), constant.type(), 1)[0] != (isNegated ? 0 : 1);
            case Bound.Membership in -> in.values().stream().anyMatch(this::isOfKey);
            case Bound.Call call -> restricts(call, call.function().name(), isNegated);
            case Bound.Slot _,Bound.Parameter _,Bound.HigherOrder _ -> isOfKey(condition);
        };
    }

    private boolean restricts(Bound.Call call, String name, boolean isNegated) {
        List<Bound> arguments = call.arguments();
        if (name.equals("not")) {
            return restricts(arguments.getFirst(), !isNegated);
        }
        if (name.equals("and") || name.equals("or")) {
            return name.equals("or") == isNegated ? arguments.stream().anyMatch(each -> restricts(each, isNegated))
                    : arguments.stream().allMatch(each -> restricts(each, isNegated));
        }
        List<Bound> varying = arguments.stream().filter(each -> !(each instanceof Bound.Constant)).toList();
        return varying.size() == 1 && isOfKey(varying.getFirst())
                && (COMPARISONS.contains(name) || PATTERNS.contains(name) && hasPrefix(arguments.getLast()));
    }

    private static boolean hasPrefix(Bound pattern) {
        return pattern instanceof Bound.Constant constant && Columns.full(constant.value()) instanceof StringColumn text
                && !text.stringAt(0).matches("(?s)[%_].*");
    }

    private boolean isOfKey(Bound value) {
        return !Parts.any(value, part -> switch (part) {
            case Bound.Slot slot -> !columns.contains(filter.columns().get(slot.id()));
            case Bound.Call call -> !functions.contains(call.function().name().toLowerCase(Locale.ROOT))
                    && !KEEPS_RANGES.matcher(call.function().name()).matches();
            case Bound.Constant _ -> false;
            case Bound.Parameter _,Bound.HigherOrder _,Bound.Membership _ -> true;
        });
    }

    /** {@code a.b} is a column, or a part of the column {@code a}. */
    private static Stream<String> namesOf(Expression.Identifier name) {
        return Stream.of(name.joined(), name.parts().getFirst());
    }
}
