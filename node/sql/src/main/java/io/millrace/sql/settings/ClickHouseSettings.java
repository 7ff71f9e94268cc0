package io.millrace.sql.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Reads {@code clickhouse.tsv}: what this node does about the settings of ClickHouse that {@code settings.tsv} has no line for.
 * A line {@code = effect, description} holds for the lines {@code name, type, default} below it. In defaults, {@code \t} and
 * the like stand for their characters.
 */
final class ClickHouseSettings {
    private ClickHouseSettings() {}

    static List<KnownSetting> read(List<String> lines, Function<String, SettingType> types) {
        List<KnownSetting> settings = new ArrayList<>();
        String[] section = new String[0];
        for (String line : lines) {
            String[] cell = line.split("\t", -1);
            if (line.startsWith("= ")) {
                section = cell;
            } else {
                settings.add(new KnownSetting(cell[0], types.apply(cell[1]), cell[2].translateEscapes(),
                        KnownSetting.Effect.valueOf(section[0].substring(2).toUpperCase(Locale.ROOT)), section[1]));
            }
        }
        return settings;
    }
}
