package io.millrace.server.login;

import io.millrace.server.config.User;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** What became of somebody who wants to come in. */
public sealed interface Verdict {
    /** They may: who it is, by name, and what holds for them. */
    record Known(String name, User user) implements Verdict {}

    /**
     * They may not.
     *
     * @param delay how long the answer has to wait, without holding a thread of which there are few
     */
    record Refused(UserException why, Duration delay) implements Verdict {}
}
