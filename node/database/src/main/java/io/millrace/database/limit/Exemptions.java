package io.millrace.database.limit;

import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.TypeName;
import java.util.List;
import java.util.Set;

/** The statements that still run when a limit is reached, because they show the usage or free capacity. */
public final class Exemptions {
    private static final Set<String> OF_QUOTAS = Set.of("one", "quotas", "quota_limits", "quota_usage", "quotas_usage");
    private static final Set<String> CHEAP_CALLS = Set.of("equals", "notEquals", "less", "lessOrEquals", "greater",
            "greaterOrEquals", "like", "notLike", "ilike", "notILike", "and", "or", "not", "count", "COUNT", "sum",
            "min", "max");

    private Exemptions() {}

    /** As in ClickHouse, that includes a SELECT without a table, which drivers send when they connect. */
    static boolean isFreeOfQuotas(Statement statement, SettingValues settings) {
        return switch (statement) {
            case AccessStatement.DefineQuota _,ShowAccess _ -> true;
            case AccessStatement.DropEntities drop -> drop.kind() == AccessKind.QUOTA;
            default -> isPlainSelect(statement, OF_QUOTAS, settings) || makesRoom(statement, settings);
        };
    }

    /** Whether it runs although its user has too many statements or sessions. */
    public static boolean makesRoom(Statement statement, SettingValues settings) {
        return switch (statement) {
            case Statement.Kill kill -> isPlain(kill, settings);
            case Statement.ShowOther show ->
                show.subject() == Statement.ShowSubject.PROCESSLIST && isPlain(show, settings);
            default -> isPlainSelect(statement, Set.of("processes"), settings);
        };
    }

    private static boolean isPlainSelect(Statement statement, Set<String> systemTables, SettingValues settings) {
        if (!(statement instanceof Statement.SelectStatement(Query.Select select))) {
            return false;
        }
        boolean isOfThem = select.from() == null ? systemTables.contains("one")
                : select.from() instanceof FromItem.Table table && "system".equals(table.name().database())
                        && systemTables.contains(table.name().name());
        return isOfThem && isPlain(select, settings);
    }

    /**
     * Whether it reads no other table, and costs no more than its text is long. The allowed syntax is listed, because there is much that is
     * not: a user's function or a table filter may have a subquery, and {@code range} or WITH FILL make rows out of nothing.
     */
    private static boolean isPlain(Record root, SettingValues settings) {
        return settings.get(QuerySettings.ADDITIONAL_TABLE_FILTERS).equals("{}")
                && !SyntaxTrees.any(SyntaxTrees.components(root), node -> !isCheap(node));
    }

    private static boolean isCheap(Record node) {
        return switch (node) {
            case Literal _,Expression.Identifier _,Expression.Asterisk _,Expression.Aliased _ -> true;
            case Expression.TupleExpression _,Expression.ArrayExpression _ -> true;
            case Expression.QueryParameter _,TypeName _ -> true;
            case FromItem.Table _,QualifiedName _,Query.OrderBy _,Statement.ShowFilter _,Setting _ -> true;
            case Query.GroupBy groups -> !groups.hasSets();
            case Expression.FunctionCall(String name, var _, List<Expression> arguments) -> CHEAP_CALLS.contains(name)
                    || (arguments.isEmpty() && BuiltInFunctions.registry().find(name) != null)
                    || ((name.equals("in") || name.equals("notIn")) && arguments.size() == 2
                            && !SyntaxTrees.any(arguments.getLast(), Exemptions::mayNameTable));
            default -> false;
        };
    }

    private static boolean mayNameTable(Record node) {
        return node instanceof Expression.Identifier
                || (node instanceof Expression.QueryParameter parameter
                        && parameter.type().name().equals("Identifier"));
    }
}
