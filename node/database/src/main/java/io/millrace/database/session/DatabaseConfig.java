package io.millrace.database.session;

import io.millrace.sql.settings.SettingValues;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;

/**
 * What statements need of the node's configuration, as it is at one moment.
 *
 * @param profile the settings of the default profile
 * @param userProfiles the settings of each user's own profile, by the user's name
 */
public record DatabaseConfig(String nodeName, ZoneId zone, Map<String, String> macros, Duration ddlTimeout,
        SettingValues profile, Map<String, SettingValues> userProfiles) {}
