package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A condition of a join that a hash table can look up: it holds only for rows whose values are equal as keys of {@code type}.
 *
 * @param first over the first side, in its own type
 * @param matchesNull whether NULL equals NULL
 * @param isExact whether it holds for all such rows. As keys, two NaNs are equal
 */
public record Equality(Bound first, Bound second, DataType type, boolean matchesNull, boolean isExact) {
    /** Reads {@code a = b}, {@code a <=> b} and {@code a = b OR a IS NULL AND b IS NULL}. The predicates tell the slots of each side. */
    public static Optional<Equality> of(Bound condition, IntPredicate ofFirst, IntPredicate ofSecond) {
        List<Bound> either = alternatives(condition);
        Bound comparison = either.size() != 2 ? condition
                : either.getFirst().isCall("equals") ? either.getFirst() : either.getLast();
        boolean isNullSafe = comparison.isCall("isNotDistinctFrom");
        if (!isNullSafe && !comparison.isCall("equals") || either.size() == 2
                && either.stream().noneMatch(each -> asksForNulls(each, comparison.children()))) {
            return Optional.empty();
        }
        List<Bound> sides = isOf(comparison.children().getFirst(), ofFirst) ? comparison.children()
                : comparison.children().reversed();
        Bound first = sides.getFirst();
        Bound second = sides.getLast();
        if (!isOf(first, ofFirst) || !isOf(second, ofSecond) || condition.isVolatile()) {
            return Optional.empty();
        }
        boolean matchesNull = (isNullSafe || either.size() == 2) && first.type().isNullable()
                && second.type().isNullable();
        return Supertype.findToCompare(first.type(), second.type())
                .filter(type -> !SchemalessType.isIn(type) && !NothingType.isNothing(type))
                .filter(type -> !matchesNull || !NumberRules.isFloating(TypeTraits.plain(type))) // in a tuple, -0 and 0 are two keys
                .map(type -> new Equality(first, second, type, matchesNull,
                        isNullSafe || !NumberRules.isFloating(TypeTraits.plain(type))));
    }

    /**
     * The equalities of each alternative of the first conjunct that has some in all its alternatives; one without OR is its only alternative.
     * Two rows match only if all those of one alternative hold. Empty if there is no such conjunct.
     */
    public static List<List<Equality>> ofAlternatives(Bound condition, IntPredicate ofFirst, IntPredicate ofSecond) {
        return Parts.conjuncts(condition)
                .stream()
                .map(part -> (of(part, ofFirst, ofSecond).isPresent() ? Stream.of(part) : alternatives(part).stream())
                        .map(alternative -> Parts.conjuncts(alternative)
                                .stream()
                                .flatMap(each -> of(each, ofFirst, ofSecond).stream())
                                .toList())
                        .toList())
                .filter(all -> all.stream().noneMatch(List::isEmpty))
                .findFirst()
                .orElse(List.of());
    }

    private static List<Bound> alternatives(Bound condition) {
        return condition.isCall("or") ? condition.children().stream().flatMap(a -> alternatives(a).stream()).toList()
                : List.of(condition);
    }

    private static boolean asksForNulls(Bound condition, List<Bound> values) {
        List<Bound> parts = Parts.conjuncts(condition);
        return parts.stream().allMatch(part -> part.isCall("isNull"))
                && Set.copyOf(values).equals(Set.copyOf(parts.stream().map(p -> p.children().getFirst()).toList()));
    }

    /** Whether it reads columns, and only those of the side. */
    private static boolean isOf(Bound value, IntPredicate side) {
        return Parts.any(value, Bound.Slot.class::isInstance) && Parts.readsOnly(value, slot -> side.test(slot.id()));
    }
}
