package io.millrace.database.ddl;

import static io.millrace.database.ddl.LaterFeature.fifth;

import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Window;
import java.util.List;
import java.util.stream.Stream;

/** The clauses of queries that older format levels lack. */
final class LaterClauses {
    private LaterClauses() {}

    /** Called for every record of a statement's syntax tree, at any depth. */
    static Stream<LaterFeature> of(Record node) {
        return switch (node) {
            case FromItem.Table table -> LaterSystemTables.of(table.name());
            case Expression.Aliased named when named.expression() instanceof Expression.Lambda
                    && named.alias().equalsIgnoreCase("grouping") && !named.alias().equals("grouping") ->
                LaterFeature.newest("a lambda named " + named.alias());
            case Window _ -> fifth("a window");
            case Query.Fill _ -> fifth("WITH FILL");
            case Query.Select select when select.qualify() != null -> fifth("QUALIFY");
            case Query.Select select when select.withTies() -> fifth("WITH TIES");
            case Query.GroupBy by when by.withTotals() -> fifth("WITH TOTALS");
            case Query.GroupBy by when by.hasSets() -> fifth(by.kind().name().replace('_', ' '));
            case Setting setting when isNew(setting) -> fifth("the setting " + setting.name());
            default -> LaterSources.of(node);
        };
    }

    /** Level 4 takes these settings only with their defaults. */
    private static boolean isNew(Setting setting) {
        String released = switch (setting.name()) {
            case "extremes", "group_by_use_nulls" -> "0";
            case "use_with_fill_by_sorting_prefix" -> "1";
            case "totals_mode" -> "after_having_exclusive";
            default -> null;
        };
        return released != null && Settings.texts(List.of(setting))
                .values()
                .stream()
                .anyMatch(value -> !KnownSettings.get().spelled(setting.name(), value).equals(released));
    }
}
