package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.ToTimeCalls;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;

/** The names that ClickHouse gives to the columns of an answer: aliases in place of what they stand for, and no table where it can be left out. */
public final class ResultNames {
    private final SelectScope scope;
    private final Matchers matchers;
    private int lambdaDepth;

    public ResultNames(SelectScope scope, Matchers matchers) {
        this.scope = scope;
        this.matchers = matchers;
    }

    public String of(Expression column) {
        String alias = column.alias();
        return alias != null ? alias
                : column instanceof Expression.Identifier i ? shortest(i).joined()
                        : SqlText.expression(named(column));
    }

    /** Of a table's column that an asterisk showed. */
    public String of(ScopeTable table, String column) {
        // ClickHouse puts no table before an unfolded array, but views that are already stored have such names.
        boolean isUnfolded = scope.from().overlay().get(column) instanceof Bound.Slot slot
                && !(slot.type() instanceof TupleType);
        if (table.qualifiers().isEmpty() || !isUnfolded && !isTaken(table, column)) {
            return column;
        }
        return String.join(".", table.qualifiers().getFirst()) + "." + column;
    }

    private Expression named(Expression e) {
        return switch (e) {
            case Expression.FunctionCall c ->
                new Expression.FunctionCall(ToTimeCalls.asWritten(c.name()), c.parameters(),
                        each(isExpandable(c.arguments()) ? matchers.arguments(c) : c.arguments()));
            case Expression.Aliased a -> new Expression.Identifier(List.of(a.alias()));
            case Expression.Identifier i -> shortest(i);
            case Expression.WindowCall w -> w.map(this::named);
            case Expression.Cast c -> new Expression.Cast(named(c.value()), c.type());
            case Expression.ArrayExpression a -> new Expression.ArrayExpression(expanded(a.elements()));
            // Stored columns have names such as "cityHash64((*, 1))".
            case Expression.TupleExpression t -> Expression.FunctionCall.of("tuple",
                    t.elements().stream().filter(Matchers::isMatcher).allMatch(this::matchesTable) ? each(t.elements())
                            : expanded(t.elements()));
            case Expression.Lambda l -> {
                lambdaDepth++;
                Expression body = named(l.body());
                lambdaDepth--;
                yield new Expression.Lambda(l.parameters(), body);
            }
            default -> e;
        };
    }

    private List<Expression> expanded(List<Expression> list) {
        return each(isExpandable(list) ? matchers.expand(list) : list);
    }

    /** The types of a lambda's parameters are not known here, so a matcher that may name one stays as it is written. */
    private boolean isExpandable(List<Expression> list) {
        return lambdaDepth == 0 || list.stream().filter(Matchers::isMatcher).allMatch(this::matchesTable);
    }

    private boolean matchesTable(Expression matcher) {
        List<String> qualifier = matcher instanceof Expression.Asterisk a ? a.qualifier()
                : matcher instanceof Expression.ColumnsMatching m ? m.qualifier() : List.of();
        return !(matcher.withoutAlias() instanceof Expression.FunctionCall)
                && (qualifier.isEmpty()
                        || scope.from().tables().stream().anyMatch(t -> t.qualifiers().contains(qualifier)));
    }

    private static boolean hasColumnOrPart(ScopeTable table, String name) {
        return table.columns().stream().anyMatch(c -> name.equals(c.name()) || name.startsWith(c.name() + "."));
    }

    private List<Expression> each(List<Expression> list) {
        return list.stream().map(this::named).toList();
    }

    /** Without as many of the qualifiers as can go. */
    private Expression.Identifier shortest(Expression.Identifier i) {
        for (ScopeTable table : scope.from().tables()) {
            int length = table.qualifierLength(i.parts());
            if (length > 0 && hasColumnOrPart(table, String.join(".", i.parts().subList(length, i.parts().size())))) {
                List<String> parts = i.parts();
                for (int removed = 0; removed < length; removed++) {
                    List<String> shorter = new ArrayList<>(parts.subList(1, parts.size()));
                    String name = String.join(".", shorter);
                    if (isTaken(table, name) || scope.from().overlay().containsKey(name)) {
                        break;
                    }
                    parts = shorter;
                }
                return new Expression.Identifier(parts);
            }
        }
        return i;
    }

    /** Whether the unqualified name is ambiguous. The first of two joined tables needs no qualifier, as in ClickHouse. */
    private boolean isTaken(ScopeTable table, String name) {
        List<ScopeTable> tables = scope.from().tables();
        boolean goesFirst = tables.size() == 2 && tables.getFirst().equals(table);
        return scope.aliases().names().contains(name)
                || !goesFirst && tables.stream().anyMatch(t -> !t.equals(table) && hasColumnOrPart(t, name));
    }
}
