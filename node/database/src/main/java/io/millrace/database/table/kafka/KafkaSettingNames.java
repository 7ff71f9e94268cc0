package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.settings.KnownSetting;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Utf8;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which names the SETTINGS of a Kafka table may have: the table's own, and ClickHouse's settings of formats. Those of formats that
 * are not supported can have no effect, since the table itself is refused.
 */
public final class KafkaSettingNames {
    /** In {@code format-settings.txt}, a name with this suffix stands for all names with its prefix. */
    private static final String ANY = "*";
    private static final Set<String> OF_FORMATS = load();

    private KafkaSettingNames() {}

    /** Those that a table was made with. */
    public static List<String> of(TableEntry entry) {
        return KafkaDefinition.ownSettings(entry).stream().map(setting -> setting.name()).toList();
    }

    /** @throws UserException UNKNOWN_SETTING (115) with the nearest names */
    public static void require(Collection<String> names) {
        for (String name : names) {
            if (!isKnown(name)) {
                List<String> near = NearestNames.of(name, all());
                throw new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "' for storage Kafka"
                        + (near.isEmpty() ? ""
                                : near.stream().collect(Collectors.joining("','", ": Maybe you meant ['", "']"))));
            }
        }
    }

    private static boolean isKnown(String name) {
        return KafkaTableSettings.isKnown(name) || FormatSettings.isKnown(name) || OF_FORMATS.contains(name)
                || KnownSettings.get().isKnown(name) || OF_FORMATS.stream()
                        .anyMatch(each -> each.endsWith(ANY)
                                && name.startsWith(each.substring(0, each.length() - ANY.length())));
    }

    /** Those of {@code names} that ClickHouse knows and that change nothing here. */
    public static Set<String> withoutEffect(Collection<String> names) {
        Set<String> out = new TreeSet<>(names);
        out.removeIf(name -> FormatSettings.isKnown(name) || KafkaTableSettings.isKnown(name));
        return out;
    }

    private static Set<String> all() {
        Set<String> all = new TreeSet<>(KafkaTableSettings.names());
        Stream.of(FormatSetting.values()).map(FormatSetting::settingName).forEach(all::add);
        KnownSettings.get().all().stream().map(KnownSetting::name).forEach(all::add);
        OF_FORMATS.stream().filter(name -> !name.endsWith(ANY)).forEach(all::add);
        return all;
    }

    private static Set<String> load() {
        return Utf8.resource(KafkaSettingNames.class, "format-settings.txt")
                .lines()
                .filter(line -> !line.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }
}
