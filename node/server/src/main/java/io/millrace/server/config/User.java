package io.millrace.server.config;

import java.util.Map;

/**
 * Somebody who may ask.
 *
 * @param settings of the user's profile, checked; a session starts with them
 */
public record User(Password password, Networks networks, Map<String, String> settings) {
    /** From everywhere, with the default profile. */
    public User(Password password) {
        this(password, Networks.ALL, Map.of());
    }

    public User {
        settings = Map.copyOf(settings);
    }

    /** Whether the profile forbids to change anything; a statement cannot lift that. */
    public boolean isReadOnly() {
        return !settings.getOrDefault("readonly", "0").equals("0");
    }
}
