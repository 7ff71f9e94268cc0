package io.millrace.sql.settings;

import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A value for every setting: the one that was set, or else the default. Only the former are held, so one of these costs as little to make
 * and to merge as a statement has settings. Methods that take a text throw as {@link KnownSettings#check} does, unless they say otherwise.
 * Immutable.
 */
public final class SettingValues {
    public static final SettingValues DEFAULTS = new SettingValues(Map.of());

    private final Map<String, String> texts;

    private SettingValues(Map<String, String> texts) {
        this.texts = Map.copyOf(texts);
    }

    /** From names and texts as a client or a file gives them. */
    public static SettingValues of(Map<String, String> texts) {
        Map<String, String> checked = new HashMap<>(texts);
        checked.replaceAll((name, text) -> KnownSettings.get().check(name, text));
        return new SettingValues(checked);
    }

    /** From texts that were checked before, perhaps by an earlier release. They are not checked again. */
    public static SettingValues ofChecked(Map<String, String> texts) {
        return new SettingValues(texts);
    }

    /**
     * From the clause of a subquery or a stored query. An unknown name is kept as a custom setting. A setting that can only have its
     * default is left out, because an earlier release may have stored another value. The word DEFAULT sets nothing. Throws as
     * {@link KnownSettings#spelled} does.
     */
    public static SettingValues ofLenient(List<Setting> clause) {
        KnownSettings known = KnownSettings.get();
        Map<String, String> texts = new HashMap<>();
        for (Setting setting : clause) {
            if (setting.value() != null && !known.isDefaultOnly(setting.name())) {
                texts.put(setting.name(), Profile.text(setting.name(), setting.value()));
            }
        }
        return new SettingValues(texts);
    }

    public <T> T get(SettingKey<T> key) {
        String text = texts.get(key.name());
        return text == null ? key.defaultValue() : key.read(text);
    }

    /** Whether it was set explicitly, even if to its default. */
    public boolean isSet(SettingKey<?> key) {
        return texts.containsKey(key.name());
    }

    /** Whether nothing is set. */
    public boolean isEmpty() {
        return texts.isEmpty();
    }

    public boolean isOn(FormatSetting setting) {
        return !text(setting).equals("0");
    }

    public String text(FormatSetting setting) {
        return texts.getOrDefault(setting.settingName(), setting.defaultText());
    }

    /** The value as it is written. */
    public String text(SettingKey<?> key) {
        return text(key.setting());
    }

    public String text(KnownSetting setting) {
        return texts.getOrDefault(setting.name(), setting.defaultText());
    }

    /** The values that were set, by name, for logs, system tables and durable formats. It may hold secrets. */
    public Map<String, String> texts() {
        return texts;
    }

    /** {@code base} with the format settings that were set. */
    public FormatSettings formats(FormatSettings base) {
        return base.with(texts);
    }

    public SettingValues with(SettingKey<?> key, String text) {
        return with(key.name(), text);
    }

    public SettingValues with(String name, String text) {
        return with(of(Map.of(name, text)));
    }

    /** With a SETTINGS clause or a SET. The word DEFAULT sets the setting's default, not the profile's value. */
    public SettingValues with(List<Setting> clause) {
        Map<String, String> later = new HashMap<>();
        for (Setting setting : clause) {
            later.put(setting.name(), setting.value() == null
                    ? KnownSettings.get().find(setting.name()).defaultText()
                    : KnownSettings.get().check(setting.name(), Settings.text(setting)));
        }
        return with(new SettingValues(later));
    }

    /** As {@link #with(List)}, for the clause of a stored definition: settings that can only have their default are left out. */
    public SettingValues withStored(List<Setting> clause) {
        return with(clause.stream().filter(setting -> !KnownSettings.get().isDefaultOnly(setting.name())).toList());
    }

    /** What is set in {@code later} wins. */
    public SettingValues with(SettingValues later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        Map<String, String> merged = new HashMap<>(texts);
        merged.putAll(later.texts);
        return new SettingValues(merged);
    }

    /** A copy in which the settings with these names are not set. */
    public SettingValues without(Predicate<String> names) {
        Map<String, String> kept = new HashMap<>(texts);
        kept.keySet().removeIf(names);
        return new SettingValues(kept);
    }

    /** A copy without secrets, which any user may see. */
    public SettingValues withoutSecrets() {
        return new SettingValues(SecretText.shown(texts));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SettingValues values && texts.equals(values.texts);
    }

    @Override
    public int hashCode() {
        return texts.hashCode();
    }

    /** What is set, in order of name and without secrets. */
    @Override
    public String toString() {
        return SecretText.shown(texts).toString();
    }
}
