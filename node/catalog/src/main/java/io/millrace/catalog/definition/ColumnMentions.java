package io.millrace.catalog.definition;

import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and renames one column in the expressions of its table. Pure. */
record ColumnMentions(TableEntry table, String column) {
    boolean isIn(@Nullable Expression expression) {
        return expression != null && !renamed(expression, column + "'").equals(expression);
    }

    boolean isIn(List<Expression> expressions) {
        return expressions.stream().anyMatch(this::isIn);
    }

    Expression renamed(Expression expression, String to) {
        return switch (expression) {
            case Expression.Identifier name -> identifier(name, to);
            case Expression.FunctionCall f ->
                new Expression.FunctionCall(f.name(), f.parameters(), all(f.arguments(), to));
            case Expression.Lambda l -> lambda(l, to);
            case Expression.Aliased _,Expression.Cast _,Expression.ArrayExpression _,Expression.TupleExpression _ ->
                SyntaxTrees.replaceBelow(expression, Expression.class, each -> renamed(each, to));
            default -> expression; // constants and subqueries
        };
    }

    DdlStatement.ColumnDefinition renamed(DdlStatement.ColumnDefinition c, String to) {
        return new DdlStatement.ColumnDefinition(name(c.name(), to), c.type(), c.nullable(), c.defaultKind(),
                maybe(c.defaultExpression(), to), c.comment(), c.codecs(), maybe(c.ttl(), to));
    }

    /** The table's TTL rules after the renaming. */
    List<DdlStatement.TtlElement> ttl(String to) {
        return table.storage()
                .ttl()
                .stream()
                .map(rule -> new DdlStatement.TtlElement(renamed(rule.expression(), to), rule.destination(),
                        maybe(rule.where(), to), all(rule.groupBy(), to),
                        rule.assignments()
                                .stream()
                                .map(a -> new AlterAction.Assignment(name(a.column(), to), renamed(a.value(), to)))
                                .toList()))
                .toList();
    }

    /** The table's elements with the column renamed in indexes and constraints. */
    DdlStatement.TableElements elements(String to) {
        DdlStatement.TableElements old = table.statement().definition();
        return new DdlStatement.TableElements(old.columns(),
                old.indexes()
                        .stream()
                        .map(i -> new DdlStatement.IndexDefinition(i.name(), renamed(i.expression(), to),
                                withPreprocessor(i.type(), to),
                                i.granularity()))
                        .toList(),
                old.constraints()
                        .stream()
                        .map(c -> new DdlStatement.ConstraintDefinition(c.name(), c.assume(),
                                renamed(c.condition(), to)))
                        .toList(),
                old.projections());
    }

    /** Of the arguments of an index type, only the preprocessor names columns. */
    private Expression withPreprocessor(Expression indexType, String to) {
        return SyntaxTrees.replaceBelow(indexType, Expression.FunctionCall.class,
                pair -> pair.arguments().size() == 2
                        && pair.arguments().getFirst().equals(Expression.Identifier.of("preprocessor"))
                                ? Expression.FunctionCall.of(pair.name(), pair.arguments().getFirst(),
                                        renamed(pair.arguments().getLast(), to))
                                : pair);
    }

    /** Whether an index, a constraint or a TTL other than its own uses the column. */
    boolean isInClauses() {
        String other = column + "'";
        return !ttl(other).equals(table.storage().ttl()) || !elements(other).equals(table.statement().definition())
                || table.columns().stream().anyMatch(c -> !c.name().equals(column) && isIn(c.written().ttl()));
    }

    private Expression lambda(Expression.Lambda lambda, String to) {
        if (lambda.parameters().contains(column)) {
            return lambda;
        }
        Expression body = renamed(lambda.body(), to);
        if (lambda.parameters().contains(to) && !body.equals(lambda.body())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot rename column " + column + " to " + to
                    + ": that is a parameter of " + SqlText.expression(lambda));
        }
        return new Expression.Lambda(lambda.parameters(), body);
    }

    /** The longest beginning that names a column is the column, and the rest is a subcolumn. */
    private Expression identifier(Expression.Identifier identifier, String to) {
        String whole = identifier.joined();
        int end = whole.length();
        while (end > 0 && table.column(whole.substring(0, end)).isEmpty()) {
            end = whole.lastIndexOf('.', end - 1);
        }
        if (end != column.length() || !whole.startsWith(column)) {
            return identifier;
        }
        return new Expression.Identifier(
                Stream.concat(Stream.of(to), Stream.of(whole.substring(end).split("\\.", -1)).skip(1)).toList());
    }

    private String name(String name, String to) {
        return name.equals(column) ? to : name;
    }

    private @Nullable Expression maybe(@Nullable Expression expression, String to) {
        return expression == null ? null : renamed(expression, to);
    }

    private List<Expression> all(List<Expression> expressions, String to) {
        return expressions.stream().map(e -> renamed(e, to)).toList();
    }
}
