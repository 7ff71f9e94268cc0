package io.millrace.database.system;

import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.MergeTreeSettings;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.settings.KnownSetting;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.SettingConstraint;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SettingsChange.Writability;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code system.settings}, {@code merge_tree_settings}, {@code macros}, {@code build_options}, {@code table_engines} and {@code one}. */
final class ServerTables {
    private ServerTables() {}

    static RowTable settings(NodeFacts node) {
        return new RowTable("settings", Disclosure.OPEN, """
                name String
                value String
                changed UInt8
                description String
                min Nullable(String)
                max Nullable(String)
                readonly UInt8
                type String
                default String
                is_obsolete UInt8
                """, (sink, scan) -> {
            SettingValues settings = node.profile().with(scan.context().settings());
            Profile profile = scan.context().profile();
            new TreeMap<>(settings.without(KnownSettings.get()::isKnown).texts())
                    .forEach((name, value) -> sink.row(name,
                            SecretText.shown(name, value), true, "", null, null, profile.is(name, Writability.CONST),
                            "Custom", "", false));
            for (KnownSetting s : KnownSettings.get().all()) {
                String value = settings.text(s);
                SettingConstraint bounds = profile.constraints().get(s.name());
                sink.row(s.name(), SecretText.shown(s.name(), value), !value.equals(s.defaultText()), s.description(),
                        bounds == null ? null : bounds.min(), bounds == null ? null : bounds.max(),
                        profile.is(s.name(), Writability.CONST),
                        s.type().text(), s.defaultText(), s.description().startsWith("Obsolete"));
            }
        });
    }

    /** What a MergeTree table may have in SETTINGS. */
    static RowTable mergeTreeSettings(String name, NodeFacts node) {
        return new RowTable(name, Disclosure.OPEN, """
                name String
                value String
                default String
                changed UInt8
                description String
                min Nullable(String)
                max Nullable(String)
                disallowed_values Array(String)
                readonly UInt8
                type String
                is_obsolete UInt8
                tier String
                effect String
                """, (sink, scan) -> {
            for (MergeTreeSettings.Known s : MergeTreeSettings.all()) {
                boolean isFixed = s.effect().equals("default");
                sink.row(s.name(), node.tableDefaults().getOrDefault(s.name(), s.defaultText()), s.defaultText(),
                        node.tableDefaults().containsKey(s.name()), s.description(),
                        isFixed ? s.defaultText() : null, isFixed ? s.defaultText() : null, List.of(), isFixed,
                        s.type(),
                        0, "Production", s.effect());
            }
        });
    }

    static RowTable macros(NodeFacts node) {
        return new RowTable("macros", Disclosure.GRANTED, """
                macro String
                substitution String
                """, (sink, scan) -> node.macros().forEach((macro, text) -> sink.row(macro, text)));
    }

    static RowTable buildOptions(NodeFacts node) {
        return new RowTable("build_options", Disclosure.GRANTED, """
                name String
                value String
                """, (sink, scan) -> {
            sink.row("JAVA_VERSION", System.getProperty("java.version"));
            sink.row("NODE", node.nodeName());
        });
    }

    static RowTable tableEngines() {
        return new RowTable("table_engines", Disclosure.OPEN, """
                name String
                supports_settings UInt8
                supports_sort_order UInt8
                supports_replication UInt8
                supports_deduplication UInt8
                supports_skipping_indices UInt8
                supports_projections UInt8
                supports_ttl UInt8
                """, (sink, scan) -> {
            Map<String, TableKind> kinds = new TreeMap<>(
                    Map.of("View", TableKind.VIEW, "MaterializedView", TableKind.MATERIALIZED_VIEW));
            for (EngineName name : EngineName.values()) {
                kinds.put(name.text(), name.kind());
            }
            kinds.forEach((name, kind) -> {
                int parts = kind.has(TableKind.Feature.PARTS) ? 1 : 0;
                sink.row(name, kind.has(TableKind.Feature.SETTINGS) ? 1 : 0, parts, parts, parts, parts, parts, parts);
            });
        });
    }

    static RowTable one() {
        return new RowTable("one", Disclosure.OPEN, "dummy UInt8", (sink, scan) -> sink.row(0));
    }
}
