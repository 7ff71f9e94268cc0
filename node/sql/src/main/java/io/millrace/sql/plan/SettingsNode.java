package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import io.millrace.sql.settings.SettingValues;
import java.util.List;

/** A query with a SETTINGS clause: its limits hold for what is below. */
public record SettingsNode(PlanNode input, SettingValues settings) implements PlanNode {
    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }
}
