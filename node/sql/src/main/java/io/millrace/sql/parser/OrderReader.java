package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.FillContext;
import io.millrace.sql.grammar.SqlParserGrammar.FrameContext;
import io.millrace.sql.grammar.SqlParserGrammar.FrameEdgeContext;
import io.millrace.sql.grammar.SqlParserGrammar.InterpolationContext;
import io.millrace.sql.grammar.SqlParserGrammar.OrderElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.OverContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectContext;
import io.millrace.sql.grammar.SqlParserGrammar.WindowContext;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Window;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** ORDER BY with its filling, and windows. Owned by one parse. */
final class OrderReader {
    private static final Set<String> POSITIONAL = Set.of("lag", "lead", "laginframe", "leadinframe", "nth_value");

    private final ExpressionReader expressions;

    OrderReader(ExpressionReader expressions) {
        this.expressions = expressions;
    }

    Query.OrderBy orderBy(OrderElementContext context) {
        if (context.COLLATE() != null) {
            throw SyntaxErrors.notSupported("COLLATE in ORDER BY");
        }
        FillContext fill = context.fill();
        return new Query.OrderBy(expressions.aliased(context.aliasedExpression()),
                context.DESC() != null || context.DESCENDING() != null,
                context.NULLS() == null ? null : context.FIRST() != null,
                fill == null ? null
                        : new Query.Fill(expressions.orNull(fill.from), expressions.orNull(fill.to),
                                expressions.orNull(fill.step), expressions.orNull(fill.staleness)));
    }

    @Nullable
    List<Query.Interpolation> interpolate(SelectContext context) {
        if (context.interpolate() == null) {
            return null;
        }
        if (context.orderElement().stream().allMatch(by -> by.fill() == null)) {
            throw SyntaxErrors.because("INTERPOLATE needs WITH FILL");
        }
        return context.interpolate().interpolation().stream().map(this::interpolation).toList();
    }

    private Query.Interpolation interpolation(InterpolationContext context) {
        String column = TreeReader.identifier(context.identifier());
        return new Query.Interpolation(column, context.expression() == null ? Expression.Identifier.of(column)
                : expressions.read(context.expression()));
    }

    List<Window.Definition> windows(SelectContext context) {
        return context.namedWindow()
                .stream()
                .map(named -> new Window.Definition(TreeReader.identifier(named.identifier()), window(named.window())))
                .toList();
    }

    Window over(OverContext context) {
        return context.window() != null ? window(context.window())
                : new Window(TreeReader.identifier(context.identifier()), true, List.of(), List.of(), null);
    }

    private Window window(WindowContext context) {
        if (context.orderElement().stream().anyMatch(by -> by.fill() != null)) {
            throw SyntaxErrors.notSupported("WITH FILL in a window");
        }
        return new Window(TreeReader.identifierOrNull(context.identifier()), false,
                expressions.list(context.expressionList()),
                context.orderElement().stream().map(this::orderBy).toList(),
                context.frame() == null ? null : frame(context.frame()));
    }

    private Window.Extent frame(FrameContext context) {
        if (context.GROUPS() != null) {
            throw SyntaxErrors.notSupported("The window frame GROUPS");
        }
        return new Window.Extent(context.RANGE() != null, edge(context.frameEdge(0)),
                context.BETWEEN() == null ? Window.Edge.CURRENT_ROW : edge(context.frameEdge(1)));
    }

    private Window.Edge edge(FrameEdgeContext context) {
        return context.CURRENT() != null ? Window.Edge.CURRENT_ROW
                : new Window.Edge(context.PRECEDING() != null ? Window.Side.PRECEDING : Window.Side.FOLLOWING,
                        expressions.orNull(context.aliasedExpression()));
    }

    /** The function that {@code name(…) RESPECT NULLS} means. */
    static String respectingNulls(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "first_value", "last_value" -> lower + "_respect_nulls";
            case "any", "any_value" -> "any_respect_nulls";
            case "anylast" -> "anyLast_respect_nulls";
            default -> throw SyntaxErrors.notSupported("RESPECT NULLS for the function " + name);
        };
    }

    /** The function that {@code name(…) IGNORE NULLS} means. Aggregate functions skip NULL anyway. */
    static String ignoringNulls(String name) {
        if (POSITIONAL.contains(name.toLowerCase(Locale.ROOT))) {
            throw SyntaxErrors.notSupported("IGNORE NULLS for the function " + name);
        }
        return name.replaceFirst("(_respect_nulls|RespectNulls)$", "");
    }
}
