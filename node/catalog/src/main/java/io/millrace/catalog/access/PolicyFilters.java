package io.millrace.catalog.access;

import io.millrace.sql.access.Grants;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.access.RowFilter.Condition;
import io.millrace.sql.access.RowFilters;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The row filters of one principal. Remembers those that it has made, since a table may have a policy for each of many users. Any thread. */
final class PolicyFilters implements RowFilters {
    private final PolicyIndex index;
    private final Reader reader;
    private final Map<GrantTarget, Optional<RowFilter>> made = new ConcurrentHashMap<>();
    private volatile @Nullable Boolean hidesRows;

    /** @param isExempt whether it sees the rows of all tables whose permissive policies do not name it */
    record Reader(String name, Set<String> roles, Grants grants, boolean isExempt) {
        boolean needsNoPolicy(GrantTarget table) {
            return isExempt || grants.has(Privilege.DROP_ROW_POLICY, table);
        }
    }

    PolicyFilters(PolicyIndex index, Reader reader) {
        this.index = index;
        this.reader = reader;
    }

    @Override
    public Optional<RowFilter> of(String database, String table) {
        GrantTarget target = GrantTarget.table(database, table);
        List<RowPolicy> own = index.on(target);
        List<RowPolicy> shared = index.on(GrantTarget.database(database));
        return own.isEmpty() && shared.isEmpty() ? Optional.empty()
                : made.computeIfAbsent(target,
                        _ -> filter(target, Stream.concat(own.stream(), shared.stream()).toList()));
    }

    @Override
    public boolean mayHideRows() {
        Boolean known = hidesRows;
        if (known == null) {
            known = index.byTarget().entrySet().stream().anyMatch(each -> {
                List<String> names = each.getKey().names();
                return (names.size() == 2 ? of(names.getFirst(), names.getLast())
                        : filter(each.getKey(), each.getValue())).isPresent();
            });
            hidesRows = known;
        }
        return known;
    }

    private Optional<RowFilter> filter(GrantTarget table, List<RowPolicy> policies) {
        List<Condition> any = conditions(policies, false);
        if (any.isEmpty() && !policies.stream().allMatch(RowPolicy::isRestrictive) && !reader.needsNoPolicy(table)) {
            return Optional.of(RowFilter.UNNAMED);
        }
        List<List<Condition>> groups = Stream.concat(Stream.of(any), conditions(policies, true).stream().map(List::of))
                .filter(group -> !group.isEmpty() && group.stream().noneMatch(each -> isAlwaysTrue(each.expression())))
                .toList();
        return groups.isEmpty() ? Optional.empty() : Optional.of(new RowFilter(groups, true));
    }

    private List<Condition> conditions(List<RowPolicy> policies, boolean areRestrictive) {
        return policies.stream()
                .filter(policy -> policy.isRestrictive() == areRestrictive
                        && policy.to().covers(reader.name(), reader.roles()))
                .map(policy -> new Condition(policy.condition().orElseThrow(), index.definerOf(policy)))
                .toList();
    }

    /** The usual way to let a user see all rows. It must leave no filter, or that user could not make a backup. */
    private static boolean isAlwaysTrue(Expression condition) {
        Literal one = Literal.IntegerLiteral.of(1);
        return condition.equals(one) || condition.equals(new Literal.BooleanLiteral(true))
                || condition.equals(Expression.FunctionCall.of("equals", one, one));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PolicyFilters that && reader.equals(that.reader) && index.meansTheSame(that.index);
    }

    @Override
    public int hashCode() {
        return reader.hashCode();
    }
}
