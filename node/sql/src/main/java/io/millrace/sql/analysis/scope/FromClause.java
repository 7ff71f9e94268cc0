package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.table.TableSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What FROM makes available.
 *
 * @param tables in the order of the text
 * @param star the columns of {@code *} in order
 * @param using columns joined by USING: what their bare names mean, while {@code t.name} is still the table's own column
 * @param overlay names that stand for something else since ARRAY JOIN, also behind a table's name
 * @param build makes the plan once all expressions are bound, because only then is it known which columns are read; it gets the
 *        filter (or null), of which it may use what makes it read and join less, and the row limit that suffices (or
 *        {@code Long.MAX_VALUE})
 * @param owns whether a slot comes out of this
 * @param only the table when FROM is just one, for joins with a table of the Join engine; else null
 */
public record FromClause(List<ScopeTable> tables, List<StarColumn> star, Map<String, Bound> using,
        Map<String, Bound> overlay,
        BiFunction<@Nullable Bound, Long, PlanNode> build, IntPredicate owns, @Nullable TableSource only) {

    /** @param table whose column it is; null for one joined by USING */
    public record StarColumn(@Nullable ScopeTable table, NamedColumn column) {}

    public FromClause {
        tables = List.copyOf(tables);
        star = List.copyOf(star);
        using = Collections.unmodifiableMap(new LinkedHashMap<>(using));
        overlay = Map.copyOf(overlay);
    }

    public static FromClause of(ScopeTable table, BiFunction<@Nullable Bound, Long, PlanNode> build, IntPredicate owns,
            @Nullable TableSource only) {
        List<StarColumn> star = table.columns()
                .stream()
                .filter(NamedColumn::inStar)
                .map(c -> new StarColumn(table, c))
                .toList();
        return new FromClause(List.of(table), star, Map.of(), Map.of(), build, owns, only);
    }

    /** The same rows of one table, which the query sees in another way. */
    public FromClause shownAs(ScopeTable table) {
        return of(table, build, owns, only);
    }

    /** The same names over another plan. */
    public FromClause builtBy(BiFunction<@Nullable Bound, Long, PlanNode> plan) {
        return new FromClause(tables, star, using, overlay, plan, owns, null);
    }

    /** The same with rows multiplied by arrayJoin. */
    public FromClause unfolded(List<SelectScope.Unfolding> unfoldings) {
        if (unfoldings.isEmpty()) {
            return this;
        }
        return new FromClause(tables, star, using, overlay, (filter, limit) -> {
            PlanNode node = build.apply(null, Long.MAX_VALUE);
            for (SelectScope.Unfolding unfolding : unfoldings) {
                node = unfolding.of(node);
            }
            return node;
        }, id -> owns.test(id) || unfoldings.stream().anyMatch(u -> u.slot().id() == id), null);
    }

    /** Of a SELECT without FROM: one row without columns. */
    public static FromClause nothing() {
        return new FromClause(List.of(), List.of(), Map.of(), Map.of(), (filter, limit) -> ValuesNode.oneRow(),
                slot -> false, null);
    }
}
