package io.millrace.sql.parser;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Refuses a projection, and shows the materialized view that keeps the same rows. */
final class ProjectionAdvice {

    private ProjectionAdvice() {}

    static UserException refusal(String name, Query query) {
        if (!(query instanceof Query.Select select)) {
            return SyntaxErrors.notSupported("PROJECTION");
        }
        boolean isSorted = !select.orderBy().isEmpty();
        return new UserException(ErrorCode.NOT_IMPLEMENTED,
                "PROJECTION is not supported. Create this view instead, and read from it"
                        + (isSorted ? "" : " with -Merge functions") + ": CREATE MATERIALIZED VIEW "
                        + SqlText.identifier(name) + " ENGINE = " + (isSorted ? sorted(select) : aggregating(select)));
    }

    private static String sorted(Query.Select select) {
        return "MergeTree ORDER BY " + key(select.orderBy().stream().map(Query.OrderBy::expression).toList())
                + " AS SELECT " + list(select.columns()) + " FROM <table>";
    }

    private static String aggregating(Query.Select select) {
        List<Expression> keys = new ArrayList<>();
        List<Expression> columns = new ArrayList<>();
        List<Expression> aggregates = new ArrayList<>(select.columns());
        for (Expression key : select.groupBy() == null ? List.<Expression> of() : select.groupBy().keys()) {
            Expression column = aggregates.stream()
                    .filter(each -> each.withoutAlias().equals(key)
                            || Expression.Identifier.of(nameOf(each, "?")).equals(key))
                    .findFirst()
                    .orElse(key);
            aggregates.remove(column);
            String name = nameOf(column, "key" + (keys.size() + 1));
            keys.add(Expression.Identifier.of(name));
            columns.add(column instanceof Expression.Identifier ? column
                    : new Expression.Aliased(column.withoutAlias(), name));
        }
        for (Expression column : aggregates) {
            columns.add(
                    column.withoutAlias() instanceof Expression.FunctionCall call
                            ? new Expression.Aliased(
                                    new Expression.FunctionCall(call.name() + "State", call.parameters(),
                                            call.arguments()),
                                    nameOf(column, "state" + (columns.size() - keys.size() + 1)))
                            : column);
        }
        return "AggregatingMergeTree ORDER BY " + key(keys) + " AS SELECT " + list(columns) + " FROM <table>"
                + (keys.isEmpty() ? "" : " GROUP BY " + list(keys));
    }

    private static String nameOf(Expression column, String otherwise) {
        return column instanceof Expression.Aliased aliased ? aliased.alias()
                : column instanceof Expression.Identifier name ? name.joined() : otherwise;
    }

    private static String key(List<Expression> elements) {
        return elements.size() == 1 ? list(elements) : "tuple(" + list(elements) + ")";
    }

    private static String list(List<Expression> expressions) {
        return expressions.stream().map(SqlText::format).collect(Collectors.joining(", "));
    }
}
