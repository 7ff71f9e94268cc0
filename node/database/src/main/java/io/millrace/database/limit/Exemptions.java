package io.millrace.database.limit;

import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.Locale;
import java.util.Set;

/** The statements that run at a limit, because they show it or make room. */
public final class Exemptions {
    private static final Set<String> OF_QUOTAS = Set.of("one", "quotas", "quota_limits", "quota_usage", "quotas_usage");

    private Exemptions() {}

    /** As in ClickHouse, that includes a SELECT without a table, which drivers send when they connect. */
    static boolean isFreeOfQuotas(Statement statement) {
        return switch (statement) {
            case Statement.Kill _,AccessStatement.DefineQuota _,ShowAccess _ -> true;
            case AccessStatement.DropEntities drop -> drop.kind() == AccessKind.QUOTA;
            default -> readsOnly(statement, OF_QUOTAS) || isProcessList(statement);
        };
    }

    /** Whether it runs although its user has too many statements or sessions. */
    public static boolean makesRoom(Statement statement) {
        return statement instanceof Statement.Kill || isProcessList(statement);
    }

    private static boolean isProcessList(Statement statement) {
        return (statement instanceof Statement.ShowOther show && show.subject() == Statement.ShowSubject.PROCESSLIST)
                || readsOnly(statement, Set.of("processes"));
    }

    private static boolean readsOnly(Statement statement, Set<String> systemTables) {
        if (!(statement instanceof Statement.SelectStatement(Query.Select select))) {
            return false;
        }
        boolean isOfThem = select.from() == null ? systemTables.contains("one")
                : select.from() instanceof FromItem.Table table && "system".equals(table.name().database())
                        && systemTables.contains(table.name().name());
        return isOfThem && !SyntaxTrees.any(SyntaxTrees.components(select), Exemptions::mayReadTable);
    }

    /** A subquery, or {@code x IN table} in any of its spellings. */
    private static boolean mayReadTable(Record node) {
        return node instanceof Query || (node instanceof Expression.FunctionCall call && call.arguments().size() == 2
                && call.name().toLowerCase(Locale.ROOT).matches("(global)?(not)?(null)?in.*"));
    }
}
