package io.millrace.database.system;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What may be shown of a user, whether SQL or the configuration has made it. It has no password and no hash. */
public record ListedUser(UUID id, String name, String storage, List<Login> logins, List<Host> hosts,
        NameSet defaultRoles, String defaultDatabase, NameSet grantees, ProfileElements settings,
        DirectGrants directGrants) {
    public ListedUser {
        logins = List.copyOf(logins);
        hosts = List.copyOf(hosts);
    }

    /**
     * @param kind of a password, the one that was declared
     * @param names those in a certificate
     */
    public record Login(MethodKind kind, List<String> names, Optional<Instant> validUntil) {
        public Login {
            names = List.copyOf(names);
        }

        public static Login of(LoginMethod method) {
            return new Login(
                    method.password().map(hash -> MethodKind.valueOf(hash.declared().name())).orElse(method.kind()),
                    method.names(), method.validUntil());
        }
    }

    static ListedUser of(StoredUser user) {
        return new ListedUser(user.id(), user.name(), AccessListing.STORED,
                user.methods().stream().map(Login::of).toList(), user.hosts(), user.defaultRoles(),
                user.defaultDatabase(), user.grantees(), user.settings(), user.directGrants());
    }
}
