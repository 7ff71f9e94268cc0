package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A user that SQL has made.
 *
 * @param methods         any one of them lets it in; the newest is last
 * @param hosts           where it may come from; without any, from nowhere
 * @param defaultDatabase empty for none
 * @param grantees        whom it may pass its rights on to
 */
@Stored("USER")
public record StoredUser(UUID id, String name, DirectGrants directGrants, List<LoginMethod> methods, List<Host> hosts,
        NameSet defaultRoles, String defaultDatabase, NameSet grantees, ProfileElements settings) implements Grantee {
    public StoredUser {
        methods = List.copyOf(methods);
        hosts = List.copyOf(hosts);
    }

    /** As a CREATE USER without clauses makes it. */
    public static StoredUser empty(UUID id, String name) {
        return new StoredUser(id, name, DirectGrants.NONE, List.of(LoginMethod.NO_PASSWORD),
                List.of(new Host(HostKind.ANY, "")), NameSet.ALL, "", NameSet.ALL, ProfileElements.NONE);
    }

    @Override
    public StoredUser with(DirectGrants next) {
        // A role that is granted again is not a default one by itself.
        NameSet defaults = defaultRoles.isAll() ? defaultRoles
                : new NameSet(false,
                        defaultRoles.names().stream().filter(next.roles()::containsKey).collect(Collectors.toSet()));
        return new StoredUser(id, name, next, methods, hosts, defaults, defaultDatabase, grantees, settings);
    }

    @Override
    public StoredUser with(ProfileElements next) {
        return new StoredUser(id, name, directGrants, methods, hosts, defaultRoles, defaultDatabase, grantees, next);
    }

    public StoredUser withDefaultRoles(NameSet next) {
        return new StoredUser(id, name, directGrants, methods, hosts, next, defaultDatabase, grantees, settings);
    }

    public StoredUser withGrantees(NameSet next) {
        return new StoredUser(id, name, directGrants, methods, hosts, defaultRoles, defaultDatabase, next, settings);
    }
}
