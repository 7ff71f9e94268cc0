package io.millrace.sql.syntax;

import io.millrace.sql.syntax.FromItem.ArrayJoin;
import io.millrace.sql.syntax.FromItem.Join;
import io.millrace.sql.syntax.FromItem.JoinKind;
import io.millrace.sql.syntax.FromItem.QuerySource;
import io.millrace.sql.syntax.FromItem.Sample;
import io.millrace.sql.syntax.FromItem.Table;
import io.millrace.sql.syntax.Query.GroupBy;
import io.millrace.sql.syntax.Query.OrderBy;
import io.millrace.sql.syntax.Query.Select;
import io.millrace.sql.syntax.Query.Union;
import io.millrace.sql.syntax.Query.WithElement;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes SELECT and its sources. Owned by one call of {@link SqlText}. */
final class QueryText {

    private final TextWriter out;
    private final ExpressionText expressions;

    QueryText(TextWriter out) {
        this.out = out;
        expressions = new ExpressionText(out, this);
    }

    ExpressionText expressions() {
        return expressions;
    }

    void write(Query query) {
        switch (query) {
            case Select select -> select(select);
            case Union union -> union(union);
        }
    }

    /** A query in parentheses on lines of their own. */
    void parenthesized(Query query) {
        out.text("(");
        out.indented(() -> {
            out.line();
            write(query);
        });
        out.line().text(")");
    }

    private void union(Union union) {
        for (int i = 0; i < union.members().size(); i++) {
            if (i > 0) {
                out.line().text(union.modes().get(i - 1).text()).line();
            }
            switch (union.members().get(i)) {
                case Select select -> select(select);
                case Union nested -> parenthesized(nested);
            }
        }
    }

    private void select(Select select) {
        if (!select.with().isEmpty()) {
            boolean isRecursive = select.with()
                    .stream()
                    .anyMatch(e -> e instanceof WithElement.CommonTable table && table.isRecursive());
            out.text(isRecursive ? "WITH RECURSIVE" : "WITH");
            out.below(select.with(), this::with);
            out.line();
        }
        out.lines(select.distinct() ? "SELECT DISTINCT" : "SELECT", select.columns(), this::column);
        if (select.from() != null) {
            from(select.from());
        }
        clause("PREWHERE", select.prewhere());
        clause("WHERE", select.where());
        if (select.groupBy() != null) {
            groupBy(select.groupBy());
        }
        clause("HAVING", select.having());
        if (!select.windows().isEmpty()) {
            out.line()
                    .lines("WINDOW", select.windows(),
                            named -> out.text(SqlText.identifier(named.name()))
                                    .text(" AS ")
                                    .text(named.window().text(SqlText::format)));
        }
        clause("QUALIFY", select.qualify());
        if (!select.orderBy().isEmpty()) {
            out.line().lines("ORDER BY", select.orderBy(), this::orderBy);
        }
        if (select.interpolate() != null) {
            interpolate(select.interpolate());
        }
        limits(select);
        settings(select.settings());
    }

    /** A lambda is no element of a list of columns without parentheses. */
    private void column(Expression column) {
        if (column instanceof Expression.Lambda) {
            expressions.list("(", List.of(column), ")");
        } else if (column.alias() == null) {
            out.style().keepSpelling(() -> expressions.element(column));
        } else {
            expressions.element(column);
        }
    }

    private void limits(Select select) {
        if (select.limitBy() != null) {
            Query.LimitBy by = select.limitBy();
            out.line().text("LIMIT ");
            limit(by.limit(), by.offset());
            out.lines(" BY", by.keys(), expressions::element);
        }
        if (select.limit() != null) {
            out.line().text("LIMIT ");
            limit(select.limit(), select.offset());
            if (select.withTies()) {
                out.line().text(" WITH TIES");
            }
        } else {
            clause("OFFSET", select.offset());
        }
    }

    private void limit(Expression limit, @Nullable Expression offset) {
        if (offset != null) {
            expressions.element(offset);
            out.text(", ");
        }
        expressions.element(limit);
    }

    /** On a line of its own. */
    void clause(String keyword, @Nullable Expression expression) {
        if (expression != null) {
            out.line().text(keyword).text(" ");
            expressions.element(expression);
        }
    }

    void settings(List<Setting> settings) {
        if (!settings.isEmpty()) {
            out.line().text("SETTINGS ");
            settingList(settings);
        }
    }

    void settingList(List<Setting> settings) {
        out.joined(settings, setting -> out.text(SqlText.identifier(setting.name()))
                .text(" = ")
                .text(setting.value() == null ? "DEFAULT" : SqlText.literal(setting.value())));
    }

    private void with(WithElement element) {
        switch (element) {
            case WithElement.Named named -> expressions.element(named.expression());
            case WithElement.CommonTable table -> {
                out.text(SqlText.identifier(table.name()));
                if (!table.columns().isEmpty()) {
                    out.text(table.columns()
                            .stream()
                            .map(SqlText::columnName)
                            .collect(Collectors.joining(", ", "(", ")")));
                }
                out.text(" AS").line();
                parenthesized(table.query());
            }
        }
    }

