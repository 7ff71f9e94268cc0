package io.millrace.database.access;

import io.millrace.sql.syntax.GrantTarget;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The policies that have a condition, by what they are on. Made at its first use, since many statements read no table. Any thread. */
final class PolicyIndex {
    private final SharedMap<RowPolicy> policies;
    private volatile @Nullable Map<GrantTarget, List<RowPolicy>> byTarget;

    PolicyIndex(SharedMap<RowPolicy> policies) {
        this.policies = policies;
    }

    SharedMap<RowPolicy> policies() {
        return policies;
    }

    List<RowPolicy> on(GrantTarget target) {
        Map<GrantTarget, List<RowPolicy>> index = byTarget;
        if (index == null) {
            index = policies.values()
                    .filter(policy -> policy.condition().isPresent())
                    .collect(Collectors.groupingBy(RowPolicy::target));
            byTarget = index;
        }
        return index.getOrDefault(target, List.of());
    }
}
