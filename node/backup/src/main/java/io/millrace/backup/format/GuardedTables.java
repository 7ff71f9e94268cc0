package io.millrace.backup.format;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The tables that have row policies, their own or those of their database. Immutable. */
public final class GuardedTables {
    private final Set<GrantTarget> targets;

    public GuardedTables(Directory directory) {
        targets = directory.policies()
                .unordered()
                .filter(policy -> policy.condition().isPresent())
                .map(RowPolicy::target)
                .collect(Collectors.toSet());
    }

    public boolean contains(QualifiedName table) {
        return targets.contains(GrantTarget.table(table))
                || targets.contains(GrantTarget.database(Objects.requireNonNull(table.database())));
    }
}
