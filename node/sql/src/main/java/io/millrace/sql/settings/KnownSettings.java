package io.millrace.sql.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All settings by name, read once. Immutable. */
public final class KnownSettings {
    private static final KnownSettings INSTANCE = load();
    /** Views of format level 4 may have any text for these. They must keep working. */
    private static final Set<String> ONCE_ANY_TEXT = Set.of("totals_mode", "join_default_strictness",
            "except_default_mode", "intersect_default_mode");

    private final Map<String, KnownSetting> byName;
    private final Map<String, String> defaults;

    private KnownSettings(Map<String, KnownSetting> byName, Map<String, String> defaults) {
        this.byName = Collections.unmodifiableMap(byName);
        this.defaults = Map.copyOf(defaults);
    }

    public static KnownSettings get() {
        return INSTANCE;
    }

    /** In order of name. */
    public Collection<KnownSetting> all() {
        return byName.values();
    }

    /** The default of each setting that a statement may look at, by name: of far fewer than there are. Copying it costs nothing. */
    public Map<String, String> defaults() {
        return defaults;
    }

    public boolean isKnown(String name) {
        return byName.containsKey(name);
    }

    public String defaultText(String name) {
        return find(name).defaultText();
    }

    /**
     * Checks one assignment.
     *
     * @return the value in its one spelling
     * @throws UserException UNKNOWN_SETTING (115) with the nearest names; NOT_IMPLEMENTED (48) for a known setting whose other
     *         values mean something this version does not do; the type's own codes for a malformed value
     */
    public String check(String name, String value) {
        KnownSetting setting = find(name);
        String canonical = setting.type().canonical(name, value);
        if (setting.effect() == KnownSetting.Effect.DEFAULT && !canonical.equalsIgnoreCase(setting.defaultText())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Setting " + name + " = '" + value
                    + "' is not supported: only its default '" + setting.defaultText() + "' is. "
                    + setting.description().replaceFirst("\\.$", ""));
        }
        return canonical;
    }

    /** A value in its one spelling, whether or not it is supported; that of an unknown setting as it is. @throws UserException when it is malformed */
    public String spelled(String name, String value) {
        KnownSetting setting = byName.get(name);
        if (setting == null) {
            return value;
        }
        if (ONCE_ANY_TEXT.contains(name) && setting.type() instanceof SettingType.OneOf(List<String> words)) {
            return words.stream().filter(value::equalsIgnoreCase).findFirst().orElse(value);
        }
        return setting.type().canonical(name, value);
    }

    /** @throws UserException UNKNOWN_SETTING (115) with the nearest names */
    public KnownSetting find(String name) {
        KnownSetting setting = byName.get(name);
        if (setting == null) {
            List<String> near = NearestNames.of(name, byName.keySet());
            throw new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "'" + (near.isEmpty()
                    ? ""
                    : ": Maybe you meant "
                            + near.stream().map(n -> "'" + n + "'").collect(Collectors.joining(",", "[", "]"))));
        }
        return setting;
    }

    /** What {@code settings.tsv} says of a setting counts, and {@code clickhouse.tsv} has the others. */
    private static KnownSettings load() {
        Map<String, KnownSetting> byName = new TreeMap<>();
        Map<String, String> defaults = new HashMap<>();
        for (KnownSetting setting : ClickHouseSettings.read(lines("clickhouse.tsv"), KnownSettings::type)) {
            byName.put(setting.name(), setting);
            if (setting.effect() == KnownSetting.Effect.HONOURED) {
                defaults.put(setting.name(), setting.defaultText());
            }
        }
        for (String line : lines("settings.tsv")) {
            String[] cell = line.split("\t", -1);
            KnownSetting.Effect effect = KnownSetting.Effect.valueOf(cell[3].toUpperCase(Locale.ROOT));
            byName.put(cell[0], new KnownSetting(cell[0], type(cell[1]), cell[2], effect, cell[4]));
            defaults.put(cell[0], cell[2]);
        }
        return new KnownSettings(byName, defaults);
    }

    private static List<String> lines(String name) {
        try (InputStream resource = KnownSettings.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IllegalStateException(name + " is missing from the jar");
            }
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SettingType type(String text) {
        BigInteger max = SettingType.Whole.UINT64_MAX;
        return switch (text) {
            case "Bool" -> new SettingType.Bool();
            case "UInt64", "Milliseconds" -> new SettingType.Whole(text, BigInteger.ZERO, max);
            case "NonZeroUInt64" -> new SettingType.Whole(text, BigInteger.ONE, max);
            case "Int64" ->
                new SettingType.Whole(text, BigInteger.valueOf(Long.MIN_VALUE), BigInteger.valueOf(Long.MAX_VALUE));
            case "Float", "Seconds" -> new SettingType.Real(text);
            case "Auto" -> new SettingType.Auto();
            case "String" -> new SettingType.Text(text);
            case "Char" -> new SettingType.Letter();
            case "Timezone" -> new SettingType.Zone();
            default -> {
                if (text.startsWith("Word:")) {
                    yield new SettingType.Text(text.substring(5));
                }
                if (!text.startsWith("Enum:")) {
                    throw new IllegalStateException("type " + text + " of a setting");
                }
                yield new SettingType.OneOf(List.of(text.substring(5).split(",", -1)));
            }
        };
    }
}
