package io.millrace.database.table.definition;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.DdlStatement.DefaultKind;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The expressions of a table's columns, with ALIAS columns expanded, so that computing a column needs only stored or given columns.
 * Immutable.
 */
public final class AliasColumns {
    /** The size limit of one column's expanded expression: each alias may double the size. */
    private static final int MAX_ELEMENTS = 50_000;

    private final TableEntry table;

    public AliasColumns(TableEntry table) {
        this.table = table;
    }

    /** @throws UserException CYCLIC_ALIASES, TOO_BIG_AST */
    @Nullable
    public Expression expressionOf(CatalogColumn column) {
        Expression written = column.written().defaultExpression();
        return written == null ? null
                : new Expansion("Column " + column.name()).expand(written, Set.of(), List.of(column.name()));
    }

    /** @param owner what the expression belongs to, for messages */
    public Expression expand(Expression written, String owner) {
        return new Expansion(owner).expand(written, Set.of(), List.of());
    }

    /** Of one expression. */
    private final class Expansion {
        private final String of;
        private int elementCount;

        Expansion(String of) {
            this.of = of;
        }

        /**
         * @param hidden parameters of lambdas around it
         * @param path   the columns whose expressions are being written out
         */
        private Expression expand(Expression e, Set<String> hidden, List<String> path) {
            if (++elementCount > MAX_ELEMENTS) {
                throw new UserException(ErrorCode.TOO_BIG_AST, of + " of table " + table.name()
                        + " has more than " + MAX_ELEMENTS + " elements after expanding ALIAS columns");
            }
            return switch (e) {
                case Expression.Identifier i when i.parts().size() == 1 && !hidden.contains(i.parts().getFirst()) ->
                    column(i, path);
                case Expression.Aliased a -> new Expression.Aliased(expand(a.expression(), hidden, path), a.alias());
                case Expression.FunctionCall f ->
                    new Expression.FunctionCall(f.name(), f.parameters(), all(f.arguments(), hidden, path));
                case Expression.Lambda l -> {
                    Set<String> inner = new HashSet<>(hidden);
                    inner.addAll(l.parameters());
                    yield new Expression.Lambda(l.parameters(), expand(l.body(), inner, path));
                }
                case Expression.Cast c -> new Expression.Cast(expand(c.value(), hidden, path), c.type());
                case Expression.ArrayExpression a -> new Expression.ArrayExpression(all(a.elements(), hidden, path));
                case Expression.TupleExpression t -> new Expression.TupleExpression(all(t.elements(), hidden, path));
                default -> e; // constants
            };
        }

        private List<Expression> all(List<Expression> expressions, Set<String> hidden, List<String> path) {
            return expressions.stream().map(e -> expand(e, hidden, path)).toList();
        }

        private Expression column(Expression.Identifier name, List<String> path) {
            CatalogColumn column = table.column(name.parts().getFirst()).orElse(null);
            if (column == null || column.written().defaultKind() != DefaultKind.ALIAS) {
                return name;
            }
            List<String> longer = new ArrayList<>(path);
            longer.add(column.name());
            if (path.contains(column.name())) {
                throw new UserException(ErrorCode.CYCLIC_ALIASES,
                        "Columns of table " + table.name() + " depend on each other: " + String.join(" -> ", longer));
            }
            Expression written = column.written().defaultExpression();
            return written == null ? name
                    : SmallRows.cast(expand(written, Set.of(), longer), column.type());
        }
    }
}
