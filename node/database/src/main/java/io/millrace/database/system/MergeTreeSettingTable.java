package io.millrace.database.system;

import io.millrace.catalog.definition.MergeTreeSettings;
import java.util.List;

/** {@code system.merge_tree_settings}: what a MergeTree table may have in SETTINGS. */
final class MergeTreeSettingTable {
    private MergeTreeSettingTable() {}

    static RowTable of(String name, NodeFacts node) {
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
}
