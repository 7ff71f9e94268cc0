package io.millrace.catalog.access;

import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.access.RowFilters;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives principals the rights that they have in one directory. Depends on nothing else. Any thread. */
public final class Resolution {
    private final Directory directory;
    private final Map<String, Identity.Configured> configured;
    private final boolean readsWithoutPolicy;
    private final PolicyIndex policies;
    private final Profiles profiles;
    private final Ownership ownership;

    /** For questions about grants on names, which need no catalog. */
    public Resolution(Directory directory, AccessConfig config) {
        this(directory, config, Ownership.NONE);
    }

    Resolution(Directory directory, AccessConfig config, Ownership ownership) {
        this.ownership = ownership;
        this.profiles = new Profiles(config.profiles(), directory);
        this.directory = directory;
        this.configured = config.users();
        this.readsWithoutPolicy = config.readsWithoutPolicy();
        this.policies = new PolicyIndex(directory.policies(), this::resolve);
    }

    /**
     * A chosen role that is not granted any more counts for nothing. A user that was renamed gets its new name.
     *
     * @throws UserException UNKNOWN_USER (192) if the user was dropped
     */
    public Principal resolve(Principal principal) {
        if (principal.isNode()) {
            return principal.with(Rights.ALL);
        }
        Identity identity = principal.identity();
        NameSet defaults = NameSet.ALL;
        if (identity instanceof Identity.Stored stored) {
            StoredUser user = require(stored);
            identity = new Identity.Stored(user.id(), user.name(), stored.tokenRoles());
            defaults = user.defaultRoles();
        }
        DirectGrants own = directGrants(identity);
        Set<String> byDefault = new TreeSet<>(own.roles().keySet());
        byDefault.removeIf(Predicate.not(defaults::contains));
        if (identity instanceof Identity.Stored stored) {
            stored.tokenRoles().stream().filter(own.roles()::containsKey).forEach(byDefault::add);
        }
        Set<String> current = new TreeSet<>(principal.chosenRoles().orElse(byDefault));
        current.retainAll(own.roles().keySet());
        Set<String> enabled = directory.rolesWithin(current);

        Grants grants = own.grants();
        Set<String> administered = administered(own).filter(current::contains).collect(Collectors.toSet());
        for (String name : enabled) {
            DirectGrants held = directory.roles().get(name).orElseThrow().directGrants();
            grants = grants.plus(held.grants());
            administered(held).forEach(administered::add);
        }
        RowFilters filters = filters(identity.name(), enabled, grants, principal.isUnrestricted());
        return new Principal(identity, principal.chosenRoles(),
                new Rights(grants, filters, current, enabled, byDefault, administered, profiles.of(identity, enabled),
                        ownership),
                principal.readOnlyReason());
    }

    /** With its default roles. One that is gone, or that was only in a token, may read nothing. */
    public Principal resolve(PolicyDefiner definer) {
        Optional<Identity> identity = switch (definer) {
            case PolicyDefiner.Node _ -> Optional.of(Principal.NODE.identity());
            case PolicyDefiner.Stored(Identity.Stored user) -> directory.user(user).map(_ -> user);
            case PolicyDefiner.Configured(String name) -> Optional.ofNullable(configured.get(name));
            case PolicyDefiner.Token _ -> Optional.empty();
        };
        return identity.map(found -> resolve(Principal.of(found)))
                .orElseGet(() -> Principal
                        .of(new Identity.Configured(definer.title(directory), Grants.NONE, Set.of(), false)));
    }

    /** With only those roles that exist. */
    DirectGrants directGrants(Identity identity) {
        return switch (identity) {
            case Identity.Node _ -> DirectGrants.NONE.with(Grants.ALL);
            case Identity.Configured user -> plus(DirectGrants.NONE.with(user.grants()), user.roles());
            case Identity.Stored user -> plus(require(user).directGrants(), user.tokenRoles());
            case Identity.Token user -> plus(DirectGrants.NONE, user.roles());
        };
    }

    private DirectGrants plus(DirectGrants own, Set<String> roles) {
        Map<String, Boolean> all = new TreeMap<>(own.roles());
        roles.forEach(role -> all.putIfAbsent(role, false));
        all.keySet().removeIf(role -> directory.roles().get(role).isEmpty());
        return new DirectGrants(own.grants(), all);
    }

    private StoredUser require(Identity.Stored identity) {
        return directory.user(identity)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_USER,
                        identity.name() + ": User has been dropped"));
    }

    private static Stream<String> administered(DirectGrants directGrants) {
        return directGrants.roles().entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey);
    }

    private RowFilters filters(String user, Set<String> roles, Grants grants, boolean isUnrestricted) {
        // A user from a token or the configuration may have the name of a role. That does not give it the role's rows.
        String name = directory.roles().get(user).isPresent() ? "" : user;
        return new PolicyFilters(policies,
                new PolicyFilters.Reader(name, roles, grants, readsWithoutPolicy || isUnrestricted));
    }
}
