package io.millrace.server.login;

import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** The outcome of a login attempt. */
public sealed interface Verdict {
    /**
     * The login has succeeded.
     *
     * @param method   how the user has authenticated, as after {@code IDENTIFIED WITH}
     * @param settings of the user's profile in the configuration
     * @param database the current one, unless the client names another
     */
    record Known(Identity identity, String method, SettingValues settings, String database) implements Verdict {
        public String name() {
            return identity.name();
        }

        /** The same at each login of a user, and never that of another user who has or had the name. */
        public String owner() {
            return switch (identity) {
                case Identity.Stored user -> "stored " + user.id();
                case Identity.Token user -> "token " + user.name();
                case Identity.Configured _,Identity.Node _ -> "configured " + name();
            };
        }

        /** Whether the profile in the configuration forbids to change anything. */
        public boolean isReadOnly() {
            return settings.get(QuerySettings.READONLY) != 0;
        }

        /**
         * Without rights: each statement resolves it.
         *
         * @param mayWrite whether the request is of a kind that may change something
         */
        public Principal principal(boolean mayWrite) {
            Principal principal = Principal.of(identity);
            return mayWrite && !isReadOnly() ? principal
                    : principal.readOnly("to make changes, use HTTP POST and a user that may write");
        }
    }

    /**
     * The login is refused.
     *
     * @param delay how long the answer has to wait, without holding a thread of a bounded pool
     */
    record Refused(UserException why, Duration delay) implements Verdict {}
}
