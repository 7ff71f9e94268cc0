package io.millrace.database.statement;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the depth and size of a statement's syntax tree. As in ClickHouse, a list of nodes is a node too, and an array or tuple of
 * literals is one node. Used once.
 */
final class SyntaxLimits {
    private final SettingValues settings;
    private int deepest;
    private long elements;

    private SyntaxLimits(SettingValues settings) {
        this.settings = settings;
    }

    static void check(Statement statement, SettingValues settings) {
        if (Stream.of(QuerySettings.MAX_PARSER_DEPTH, QuerySettings.MAX_AST_DEPTH, QuerySettings.MAX_AST_ELEMENTS)
                .allMatch(limit -> settings.get(limit) == 0)) {
            return;
        }
        SyntaxLimits tree = new SyntaxLimits(settings);
        tree.measure(statement, 1);
        tree.require(tree.deepest, QuerySettings.MAX_PARSER_DEPTH, ErrorCode.TOO_DEEP_RECURSION, "levels");
        tree.require(tree.deepest, QuerySettings.MAX_AST_DEPTH, ErrorCode.TOO_DEEP_AST, "levels");
        tree.require(tree.elements, QuerySettings.MAX_AST_ELEMENTS, ErrorCode.TOO_BIG_AST, "elements");
    }

    private void measure(@Nullable Object tree, int depth) {
        if (!isNode(tree)) {
            return;
        }
        deepest = Math.max(deepest, depth);
        elements++;
        if (tree instanceof List<?> list) {
            list.forEach(element -> measure(element, depth + 1));
        } else if (tree instanceof Record node && !isLiteral(node)) {
            SyntaxTrees.components(node).forEach(component -> measure(component, depth + 1));
        }
    }

    /** Settings do not count, so that SET can always lift a limit again. */
    private static boolean isNode(@Nullable Object tree) {
        return tree instanceof List<?> list ? list.stream().anyMatch(SyntaxLimits::isNode)
                : tree instanceof Record && !(tree instanceof Setting);
    }

    private static boolean isLiteral(Object node) {
        return switch (node) {
            case Expression.ArrayExpression array -> array.elements().stream().allMatch(SyntaxLimits::isLiteral);
            case Expression.TupleExpression tuple -> tuple.elements().stream().allMatch(SyntaxLimits::isLiteral);
            default -> node instanceof Literal;
        };
    }

    private void require(long count, SettingKey<Long> limit, ErrorCode code, String what) {
        long most = settings.get(limit);
        if (most > 0 && count > most) {
            throw new UserException(code, "The syntax tree of the statement has " + count + " " + what + ", maximum: "
                    + most + " (see " + limit + ")");
        }
    }
}