    private void groupBy(GroupBy groupBy) {
        if (groupBy.isAll()) {
            out.line().text("GROUP BY ALL");
        } else if (groupBy.kind() == GroupBy.Kind.GROUPING_SETS) {
            out.line().text("GROUP BY").indented(() -> groupingSets(groupBy.keys()));
        } else if (!groupBy.keys().isEmpty()) {
            out.line().lines("GROUP BY", groupBy.keys(), expressions::element);
        }
        out.indented(() -> {
            if (groupBy.kind() == GroupBy.Kind.ROLLUP || groupBy.kind() == GroupBy.Kind.CUBE) {
                out.line().text("WITH ").text(groupBy.kind().name());
            }
            if (groupBy.withTotals()) {
                out.line().text("WITH TOTALS");
            }
        });
    }

    private void orderBy(OrderBy element) {
        expressions.element(element.expression());
        out.text(element.directionText());
        Query.Fill fill = element.fill();
        if (fill != null) {
            out.text(" WITH FILL");
            expressions.clause(" FROM ", fill.from());
            expressions.clause(" TO ", fill.to());
            expressions.clause(" STEP ", fill.step());
            expressions.clause(" STALENESS ", fill.staleness());
        }
    }

    private void interpolate(List<Query.Interpolation> columns) {
        out.line().text(columns.isEmpty() ? "INTERPOLATE" : "INTERPOLATE (");
        out.joined(columns, each -> {
            out.text(SqlText.quotedIdentifier(each.column())).text(" AS ");
            expressions.write(each.value());
        });
        out.text(columns.isEmpty() ? "" : ")");
    }

    private void groupingSets(List<Expression> sets) {
        out.line().text("GROUPING SETS (");
        out.below(sets, set -> expressions.list("(", ((Expression.FunctionCall) set).arguments(), ")"));
        out.text(")");
    }

    // ------------------------------------------------------------------------------------------------------- sources

    private void from(FromItem source) {
        out.line().text("FROM");
        leftmost(source);
    }

    /** A subquery begins a line of its own after FROM and JOIN. */
    private void leftmost(FromItem source) {
        switch (source) {
            case Join join -> join(join);
            case ArrayJoin arrays -> {
                leftmost(arrays.left());
                out.line()
                        .lines(arrays.keepEmpty() ? "LEFT ARRAY JOIN" : "ARRAY JOIN", arrays.arrays(),
                                expressions::element);
            }
            case QuerySource query -> {
                out.line();
                source(query);
            }
            case Table _,FromItem.Function _ -> {
                out.text(" ");
                source(source);
            }
        }
    }

    private void join(Join join) {
        leftmost(join.left());
        if (join.kind() == JoinKind.COMMA) {
            out.text(",");
            leftmost(join.right());
            return;
        }
        out.line();
        if (join.isNatural()) {
            out.text("NATURAL ");
        }
        if (join.global()) {
            out.text("GLOBAL ");
        }
        if (join.strictness() != null) {
            out.text(join.strictness().name()).text(" ");
        }
        out.text(join.kind() == JoinKind.FULL ? "FULL OUTER JOIN" : join.kind() + " JOIN");
        if (join.right() instanceof Join || join.right() instanceof ArrayJoin) {
            out.text(" (");
            out.indented(() -> leftmost(join.right()));
            out.text(")");
        } else {
            leftmost(join.right());
        }
        if (join.on() != null) {
            expressions.clause(" ON ", join.on());
        } else if (!join.using().isEmpty()) {
            expressions.list(" USING (", join.using(), ")");
        }
    }

    /** One source with its alias. */
    void source(FromItem source) {
        switch (source) {
            case Table table -> {
                out.text(SqlText.name(table.name()));
                alias(table.alias());
                if (table.isFinal()) {
                    out.line().text("FINAL");
                }
                if (table.sample() != null) {
                    out.line();
                    sample(table.sample());
                }
            }
            case FromItem.Function function -> {
                if (function.database() != null) {
                    out.text(SqlText.identifier(function.database())).text(".");
                }
                expressions.write(function.call());
                alias(function.alias());
                if (function.isFinal()) {
                    out.line().text("FINAL");
                }
            }
            case QuerySource query -> {
                out.text(query.isView() ? "view" : "");
                parenthesized(query.query());
                alias(query.alias());
            }
            case Join join -> leftmost(join);
            case ArrayJoin arrays -> leftmost(arrays);
        }
    }

    private void sample(Sample sample) {
        out.text("SAMPLE ").text(sample.ratio().replace("/", " / "));
        if (sample.offset() != null) {
            out.text(" OFFSET ").text(sample.offset().replace("/", " / "));
        }
    }

    private void alias(@Nullable String alias) {
        if (alias != null) {
            out.text(" AS ").text(SqlText.identifier(alias));
        }
    }
}
