package io.millrace.sql.plan;

import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.Definer;
import io.millrace.sql.table.QueryContext;
import java.util.Optional;

/**
 * A query with a SETTINGS clause: its limits hold for what is below.
 *
 * @param definer of a view, as whom all below runs. It is then a barrier for the reader's conditions, like a {@link BarrierNode}
 */
public record SettingsNode(PlanNode input, SettingValues settings, Optional<Definer> definer) implements UnaryNode {
    public SettingsNode(PlanNode input, SettingValues settings) {
        this(input, settings, Optional.empty());
    }

    /** The context of the steps below. */
    public QueryContext below(QueryContext context) {
        return definer.map(context::inside).orElseGet(() -> context.withSettings(settings));
    }
}
