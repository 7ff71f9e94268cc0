package io.millrace.sql.analysis;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;

/** The names that ClickHouse gives to the columns of an answer: aliases in place of what they stand for, and no table where it can be left out. */
final class ResultNames {
    private final SelectScope scope;
    private final Matchers matchers;

    ResultNames(SelectScope scope, Matchers matchers) {
        this.scope = scope;
        this.matchers = matchers;
    }

    String of(Expression column) {
        String alias = column.alias();
        return alias != null ? alias
                : column instanceof Expression.Identifier i ? shortest(i).joined()
                        : SqlText.expression(named(column));
    }

    /** Of a table's column that an asterisk showed. */
    String of(ScopeTable table, String column) {
        if (table.qualifiers().isEmpty() || !isTaken(table, column)) {
            return column;
        }
        return String.join(".", table.qualifiers().getFirst()) + "." + column;
    }

    private Expression named(Expression e) {
        return switch (e) {
            case Expression.FunctionCall c ->
                new Expression.FunctionCall(c.name(), c.parameters(), each(matchers.arguments(c)));
            case Expression.Aliased a -> new Expression.Identifier(List.of(a.alias()));
            case Expression.Identifier i -> shortest(i);
            case Expression.Cast c -> new Expression.Cast(named(c.value()), c.type());
            case Expression.ArrayExpression a -> new Expression.ArrayExpression(each(matchers.expand(a.elements())));
            case Expression.TupleExpression t -> new Expression.TupleExpression(each(t.elements()));
            case Expression.Lambda l -> new Expression.Lambda(l.parameters(), named(l.body()));
            default -> e;
        };
    }

    private List<Expression> each(List<Expression> list) {
        return list.stream().map(this::named).toList();
    }

    /** Without as many of the qualifiers as can go. */
    private Expression.Identifier shortest(Expression.Identifier i) {
        for (ScopeTable table : scope.from().tables()) {
            int length = table.qualifierLength(i.parts());
            if (length > 0 && table.column(String.join(".", i.parts().subList(length, i.parts().size()))).isPresent()) {
                List<String> parts = i.parts();
                for (int removed = 0; removed < length; removed++) {
                    List<String> shorter = new ArrayList<>(parts.subList(1, parts.size()));
                    if (isTaken(table, String.join(".", shorter))) {
                        break;
                    }
                    parts = shorter;
                }
                return new Expression.Identifier(parts);
            }
        }
        return i;
    }

    /** Whether the name alone means something else, too. The first of two joined tables need not say its name, as in ClickHouse. */
    private boolean isTaken(ScopeTable table, String name) {
        List<ScopeTable> tables = scope.from().tables();
        boolean goesFirst = tables.size() == 2 && tables.getFirst().equals(table);
        return scope.aliases().names().contains(name) || scope.from().overlay().containsKey(name)
                || !goesFirst && tables.stream().anyMatch(t -> !t.equals(table) && t.column(name).isPresent());
    }
}
