package io.millrace.server.login;

import io.millrace.api.http.Credentials;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.access.credential.Networks;
import io.millrace.database.access.credential.Password;
import io.millrace.server.config.User;
import io.millrace.server.login.Verdict.Known;
import io.millrace.server.login.Verdict.Refused;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides who may come in, by the users of the moment. One for all faces of a node, so that they count together. Thread-safe. */
public final class Authentication {
    private final Supplier<Map<String, User>> users;
    private final SlowPasswords passwords = new SlowPasswords();
    private final WrongPasswords wrong;
    private final RefusalLog log;
    private final Counter wrongTotal;

    /** @param users by name, asked at every decision */
    public Authentication(Supplier<Map<String, User>> users, Ticker ticker, Meters meters) {
        this.users = users;
        this.wrong = new WrongPasswords(ticker);
        this.log = new RefusalLog(ticker);
        this.wrongTotal = meters.counter("millrace_wrong_passwords_total",
                "Failed logins (wrong name, password or address) on any port.");
    }

    /** As a node without a section {@code users}: user default, without a password, on this machine alone. */
    public static Authentication ofThisMachine() {
        Map<String, User> users = Map.of(Credentials.DEFAULT_USER,
                new User(Password.NONE, Networks.THIS_MACHINE, SettingValues.DEFAULTS));
        return new Authentication(() -> users, Ticker.SYSTEM, Meters.NONE);
    }

    /**
     * Some passwords take a while to check on purpose, so this is not for event loops.
     *
     * @param offered empty for somebody who gave neither name nor password: the default user, if that one has no password
     * @param how     to send one, for the message
     */
    public Verdict check(Optional<Credentials> offered, InetAddress from, String how) {
        return offered.map(credentials -> check(credentials, from)).orElseGet(() -> withoutCredentials(from, how));
    }

    private Verdict withoutCredentials(InetAddress from, String how) {
        User user = users.get().get(Credentials.DEFAULT_USER);
        return user == null || user.password().isEmpty()
                ? check(new Credentials(Credentials.DEFAULT_USER, ""), from)
                : new Refused(new UserException(ErrorCode.REQUIRED_PASSWORD,
                        "Password required for user " + Credentials.DEFAULT_USER + ". " + how), Duration.ZERO);
    }

    private Verdict check(Credentials offered, InetAddress from) {
        String name = offered.user();
        User user = users.get().get(name);
        // Compared also for a user there is not, so that time tells nothing.
        boolean isRight = passwords.matches(user == null ? slowest() : user.password(), offered.password());
        if (user != null && isRight) {
            if (user.networks().contains(from)) {
                return new Known(name, user);
            }
            if (user.networks().equals(Networks.THIS_MACHINE) && user.password().isEmpty()) {
                return new Refused(new UserException(ErrorCode.AUTHENTICATION_FAILED, "User " + name
                        + " has no password, so it can connect only from the node's own machine, not from "
                        + from.getHostAddress() + ". Set users." + name
                        + ".password in the node's configuration, or users."
                        + name + ".no_password to allow any address"), Duration.ZERO);
            }
        }
        wrongTotal.increment();
        log.add(name, from);
        return new Refused(new UserException(ErrorCode.AUTHENTICATION_FAILED, name
                + ": Authentication failed: password is incorrect, or there is no"
                + " user with such name, or the user may not connect from " + from.getHostAddress()
                + ". Users are defined in the users section of the node's configuration"), wrong.delay(name, from));
    }

    private Password slowest() {
        return users.get()
                .values()
                .stream()
                .map(User::password)
                .filter(Password::isSlow)
                .findAny()
                .orElse(Password.NONE);
    }

    /** How often somebody was refused for a wrong name, password or address since the node's start. */
    public long wrongPasswordsTotal() {
        return wrongTotal.total();
    }
}
