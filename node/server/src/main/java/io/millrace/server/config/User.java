package io.millrace.server.config;

import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Password;
import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.SettingValues;
import java.util.List;

/**
 * A user of the configuration.
 *
 * @param settings     of the user's profile; a session starts with them
 * @param certificates if there are any, they take the place of the password
 * @param database     the current one, unless the client names another
 */
public record User(Password password, Networks networks, SettingValues settings, List<LoginMethod> certificates,
        String database, UserGrants grants) {
    public User {
        certificates = List.copyOf(certificates);
    }

    /** Unrestricted. */
    public User(Password password, Networks networks, SettingValues settings) {
        this(password, networks, settings, List.of(), Catalog.DEFAULT_DATABASE, UserGrants.USUAL);
    }

    /** From everywhere, with the default profile. */
    public User(Password password) {
        this(password, Networks.ALL, SettingValues.DEFAULTS);
    }

    public Identity.Configured identity(String name) {
        return grants.identity(name);
    }

    /** Whether it needs neither a password nor a certificate. */
    public boolean isOpen() {
        return certificates.isEmpty() && password.isEmpty();
    }
}
