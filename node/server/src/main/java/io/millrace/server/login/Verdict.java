package io.millrace.server.login;

import io.millrace.server.config.User;
import io.millrace.sql.access.Principal;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** What became of somebody who wants to come in. */
public sealed interface Verdict {
    /** They may: who it is, by name, and what holds for them. */
    record Known(String name, User user) implements Verdict {
        /** @param mayWrite whether the request is of a kind that may change something */
        public Principal principal(boolean mayWrite) {
            Principal principal = Principal.of(name);
            return mayWrite && !user.isReadOnly() ? principal
                    : principal.readOnly("to make changes, use HTTP POST and a user that may write");
        }
    }

    /**
     * They may not.
     *
     * @param delay how long the answer has to wait, without holding a thread of which there are few
     */
    record Refused(UserException why, Duration delay) implements Verdict {}
}
