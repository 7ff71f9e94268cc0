package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;

/** The authenticated identity of a client. It outlives a statement, so it holds nothing that SQL can change. */
public sealed interface Identity {
    String name();

    /** The node itself, in work that no client has sent. */
    record Node() implements Identity {
        @Override
        public String name() {
            return "default";
        }
    }

    /**
     * A user of the configuration of the node that let it in. Other nodes need not know it.
     *
     * @param isUnrestricted whether the configuration lists no grants for it
     */
    record Configured(String name, Grants grants, Set<String> roles, boolean isUnrestricted) implements Identity {
        private static final Grants ALL_BUT_ACCESS = Grants.NONE.grant(Privilege.ALL, GrantTarget.ALL, false)
                .revoke(Privilege.ACCESS_MANAGEMENT, GrantTarget.ALL, false);

        public Configured {
            roles = Set.copyOf(roles);
        }

        public static Configured unrestricted(String name, boolean managesAccess) {
            return new Configured(name, managesAccess ? Grants.ALL : ALL_BUT_ACCESS, Set.of(), true);
        }
    }

    /**
     * A user that SQL has made.
     *
     * @param name       at the time of the login
     * @param tokenRoles what its token adds to its roles
     */
    record Stored(UUID id, String name, Set<String> tokenRoles) implements Identity {
        public Stored {
            tokenRoles = Set.copyOf(tokenRoles);
        }

        public Stored(UUID id, String name) {
            this(id, name, Set.of());
        }
    }

    /** A user known only from a token. Roles that do not exist are ignored. */
    record Token(String name, Set<String> roles, Instant expiresAt) implements Identity {
        public Token {
            roles = Set.copyOf(roles);
        }
    }
}
