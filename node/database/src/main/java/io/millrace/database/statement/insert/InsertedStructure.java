package io.millrace.database.statement.insert;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.S3Call;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Gives the table function in {@code INSERT INTO t SELECT * FROM file(…)} the columns of the table, as ClickHouse does. Inferred columns
 * would go into the table in the order of the file's keys, and {@code 007} would reach a String as 7. Pure.
 */
final class InsertedStructure {
    private static final Expression ALL = new Expression.Asterisk(List.of(), List.of());
    private static final Expression AUTO = new Literal.StringLiteral("auto");

    private InsertedStructure() {}

    /** The same query if it has another form, or a structure of its own. */
    static Query given(Query query, List<ColumnDefinition> columns, SettingValues settings) {
        if (!(query instanceof Query.Select s && s.columns().equals(List.of(ALL))
                && s.from() instanceof FromItem.Function from && from.database() == null)
                || settings.get(QuerySettings.USE_STRUCTURE_FROM_INSERTION_TABLE_IN_TABLE_FUNCTIONS) == 0) {
            return query;
        }
        Expression.FunctionCall call = from.call();
        List<Expression> arguments = new ArrayList<>(call.arguments());
        if (!call.parameters().isEmpty() || arguments.isEmpty()) {
            return query;
        }
        if (call.name().equals(FileCall.FUNCTION) && (arguments.size() < 3 || isAuto(arguments.get(2)))) {
            while (arguments.size() < 3) {
                arguments.add(AUTO);
            }
            arguments.set(2, structure(columns));
        } else if (S3Call.isOne(call)) {
            arguments.add(Expression.FunctionCall.of("equals",
                    List.of(Expression.Identifier.of(S3Call.STRUCTURE_HINT), structure(columns))));
        } else if (call.name().equalsIgnoreCase("format") && arguments.size() == 2) {
            arguments.add(1, structure(columns));
        } else {
            return query;
        }
        FromItem changed = new FromItem.Function(null, Expression.FunctionCall.of(call.name(), arguments), from.alias(),
                from.isFinal());
        return new Query.Select(s.with(), s.distinct(), s.columns(), changed, s.prewhere(), s.where(), s.groupBy(),
                s.having(), s.orderBy(), s.limitBy(), s.limit(), s.offset(), s.settings(), s.windows(), s.qualify(),
                s.interpolate(), s.withTies());
    }

    private static boolean isAuto(Expression argument) {
        return argument instanceof Literal.StringLiteral text ? text.value().equalsIgnoreCase("auto")
                : argument instanceof Expression.Identifier word && word.joined().equalsIgnoreCase("auto");
    }

    private static Expression structure(List<ColumnDefinition> columns) {
        return new Literal.StringLiteral(columns.stream()
                .map(column -> SqlText.quotedIdentifier(column.name()) + " " + column.declaredType().text())
                .collect(Collectors.joining(", ")));
    }
}
