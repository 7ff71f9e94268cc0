package io.millrace.sql.settings;

import java.util.function.Function;

/** One of the {@link QuerySettings}, whose values are read as a {@code T}. Immutable. */
public final class SettingKey<T> {
    private final KnownSetting setting;
    private final Function<String, T> reader;
    private final T defaultValue;

    /** @param reader takes a text that the setting's type has checked */
    SettingKey(KnownSetting setting, Function<String, T> reader) {
        this.setting = setting;
        this.reader = reader;
        this.defaultValue = reader.apply(setting.defaultText());
    }

    public String name() {
        return setting.name();
    }

    KnownSetting setting() {
        return setting;
    }

    T defaultValue() {
        return defaultValue;
    }

    T read(String text) {
        return reader.apply(text);
    }

    /** The name, for messages. */
    @Override
    public String toString() {
        return name();
    }
}
