package io.millrace.catalog.definition;

import io.millrace.sql.settings.SettingType;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.text.SizeSyntax;
import io.millrace.values.text.Utf8;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The settings that a MergeTree table may have: all of ClickHouse's. Those that take effect are the {@link TableSetting}s, and the
 * others are read once from {@code merge_tree_settings.tsv}. Most of these tune; they are kept and change nothing. Where another value
 * than the default could change an answer, it is refused.
 */
public final class MergeTreeSettings {
    private static final Map<String, Known> ALL = load();

    /**
     * One setting.
     *
     * @param effect {@code hint}: any value is taken; {@code default}: only the default is; {@code honoured}
     */
    public record Known(String name, String type, String defaultText, String effect, String description) {}

    private MergeTreeSettings() {}

    /** In order of name. */
    public static List<Known> all() {
        return List.copyOf(ALL.values());
    }

    /** @throws UserException UNKNOWN_SETTING (115), NOT_IMPLEMENTED (48), BAD_ARGUMENTS (36) */
    static void check(Map<String, String> settings) {
        settings.forEach(MergeTreeSettings::check);
        if (settings.containsKey("storage_policy") && !settings.getOrDefault("disk", "").isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A table can have the setting storage_policy or disk, but not both");
        }
    }

    private static void check(String name, String value) {
        Known known = ALL.get(name);
        if (known == null) {
            List<String> near = NearestNames.of(name, ALL.keySet());
            throw new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "': for storage MergeTree"
                    + (near.isEmpty() ? "" : ". Maybe you meant " + near));
        }
        if (!isOfType(known.type(), value)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Setting " + name + " of a MergeTree table is of type " + known.type() + ", not '" + value + "'");
        }
        if (known.effect().equals("default") && !known.defaultText().equals(value)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Setting " + name + " = '" + value
                    + "' of a MergeTree table is not supported: " + known.description());
        }
    }

    /** A size such as {@code '10Mi'} is stored as a number, which every release reads. */
    static Setting inDigits(Setting setting) {
        Known known = ALL.get(setting.name());
        if (known != null && known.type().endsWith("UInt64") && setting.value() instanceof Literal.StringLiteral size
                && SizeSyntax.TABLE_SETTING.parse(size.value()).isPresent()) {
            SettingType type = new SettingType.Whole(known.type(), BigInteger.ZERO, BigInteger.valueOf(Long.MAX_VALUE));
            return new Setting(setting.name(),
                    new Literal.IntegerLiteral(new BigInteger(type.canonical(setting.name(), size.value()))));
        }
        return setting;
    }

    private static boolean isOfType(String type, String value) {
        return switch (type) {
            case "Bool" -> Set.of("0", "1", "true", "false").contains(value);
            case "UInt64", "Seconds", "Milliseconds" -> value.matches("\\d{1,20}");
            case "NonZeroUInt64" -> value.matches("\\d{1,20}") && !value.matches("0+");
            case "Int64" -> value.matches("-?\\d{1,19}");
            case "Float" -> value.matches("\\d+(\\.\\d*)?([eE][-+]?\\d+)?");
            default -> true;
        };
    }

    private static Map<String, Known> load() {
        Map<String, Known> all = new TreeMap<>();
        String text = Utf8.resource(MergeTreeSettings.class, "merge_tree_settings.tsv");
        for (String line : text.lines().toList()) {
            String[] cell = line.split("\t", -1);
            all.put(cell[0], new Known(cell[0], cell[1], cell[2], cell[3], cell[4]));
        }
        for (TableSetting setting : TableSetting.values()) {
            if (all.put(setting.settingName(), setting.known()) != null) {
                throw new IllegalStateException(setting + " is declared twice; remove it from merge_tree_settings.tsv");
            }
        }
        return Collections.unmodifiableMap(all);
    }
}
