package io.millrace.server.config;

import io.millrace.database.access.credential.Networks;
import io.millrace.database.access.credential.Password;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;

/**
 * Somebody who may ask.
 *
 * @param settings of the user's profile; a session starts with them
 */
public record User(Password password, Networks networks, SettingValues settings) {
    /** From everywhere, with the default profile. */
    public User(Password password) {
        this(password, Networks.ALL, SettingValues.DEFAULTS);
    }

    /** Whether the profile forbids to change anything; a statement cannot lift that. */
    public boolean isReadOnly() {
        return settings.get(QuerySettings.READONLY) != 0;
    }
}
