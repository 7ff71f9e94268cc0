package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import java.util.Set;

/** Guesses from the form of an expression. There are no statistics of columns. */
final class Costs {
    /** What a string, an array or the like counts as. */
    private static final int WIDE_BYTES = 40;
    private static final int DICTIONARY_CODE_BYTES = 2;
    private static final int FEW_PARTS = 20;
    private static final int MANY_PARTS = 100_000;
    private static final Set<String> GLANCING = Set.of("equals", "notEquals", "empty", "notEmpty", "length", "isNull",
            "isNotNull", "startsWith", "endsWith");

    private Costs() {}

    static int bytesOf(DataType type) {
        int width = TypeTraits.widthBytes(TypeTraits.plain(type));
        return type instanceof LowCardinalityType ? DICTIONARY_CODE_BYTES : width == 0 ? WIDE_BYTES : width;
    }

    /** About the bytes of a row that are read or worked on. */
    static long of(Bound expression) {
        long[] cost = {0};
        Parts.each(expression,
                part -> cost[0] += part instanceof Bound.Slot ? bytesOf(part.type()) : isCostly(part) ? WIDE_BYTES : 1);
        return cost[0];
    }

    /** Whether it does no harm to compute it twice. */
    static boolean isCheap(Bound expression) {
        return partsLeft(expression, FEW_PARTS) >= 0 && !Parts.any(expression, Costs::isCostly);
    }

    /** Whether it is of a size that one could write. Each subquery that it is put into may double that. */
    static boolean isSmall(Bound expression) {
        return partsLeft(expression, MANY_PARTS) >= 0;
    }

    /** Counts a shared part each time, and stops below 0. */
    private static int partsLeft(Bound expression, int allowed) {
        int left = allowed - 1;
        for (Bound part : expression.children()) {
            if (left >= 0) {
                left = partsLeft(part, left);
            }
        }
        return left;
    }

    private static boolean isCostly(Bound part) {
        return !(part instanceof Bound.Call call && GLANCING.contains(call.function().name())) && part.children()
                .stream()
                .anyMatch(input -> !(input instanceof Bound.Constant) && bytesOf(input.type()) >= WIDE_BYTES);
    }

    /** The part of the rows that is likely to pass, above 0 and below 1. */
    static double passingShare(Bound condition) {
        return switch (condition) {
            case Bound.Membership in -> in.negated() ? 0.8 : 0.2;
            case Bound.Call call -> switch (call.function().name()) {
                case "equals", "isNull", "like", "ilike", "match", "hasToken", "has", "startsWith", "endsWith" -> 0.1;
                case "notEquals", "isNotNull", "notEmpty" -> 0.7;
                case "notLike", "notILike" -> 0.9;
                default -> 0.5;
            };
            default -> 0.5;
        };
    }
}
