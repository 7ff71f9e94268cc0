package io.millrace.catalog.access;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The policies that have a condition, by what they are on, and their definers. Made at its first use, since many statements read no
 * table. Any thread.
 */
final class PolicyIndex {
    private final SharedMap<RowPolicy> policies;
    private final Function<PolicyDefiner, Principal> resolve;
    private final Map<PolicyDefiner, Principal> definers = new ConcurrentHashMap<>();
    private volatile @Nullable Map<GrantTarget, List<RowPolicy>> byTarget;

    PolicyIndex(SharedMap<RowPolicy> policies, Function<PolicyDefiner, Principal> resolve) {
        this.policies = policies;
        this.resolve = resolve;
    }

    Principal definerOf(RowPolicy policy) {
        return definers.computeIfAbsent(policy.definer(), resolve);
    }

    /** Whether it has the same policies, whose definers may read the same. */
    @SuppressWarnings("ReferenceEquality") // the usual case, which must be quick
    boolean meansTheSame(PolicyIndex other) {
        return this == other || (policies.equals(other.policies) && policies.unordered()
                .filter(policy -> !(policy.definer() instanceof PolicyDefiner.Node))
                .allMatch(policy -> reach(definerOf(policy)).equals(reach(other.definerOf(policy)))));
    }

    /** All but its row filters, which follow from these and the policies. */
    private static List<Object> reach(Principal definer) {
        return List.of(definer.identity(), definer.rights().grants(), definer.rights().enabledRoles());
    }

    List<RowPolicy> on(GrantTarget target) {
        return byTarget().getOrDefault(target, List.of());
    }

    Map<GrantTarget, List<RowPolicy>> byTarget() {
        Map<GrantTarget, List<RowPolicy>> index = byTarget;
        if (index == null) {
            index = policies.values()
                    .filter(policy -> policy.condition().isPresent())
                    .collect(Collectors.groupingBy(RowPolicy::target));
            byTarget = index;
        }
        return index;
    }
}
