package io.millrace.catalog.access.change;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.DefinePolicy;
import io.millrace.sql.syntax.AccessStatement.DefineProfile;
import io.millrace.sql.syntax.AccessStatement.DefineQuota;
import io.millrace.sql.syntax.AccessStatement.DefineRole;
import io.millrace.sql.syntax.AccessStatement.DefineUser;
import io.millrace.sql.syntax.AccessStatement.DropEntities;
import io.millrace.sql.syntax.AccessStatement.DropPolicies;
import io.millrace.sql.syntax.AccessStatement.GrantPrivileges;
import io.millrace.sql.syntax.AccessStatement.GrantRoles;
import io.millrace.sql.syntax.AccessStatement.RevokePrivileges;
import io.millrace.sql.syntax.AccessStatement.RevokeRoles;
import io.millrace.sql.syntax.AccessStatement.SetDefaultRole;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An access statement with all that its step depends on beside the directory. The node that got the statement fixes it.
 *
 * @param statement its passwords and times do not count: {@code logins} stands for them
 * @param author    need not be resolved
 * @param database  the session's
 * @param seed      random; the ids of new entities are made from it
 */
public record AccessChange(AccessStatement statement, Principal author, String database, UUID seed, Logins logins,
        Outsiders outsiders) {

    /**
     * What IDENTIFIED and VALID UNTIL mean.
     *
     * @param validUntil for all methods, if the statement has that clause; empty for {@code infinity}
     */
    public record Logins(List<LoginMethod> methods, Optional<Instant> validUntil) {
        public static final Logins NONE = new Logins(List.of(), Optional.empty());

        public Logins {
            methods = List.copyOf(methods);
        }
    }

    /**
     * The users and roles that are in no directory. See {@link AccessConfig}.
     *
     * @param users the names of the configuration's users
     * @param roles the roles that the configuration gives them
     */
    public record Outsiders(Set<String> users, Set<String> roles, boolean hasTokens, boolean readsWithoutPolicy) {
        public Outsiders {
            users = Set.copyOf(users);
            roles = Set.copyOf(roles);
        }

        public static Outsiders of(AccessConfig config) {
            return new Outsiders(config.users().keySet(),
                    config.users().values().stream().flatMap(user -> user.roles().stream()).collect(Collectors.toSet()),
                    config.hasTokens(), config.readsWithoutPolicy());
        }

        boolean mayHave(String role) {
            return hasTokens || roles.contains(role);
        }
    }

    /** @throws UserException when the statement is invalid, or its author may not run it; the directory stays as it was */
    public Directory apply(Directory directory) {
        Draft draft = new Draft(directory, this);
        switch (statement) {
            case DefineUser s -> new UserSteps(draft, logins).define(s);
            case SetDefaultRole s -> new UserSteps(draft, logins).setDefaultRoles(s);
            case DefineRole s -> new EntitySteps(draft).define(s);
            case DefinePolicy s -> new EntitySteps(draft).define(s);
            case DefineProfile s -> new EntitySteps(draft).define(s);
            case DefineQuota s -> new EntitySteps(draft).define(s);
            case DropEntities s -> new EntitySteps(draft).drop(s);
            case DropPolicies s -> new EntitySteps(draft).drop(s);
            case GrantPrivileges s -> new GrantSteps(draft).grant(s);
            case RevokePrivileges s -> new GrantSteps(draft).revoke(s);
            case GrantRoles s -> new GrantSteps(draft).grant(s);
            case RevokeRoles s -> new GrantSteps(draft).revoke(s);
        }
        return draft.directory();
    }
}
