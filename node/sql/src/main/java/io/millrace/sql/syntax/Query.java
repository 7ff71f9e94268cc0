package io.millrace.sql.syntax;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What can stand in parentheses: one SELECT or several joined by UNION, INTERSECT and EXCEPT. Immutable. */
public sealed interface Query {

    /**
     * @param from null for a SELECT without FROM
     * @param limit rows; null without LIMIT
     * @param offset rows; null without OFFSET
     * @param interpolate null without INTERPOLATE; empty if it names no columns
     */
    record Select(List<WithElement> with, boolean distinct, List<Expression> columns, @Nullable FromItem from,
            @Nullable Expression prewhere, @Nullable Expression where, @Nullable GroupBy groupBy,
            @Nullable Expression having, List<OrderBy> orderBy, @Nullable LimitBy limitBy, @Nullable Expression limit,
            @Nullable Expression offset, List<Setting> settings, List<Window.Definition> windows,
            @Nullable Expression qualify,
            @Nullable List<Interpolation> interpolate, boolean withTies) implements Query {
        /** Without WINDOW, QUALIFY, INTERPOLATE and WITH TIES. */
        public Select(List<WithElement> with, boolean distinct, List<Expression> columns, @Nullable FromItem from,
                @Nullable Expression prewhere, @Nullable Expression where, @Nullable GroupBy groupBy,
                @Nullable Expression having, List<OrderBy> orderBy, @Nullable LimitBy limitBy,
                @Nullable Expression limit, @Nullable Expression offset, List<Setting> settings) {
            this(with, distinct, columns, from, prewhere, where, groupBy, having, orderBy, limitBy, limit, offset,
                    settings, List.of(), null, null, false);
        }

        public Select {
            windows = List.copyOf(windows);
            interpolate = interpolate == null ? null : List.copyOf(interpolate);
            with = List.copyOf(with);
            columns = List.copyOf(columns);
            orderBy = List.copyOf(orderBy);
            settings = List.copyOf(settings);
            if (columns.isEmpty()) {
                throw new IllegalArgumentException("SELECT without columns");
            }
        }

        public Select withSettings(List<Setting> changed) {
            return new Select(with, distinct, columns, from, prewhere, where, groupBy, having, orderBy, limitBy, limit,
                    offset, changed, windows, qualify, interpolate, withTies);
        }

        /** {@code WITH … SELECT column FROM from}. */
        public static Select of(List<WithElement> with, Expression column, FromItem from) {
            return new Select(with,
                    false, List.of(column), from, null, null, null, null, List.of(), null, null, null, List.of());
        }

        /** {@code SELECT * FROM from}. */
        public static Select allOf(FromItem from) {
            return of(List.of(), new Expression.Asterisk(List.of(), List.of()), from);
        }
    }

    /**
     * At least two queries; {@code modes} has one entry fewer than {@code members}. As in ClickHouse a DISTINCT makes
     * everything to its left distinct. INTERSECT binds tighter than the others.
     */
    record Union(List<Query> members, List<UnionMode> modes) implements Query {
        public Union {
            members = List.copyOf(members);
            modes = List.copyOf(modes);
            if (members.size() < 2 || modes.size() != members.size() - 1) {
                throw new IllegalArgumentException("members=" + members.size() + " modes=" + modes.size());
            }
        }

        /** The WITH of the first SELECT, which holds for all members. */
        public List<WithElement> sharedWith() {
            return members.getFirst() instanceof Select first ? first.with() : List.of();
        }
    }

    enum SetOperation {
        UNION, INTERSECT, EXCEPT
    }

    /** @param isDistinct null if neither ALL nor DISTINCT is written: a setting such as {@code union_default_mode} decides */
    record UnionMode(SetOperation operation, @Nullable Boolean isDistinct) {
        public String text() {
            return isDistinct == null ? operation.name() : operation + (isDistinct ? " DISTINCT" : " ALL");
        }
    }

    /** An element of WITH. */
    sealed interface WithElement {

        /** {@code expression AS alias}, a constant or a scalar subquery. */
        record Named(Expression.Aliased expression) implements WithElement {}

        /** {@code name[(columns)] AS (query)}, usable as a table. After WITH RECURSIVE, the query may read it too. */
        record CommonTable(String name, List<String> columns, Query query, boolean isRecursive) implements WithElement {
            public CommonTable {
                columns = List.copyOf(columns);
            }
        }
    }

    /** @param keys empty for GROUP BY ALL and for WITH TOTALS alone; of GROUPING SETS, a call of {@code tuple} for each set */
    record GroupBy(Kind kind, List<Expression> keys, boolean withTotals) {
        public GroupBy {
            keys = List.copyOf(keys);
        }

        public enum Kind {
            PLAIN, ROLLUP, CUBE, GROUPING_SETS, ALL
        }

        /** Whether every column without an aggregate is a key. */
        public boolean isAll() {
            return keys.isEmpty() && kind != Kind.PLAIN;
        }

        /** Whether rows are grouped in several ways. */
        public boolean hasSets() {
            return kind != Kind.PLAIN && kind != Kind.ALL;
        }
    }

    /** @param nullsFirst null if not written: NULLs and NaNs come last in either direction */
    record OrderBy(Expression expression, boolean descending, @Nullable Boolean nullsFirst, @Nullable Fill fill) {
        /** A copy with each expression changed. */
        public OrderBy map(UnaryOperator<Expression> change) {
            return new OrderBy(change.apply(expression), descending, nullsFirst,
                    fill == null ? null : fill.map(change));
        }

        String directionText() {
            return (descending ? " DESC" : " ASC")
                    + (nullsFirst == null ? "" : nullsFirst ? " NULLS FIRST" : " NULLS LAST");
        }
    }

    /** WITH FILL. What is not written is null. */
    record Fill(@Nullable Expression from, @Nullable Expression to, @Nullable Expression step,
            @Nullable Expression staleness) {
        private Fill map(UnaryOperator<Expression> change) {
            return new Fill(from == null ? null : change.apply(from), to == null ? null : change.apply(to),
                    step == null ? null : change.apply(step), staleness == null ? null : change.apply(staleness));
        }
    }

    /** An element of INTERPOLATE. */
    record Interpolation(String column, Expression value) {}

    record LimitBy(Expression limit, @Nullable Expression offset, List<Expression> keys) {
        public LimitBy {
            keys = List.copyOf(keys);
        }
    }

    /** Whether {@code {name:Type}} stands anywhere in it. */
    default boolean hasParameters() {
        return SyntaxTrees.any(this, Expression.QueryParameter.class::isInstance);
    }
}
