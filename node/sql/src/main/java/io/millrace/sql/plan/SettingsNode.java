package io.millrace.sql.plan;

import io.millrace.sql.settings.SettingValues;

/** A query with a SETTINGS clause: its limits hold for what is below. */
public record SettingsNode(PlanNode input, SettingValues settings) implements UnaryNode {}
