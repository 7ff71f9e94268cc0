package io.millrace.catalog.access;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Resolves principals against the node's present directory, and remembers their rights until access changes. Any thread. */
public final class Principals {
    /** Tokens and SET ROLE can make any number of principals. */
    private static final int MAX_REMEMBERED = 10_000;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(10);

    private final Supplier<Directory> directory;
    private final Supplier<AccessConfig> config;
    private final BooleanSupplier isCurrent;
    private final Ticker ticker;
    private final InstantSource clock;
    private final Ownership ownership;
    private volatile Known known;

    private record Asked(Identity identity, Optional<Set<String>> chosenRoles) {}

    private record Known(Directory directory, AccessConfig config, Resolution resolution,
            Map<Asked, Principal> resolved) {
        Known(Directory directory, AccessConfig config, Ownership ownership) {
            this(directory, config, new Resolution(directory, config, ownership),
                    new ConcurrentHashMap<>());
        }
    }

    /** @param isCurrent false while the node has yet to apply statements that it has missed */
    public Principals(Supplier<Directory> directory, Supplier<AccessConfig> config, BooleanSupplier isCurrent,
            Ticker ticker, InstantSource clock) {
        this(directory, config, isCurrent, ticker, clock, Ownership.NONE);
    }

    public Principals(Supplier<Directory> directory, Supplier<AccessConfig> config, BooleanSupplier isCurrent,
            Ticker ticker, InstantSource clock, Ownership ownership) {
        this.ownership = ownership;
        this.known = new Known(Directory.EMPTY, AccessConfig.NONE, ownership);
        this.directory = directory;
        this.config = config;
        this.isCurrent = isCurrent;
        this.ticker = ticker;
        this.clock = clock;
    }

    /** For a node that has no configuration and misses no statement. */
    public static Principals of(Supplier<Directory> directory) {
        return new Principals(directory, () -> AccessConfig.NONE, () -> true, Ticker.SYSTEM, InstantSource.system());
    }

    /** The same for a directory that is not in force. */
    public Principals under(Directory other) {
        return new Principals(() -> other, config, isCurrent, ticker, clock, ownership);
    }

    public Directory directory() {
        return directory.get();
    }

    public AccessConfig config() {
        return config.get();
    }

    public Profiles profiles() {
        return new Profiles(config().profiles(), directory());
    }

    /** See {@link Resolution#resolve}. Never blocks. */
    public Principal resolve(Principal principal) {
        Known now = known();
        Asked asked = new Asked(principal.identity(), principal.chosenRoles());
        Principal resolved = now.resolved().get(asked);
        if (resolved == null) {
            resolved = now.resolution().resolve(principal);
            if (now.resolved().size() >= MAX_REMEMBERED) {
                now.resolved().clear();
            }
            now.resolved().put(asked, resolved);
        }
        return new Principal(resolved.identity(), principal.chosenRoles(), resolved.rights(),
                principal.readOnlyReason());
    }

    /**
     * The same for a new statement of a client, whose login may have ended since. It may wait, see {@link #awaitCurrent}.
     *
     * @throws UserException also AUTHENTICATION_FAILED (516)
     */
    public Principal admit(Principal principal) {
        if (!principal.isUnrestricted()) {
            awaitCurrent();
        }
        Principal resolved = resolve(principal);
        Instant now = clock.instant();
        if (resolved.identity() instanceof Identity.Token token && !now.isBefore(token.expiresAt())) {
            throw ended(resolved, "The token has expired");
        }
        if (resolved.identity() instanceof Identity.Stored stored) {
            if (config().users().containsKey(stored.name())) {
                throw ended(resolved, "A user of the configuration has taken this name");
            }
            if (directory().user(stored)
                    .stream()
                    .flatMap(user -> user.methods().stream())
                    .noneMatch(method -> method.isValidAt(now))) {
                throw ended(resolved, "The time of VALID UNTIL has passed");
            }
        }
        return resolved;
    }

    private static UserException ended(Principal principal, String why) {
        return new UserException(ErrorCode.AUTHENTICATION_FAILED,
                principal.user() + ": Authentication failed. " + why);
    }

    /**
     * A user of the configuration or else a stored one, resolved with its default roles. Never the node. Never blocks.
     *
     * @throws UserException UNKNOWN_USER (192)
     */
    public Principal definer(String name) {
        return resolve(named(name, directory()));
    }

    /** The same in another directory, such as the one that a statement would make. */
    public Principal definer(String name, Directory other) {
        return new Resolution(other, config(), ownership).resolve(named(name, other));
    }

    private Principal named(String name, Directory among) {
        return Principal.of(Optional.<Identity> ofNullable(config().users().get(name))
                .or(() -> among.users().get(name).map(user -> new Identity.Stored(user.id(), name)))
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_USER,
                        "There is no user " + SqlText.quotedIdentifier(name))));
    }

    /** Those that SET ROLE may choose from. */
    public Set<String> grantedRoles(Principal principal) {
        return known().resolution().directGrants(principal.identity()).roles().keySet();
    }

    /** False while the directory may still have passwords and grants that were taken away in the node's absence. Never blocks. */
    public boolean isCurrent() {
        return isCurrent.getAsBoolean();
    }

    /** @throws UserException TIMEOUT_EXCEEDED (159) if it is not {@link #isCurrent} within a few seconds */
    public void awaitCurrent() {
        if (isCurrent()) {
            return;
        }
        Deadline deadline = Deadline.after(ticker, CATCH_UP_TIMEOUT);
        if (!Retry.every(CATCH_UP_PAUSE).await(deadline, this::isCurrent, () -> {})) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "This node is catching up with the cluster's"
                    + " users and grants, so nothing was run. Try again, or use another node");
        }
    }

    @SuppressWarnings("ReferenceEquality") // a change makes a new directory, and comparing two would cost more than it saves
    private Known known() {
        Directory present = directory();
        AccessConfig configured = config();
        Known last = known;
        if (last.directory() != present || last.config().profiles() != configured.profiles()
                || last.config().readsWithoutPolicy() != configured.readsWithoutPolicy()) {
            last = new Known(present, configured, ownership);
            known = last;
        }
        return last;
    }
}
