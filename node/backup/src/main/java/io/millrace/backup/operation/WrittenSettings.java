package io.millrace.backup.operation;

import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.SettingType;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The SETTINGS of a statement about backups, while they are read one by one. Owned by one call. */
final class WrittenSettings {
    private final String statement;
    private final Map<String, String> written;
    private final Set<String> known = new TreeSet<>();

    /** @param statement its first words, for messages */
    WrittenSettings(String statement, List<Setting> settings) {
        this.statement = statement;
        this.written = Settings.texts(settings);
    }

    /** Empty also for an empty text. */
    Optional<String> text(String name) {
        return value(name).filter(text -> !text.isEmpty());
    }

    boolean flag(String name, boolean otherwise) {
        return value(name).map(text -> SettingType.BOOL.canonical(name, text).equals("1")).orElse(otherwise);
    }

    /** Accepts flags that ask for what happens anyway, or that concern something that does not exist here. */
    void harmlessFlags(String... names) {
        for (String name : names) {
            var _ = flag(name, false);
        }
    }

    void harmless(String name, SettingType type) {
        var _ = value(name).map(text -> type.canonical(name, text));
    }

    /** Refuses any value but the default. */
    void onlyDefault(String name, SettingType type, String only, String why) {
        value(name).filter(text -> !type.canonical(name, text).equals(only)).ifPresent(text -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Setting " + name + " = '" + text + "' of " + statement + " is not supported: " + why);
        });
    }

    /** Call it last. Settings of queries may stand among the others; they have been applied to the statement. */
    void refuseUnknown() {
        for (String name : written.keySet()) {
            if (!known.contains(name) && !KnownSettings.get().isKnown(name)) {
                List<String> near = NearestNames.of(name, known);
                throw new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "' of " + statement
                        + (near.isEmpty() ? "" : ". Maybe you meant " + String.join(" or ", near)));
            }
        }
    }

    private Optional<String> value(String name) {
        known.add(name);
        return Optional.ofNullable(written.get(name));
    }
}
