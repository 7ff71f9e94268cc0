package io.millrace.server.login;

import io.millrace.api.http.Credentials;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.session.ClientFacts;
import io.millrace.server.config.User;
import io.millrace.server.login.Verdict.Known;
import io.millrace.server.login.Verdict.Refused;
import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authenticates clients against the current users. All interfaces of a node share one, so that they share its counts. Thread-safe.
 * A decision may wait for a slow hash, the name service or the issuer of tokens, so none is for event loops.
 */
public final class Authentication {
    private static final String PASSWORD = "password";
    private static final String CERTIFICATE = "ssl_certificate";
    private static final String TOKEN = "jwt";

    private final Supplier<Map<String, User>> configured;
    private final Supplier<Directory> directory;
    private final Function<String, Identity.Token> tokens;
    private final BooleanSupplier takesClientsForNodes;
    private final AuditTrail audit;
    private final InstantSource clock;
    private final Ticker ticker;
    private final WrongPasswords wrong;
    private final SlowPasswords passwords;
    private final RefusalLog log;
    private final Counter wrongTotal;

    /**
     * @param configured by name, asked at every decision
     * @param directory  asked for all other names; it may wait, and throw while the node does not know its users
     * @param tokens     says who a token names, or throws why it names nobody
     * @param takesClientsForNodes while it holds, a certificate gives more than any user has, so none logs in
     */
    public Authentication(Supplier<Map<String, User>> configured, Supplier<Directory> directory,
            Function<String, Identity.Token> tokens, BooleanSupplier takesClientsForNodes, AuditTrail audit,
            InstantSource clock, Ticker ticker, Meters meters) {
        this.configured = configured;
        this.directory = directory;
        this.tokens = tokens;
        this.takesClientsForNodes = takesClientsForNodes;
        this.audit = audit;
        this.clock = clock;
        this.ticker = ticker;
        this.wrong = new WrongPasswords(ticker);
        this.passwords = new SlowPasswords(new PasswordThrottle(wrong));
        this.log = new RefusalLog(ticker);
        this.wrongTotal = meters.counter("millrace_wrong_passwords_total",
                "Failed logins (wrong name, password, certificate, token or address) on any port.");
    }

    /**
     * @param beforeWaiting runs before a password waits for its turn, or a token perhaps for its issuer, to give back what others need meanwhile
     * @throws UserException if it cannot be decided now; the client may try again
     */
    public Verdict logIn(Offer offer, ClientFacts client, Runnable beforeWaiting) {
        Verdict verdict = decide(offer, client, beforeWaiting);
        if (verdict instanceof Known known) {
            audit.login(known.name(), known.method(), client);
        }
        return verdict;
    }

    /** Whether an open connection would still get in with what it offered, and as the same user. */
    public Verdict confirm(Known before, Offer offer, ClientFacts client) {
        Verdict verdict = decide(offer, client, () -> {});
        if (verdict instanceof Known known && !known.owner().equals(before.owner())) {
            return new Refused(failed(before.name() + ": Authentication failed: another user has this name now."
                    + " Connect again"), Duration.ZERO);
        }
        return verdict;
    }

    /** At the end of a connection that has logged in once for all its statements. */
    public void logOut(Known known, ClientFacts client) {
        audit.logout(known.name(), client);
    }

    private Verdict decide(Offer offer, ClientFacts client, Runnable beforeWaiting) {
        return switch (offer) {
            case Offer.Nothing nothing -> byNothing(nothing, client, beforeWaiting);
            case Offer.Named named -> byName(named, client, beforeWaiting);
            case Offer.Bearer bearer -> {
                beforeWaiting.run();
                yield byToken(bearer.token(), client);
            }
        };
    }

    private Verdict byNothing(Offer.Nothing offer, ClientFacts client, Runnable beforeWaiting) {
        User user = configured.get().get(Credentials.DEFAULT_USER);
        if (user != null && !user.password().isEmpty()) {
            return new Refused(new UserException(ErrorCode.REQUIRED_PASSWORD,
                    "Password required for user " + Credentials.DEFAULT_USER + ". " + offer.how()), Duration.ZERO);
        }
        return byName(new Offer.Named(new Credentials(Credentials.DEFAULT_USER, ""), offer.certificate()), client,
                beforeWaiting);
    }

