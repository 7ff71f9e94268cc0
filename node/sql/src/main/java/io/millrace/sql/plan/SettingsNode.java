package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.Map;

/** A query with a SETTINGS clause: its limits hold for what is below. */
public record SettingsNode(PlanNode input, Map<String, String> settings) implements PlanNode {
    public SettingsNode {
        settings = Map.copyOf(settings);
    }

    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }
}
