package io.millrace.sql.rule;

import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.table.QueryContext;

/**
 * What a rule may use.
 *
 * @param context with the settings that hold at the node
 */
public record Rewrite(QueryContext context, ExpressionFactory expressions) {
    /** The same for what is below a SETTINGS clause. */
    Rewrite below(SettingsNode clause) {
        return new Rewrite(clause.below(context), expressions);
    }
}