    private Verdict byName(Offer.Named offer, ClientFacts client, Runnable beforeWaiting) {
        String name = offer.credentials().user();
        String password = offer.credentials().password();
        InetAddress from = client.address();
        User user = configured.get().get(name);
        Optional<Account> found = user != null ? Optional.of(Account.of(name, user))
                : directoryFor(offer.credentials(), from, beforeWaiting).users()
                        .get(name)
                        .map(stored -> Account.of(stored, Set.of(), clock.instant()));
        long startNs = ticker.nanoTime();
        // From a host that is not allowed, a user's passwords cannot even be tried.
        Account account = found.filter(each -> each.networks().contains(from)).orElse(null);
        if (account != null && account.isOpenTo(password)) {
            return account.provedBy("no_password");
        }
        boolean isByCertificate = password.isEmpty() && !offer.certificate().isEmpty();
        if (account != null && isByCertificate && account.methods().stream().anyMatch(offer.certificate()::satisfy)) {
            return takesClientsForNodes.getAsBoolean() ? refuseCertificate(name, client)
                    : account.provedBy(CERTIFICATE);
        }
        if (user != null && user.isOpen() && password.isEmpty() && user.networks().equals(Networks.THIS_MACHINE)) {
            audit.loginFailed(name, "no_password", client, "The user may connect only from the node's own machine");
            return new Refused(failed("User " + name
                    + " has no password, so it can connect only from the node's own machine, not from "
                    + from.getHostAddress() + ". Set users." + name + ".password in the node's configuration, or users."
                    + name + ".no_password to allow any address"), Duration.ZERO);
        }
        // Compared for an unknown user too, so that the timing reveals nothing.
        if (passwords.matches(account == null ? List.of() : account.secrets(), offer.credentials(), from, beforeWaiting)
                && account != null) {
            return account.provedBy(PASSWORD);
        }
        Duration delay = count(name, isByCertificate ? CERTIFICATE : PASSWORD, client,
                found.isEmpty() ? "There is no such user"
                        : account == null ? "The user may not connect from this address"
                                : "The password or certificate is wrong, or no longer valid");
        if (user != null) {
            var _ = directory(); // while the node starts, this name waits and fails like any other
        }
        return new Refused(failed(name + ": Authentication failed: password is incorrect, or there is no"
                + " user with such name, or the user may not connect from " + from.getHostAddress()
                + (isByCertificate ? " or with this certificate" : "")),
                // The delay begins with the attempt, which hides how long the user's hashes take.
                Duration.ofNanos(Math.max(0, delay.toNanos() - (ticker.nanoTime() - startNs))));
    }

    private Refused refuseCertificate(String name, ClientFacts client) {
        String reason = "Logins by certificate need a secret between the nodes. Set interserver_http_credentials, without"
                + " allow_empty, in the configuration of every node";
        audit.loginFailed(name, CERTIFICATE, client, reason);
        return new Refused(failed(name + ": Authentication failed. " + reason), Duration.ZERO);
    }

    /** This must take as long as a wrong password for a configured user. */
    private Directory directoryFor(Credentials offered, InetAddress from, Runnable beforeWaiting) {
        try {
            return directory();
        } catch (UserException e) {
            var _ = passwords.matches(List.of(), offered, from, beforeWaiting);
            var _ = wrong.delay(offered.user(), from);
            throw e;
        }
    }

    private Directory directory() {
        try {
            return directory.get();
        } catch (UserException e) {
            throw e.withDetail(". Until then, only users of its configuration can log in,"
                    + " with the right password");
        }
    }

    private Verdict byToken(String text, ClientFacts client) {
        Identity.Token token;
        try {
            token = tokens.apply(text);
        } catch (UserException e) {
            return new Refused(e, count("", TOKEN, client, String.valueOf(e.getMessage())));
        }
        String name = token.name();
        Directory known = directory();
        Optional<Account> account = known.users()
                .get(name)
                .map(stored -> Account.of(stored, token.roles(), clock.instant()));
        // Policies, profiles and quotas go by name, so a token must not take the name of another user or of a role.
        if (!configured.get().containsKey(name)) {
            if (account.isEmpty() && known.roles().get(name).isEmpty()) {
                return new Known(token, TOKEN, SettingValues.DEFAULTS, Catalog.DEFAULT_DATABASE);
            }
            if (account.isPresent() && account.get().has(UserClauses.MethodKind.JWT)
                    && account.get().networks().contains(client.address())) {
                return account.get().provedBy(TOKEN);
            }
        }
        String reason = name + ": Authentication failed: the token has the name of a role, or of a user who is not"
                + " IDENTIFIED WITH jwt, is no longer valid or may not connect from "
                + client.address().getHostAddress();
        return new Refused(failed(reason), count(name, TOKEN, client, reason));
    }

    /** @return how long the answer to this failure waits */
    private Duration count(String name, String method, ClientFacts client, String reason) {
        wrongTotal.increment();
        log.add(name, client.address());
        audit.loginFailed(name, method, client, reason);
        return wrong.delay(name, client.address());
    }

    private static UserException failed(String message) {
        return new UserException(ErrorCode.AUTHENTICATION_FAILED, message);
    }

    /** How often somebody was refused for a wrong name, password or address since the node's start. */
    public long wrongPasswordsTotal() {
        return wrongTotal.total();
    }
}
