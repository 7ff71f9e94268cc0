package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys that limit the size of drops. They give the defaults of the settings with the same names. A bad value is reported and not
 * refused, because earlier releases started with any value.
 */
record DropLimitKeys(Map<String, String> defaults, List<String> withoutEffect) {
    static DropLimitKeys parse(ConfigNode root) {
        Map<String, String> defaults = new LinkedHashMap<>();
        List<String> passedOver = new ArrayList<>();
        for (String key : List.of("max_partition_size_to_drop", "max_table_size_to_drop")) {
            root.value(key).ifPresent(text -> {
                try {
                    defaults.put(key, KnownSettings.get().check(key, text));
                } catch (UserException e) {
                    passedOver.add(key + " ('" + text + "' is not a number of bytes)");
                }
            });
        }
        return new DropLimitKeys(Map.copyOf(defaults), List.copyOf(passedOver));
    }

    /** The profile, with these defaults where it has no value. */
    Map<String, String> under(Map<String, String> profile) {
        Map<String, String> settings = new LinkedHashMap<>(profile);
        defaults.forEach(settings::putIfAbsent);
        return settings;
    }
}
