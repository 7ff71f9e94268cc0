package io.millrace.database.session;

import io.millrace.sql.settings.KnownSettings;
import java.util.Map;
import java.util.Optional;

/** Settings after profile, session, request and SETTINGS clause were merged; names are known ones. Immutable. */
public record EffectiveSettings(Map<String, String> values) {
    public EffectiveSettings {
        values = Map.copyOf(values);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** The value of a numeric setting, or its default. */
    public double number(String name) {
        return Double.parseDouble(text(name).orElseGet(() -> KnownSettings.get().defaultText(name)));
    }

    public boolean isOn(String name) {
        return number(name) != 0;
    }
}
