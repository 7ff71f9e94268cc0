package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Functions whose value depends on the node. Over a spread table, each row gets that of its shard. */
public final class NodeValues {
    private static final Set<String> NAMES = Set.of("hostName", "fqdn", "displayName", "uptime", "version", "getMacro",
            "shardNum", "shardCount");
    private static final Pattern CALL = Pattern.compile("(\\w+)\\(('(?:[^'\\\\]|\\\\.)*+')?\\)");

    private NodeValues() {}

    /** Whether it is SQL that {@link #of} could have sent to the shards. A column can have any name, and none may pass for SQL. */
    public static boolean isCall(String sql) {
        Matcher call = CALL.matcher(sql);
        return call.matches() && NAMES.contains(call.group(1));
    }

    /** @param here the call's value on this node */
    static Bound of(String function, List<Bound> arguments, Bound here, SelectScope scope) {
        if (!NAMES.contains(function) || !(here instanceof Bound.Constant)) {
            return here;
        }
        SpreadSelect spread = scope.isBesideTable() ? null : scope.spread();
        if (spread == null) {
            scope.analyzer().noteOwnValue();
            return function.startsWith("shard") && readsOneShard(scope) ? number(1) : here;
        }
        String macro = arguments.isEmpty() ? ""
                : SqlText.string(Lookups.text(Expression.FunctionCall.of(function), arguments.getFirst()));
        return function.equals("shardCount") ? number(spread.shardCount())
                : spread.ownValue(function + "(" + macro + ")", here);
    }

    /** On a cluster of one shard, a Distributed table is read like its destination. */
    private static boolean readsOneShard(SelectScope scope) {
        return scope.from()
                .tables()
                .stream()
                .limit(1)
                .anyMatch(
                        table -> table.column(TableSpread.SHARD_NUMBER).filter(column -> !column.inStar()).isPresent());
    }

    private static Bound number(int value) {
        return Bound.Constant.of(NumberType.UINT32, value);
    }
}
