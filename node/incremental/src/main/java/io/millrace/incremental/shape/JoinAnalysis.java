package io.millrace.incremental.shape;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a join finds the rows of a table by its whole key, and finds out which earlier table refers to them.
 *
 * @param source the table of its right side
 * @param earlier the joins of its left side
 */
record JoinAnalysis(JoinNode join, Source source, List<Lookup> earlier, Source root) {

    private static final Set<JoinNode.Kind> KINDS = EnumSet.of(JoinNode.Kind.INNER, JoinNode.Kind.LEFT,
            JoinNode.Kind.LEFT_ANY);

    Lookup lookup() {
        if (!KINDS.contains(join.kind()) || join.asof() != null
                || (join.kind() == JoinNode.Kind.LEFT_ANY && !source.isKeyed())) {
            throw Refusal.of("it joins " + source.name() + " by another kind of join than INNER JOIN or LEFT JOIN");
        }
        List<Bound> rightKeys = join.rightKeys()
                .stream()
                .map(key -> Origins.withoutWidening(Origins.of(key, join.right())))
                .toList();
        List<Lookup.KeyEquality> equalities = source.key()
                .stream()
                .filter(rightKeys::contains)
                .map(key -> new Lookup.KeyEquality(key, join.leftKeys().get(rightKeys.indexOf(key))))
                .toList();
        if (equalities.isEmpty()
                || !source.key().stream().allMatch(key -> rightKeys.contains(key) || isConstant(key))) {
            throw Refusal.of("its JOIN does not compare the whole key of " + source.name() + ", "
                    + source.table()
                            .sortingKey()
                            .stream()
                            .map(SqlText::format)
                            .collect(Collectors.joining(", ", "(", ")"))
                    + ", by = with values of the key's types. Name the table with many rows for each key first");
        }
        return new Lookup(join, source, equalities, Stream.concat(Stream.of(root), earlier.stream().map(Lookup::source))
                .map(candidate -> referrer(candidate, equalities))
                .filter(found -> !found.equalities().isEmpty())
                .max(Comparator.comparingInt(found -> found.equalities().size())));
    }

    /** Whether the right side has only rows with one value of this element of the key. */
    private boolean isConstant(Bound key) {
        return join.right()
                .steps()
                .filter(FilterNode.class::isInstance)
                .flatMap(filter -> Parts.conjuncts(Origins.of(((FilterNode) filter).condition(), filter)).stream())
                .anyMatch(condition -> condition.isCall("equals")
                        && condition.children().stream().map(Origins::withoutWidening).anyMatch(key::equals)
                        && condition.children().stream().anyMatch(Bound.Constant.class::isInstance));
    }

    private Lookup.Referrer referrer(Source candidate, List<Lookup.KeyEquality> equalities) {
        Optional<JoinNode> optional = earlier.stream()
                .filter(lookup -> lookup.source().equals(candidate))
                .map(Lookup::join)
                .filter(its -> its.kind().keepsUnmatched())
                .findFirst();
        List<Lookup.KeyEquality> found = new ArrayList<>();
        List<Bound> withoutMatch = new ArrayList<>();
        for (Lookup.KeyEquality equality : equalities) {
            Bound origin = Origins.of(equality.value(), join.left());
            if (!Parts.slotsOf(List.of(origin)).isEmpty() && Parts.readsOnly(origin, candidate.scan().layout())
                    && !passesOtherOptional(equality.value(), optional)) {
                found.add(new Lookup.KeyEquality(equality.key(), origin));
                optional.ifPresent(its -> withoutMatch.add(Origins.of(equality.value(), join.left(), its::equals)));
            }
        }
        return new Lookup.Referrer(candidate, found, withoutMatch);
    }

    /** A constant in a subquery of another LEFT JOIN looks like any constant, but a row without a match there has another value. */
    private boolean passesOtherOptional(Bound value, Optional<JoinNode> own) {
        Predicate<JoinNode> isOtherOptional = other -> other.kind().keepsUnmatched()
                && own.filter(other::equals).isEmpty();
        return !Origins.of(value, join.left()).equals(Origins.of(value, join.left(), isOtherOptional));
    }
}
