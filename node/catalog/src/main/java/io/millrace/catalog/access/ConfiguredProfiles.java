package io.millrace.catalog.access;

import io.millrace.sql.settings.CustomSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * The section {@code profiles} of the configuration.
 *
 * @param ofUser the name of each configured user's profile
 */
public record ConfiguredProfiles(Map<String, ProfileElements> byName, Map<String, String> ofUser,
        CustomSettings custom) {
    /** Every user begins with it. It exists also if nobody has written it. */
    public static final String DEFAULT = "default";
    public static final ConfiguredProfiles NONE = new ConfiguredProfiles(Map.of(), Map.of(), CustomSettings.DEFAULT);

    public ConfiguredProfiles {
        Map<String, ProfileElements> all = new HashMap<>(byName);
        all.putIfAbsent(DEFAULT, ProfileElements.NONE);
        byName = Map.copyOf(all);
        ofUser = Map.copyOf(ofUser);
    }
}
