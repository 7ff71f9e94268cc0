package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keys that limit the size of drops. They give the defaults of the settings with the same names. A bad value is reported and not
 * refused, because earlier releases started with any value.
 */
record DropLimitKeys(SettingValues defaults, List<String> withoutEffect) {
    static DropLimitKeys parse(ConfigNode root) {
        SettingValues defaults = SettingValues.DEFAULTS;
        List<String> passedOver = new ArrayList<>();
        for (SettingKey<Long> key : List.of(QuerySettings.MAX_PARTITION_SIZE_TO_DROP,
                QuerySettings.MAX_TABLE_SIZE_TO_DROP)) {
            Optional<String> text = root.value(key.name());
            try {
                defaults = text.isEmpty() ? defaults : defaults.with(key, text.get());
            } catch (UserException e) {
                passedOver.add(key + " ('" + text.orElseThrow() + "' is not a number of bytes)");
            }
        }
        return new DropLimitKeys(defaults, List.copyOf(passedOver));
    }

    /** The profile, with these defaults where it has no value. */
    SettingValues under(SettingValues profile) {
        return defaults.with(profile);
    }
}
