package io.millrace.catalog.access.change;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.PolicyDefiner;
import io.millrace.catalog.access.Resolution;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Who runs an access statement, with the rights that it has before the statement. All denials are ACCESS_DENIED (497). */
final class Author {
    private final Principal principal;
    private final NameSet grantees;

    Author(Principal unresolved, Directory directory) {
        principal = new Resolution(directory, AccessConfig.NONE).resolve(unresolved);
        grantees = principal.identity() instanceof Identity.Stored stored
                ? directory.user(stored).orElseThrow().grantees()
                : NameSet.ALL;
    }

    /** For CURRENT_USER. */
    String name() {
        if (principal.isNode() || principal.identity() instanceof Identity.Token) {
            throw new UserException(ErrorCode.UNKNOWN_USER,
                    "CURRENT_USER cannot be used: " + principal.user() + " is neither stored nor configured");
        }
        return principal.user();
    }

    PolicyDefiner asDefiner() {
        return PolicyDefiner.of(principal);
    }

    /** @param verb CREATE, ALTER or DROP */
    void require(String verb, AccessKind kind, GrantTarget target) {
        principal.require(new Need(Privilege.valueOf(verb + "_" + kind.name()), target));
    }

    /** With grant option. */
    Grants grantable() {
        return principal.rights().grants().grantable();
    }

    /** Includes implied privileges, but not on a prefix: seeing one table does not imply seeing all whose names begin like it. */
    boolean mayGrant(Need need) {
        return principal.rights().grants().hasOption(need.privilege(), need.target())
                || (!need.target().isPrefix() && grantable().allows(need.privilege(), need.target()));
    }

    UserException lacksOption(Need need) {
        return principal.denial(need.text() + " WITH GRANT OPTION");
    }

    /** Revoking a privilege needs the same grant option as granting it. */
    void requireOptionOn(Grants taken) {
        Grants lacking = taken.minus(grantable());
        for (GrantLine line : lacking.lines()) {
            if (!line.isRevoke()) {
                throw lacksOption(new Need(line.privileges().getFirst(), line.target()));
            }
        }
    }

    void requireAdminOf(String role) {
        if (!principal.rights().adminRoles().contains(role) && !principal.may(Need.global(Privilege.ROLE_ADMIN))) {
            throw principal.denial(SqlText.identifier(role) + " WITH ADMIN OPTION");
        }
    }

    /** For a statement that names no role. */
    void requireAdminOfAny() {
        if (principal.rights().adminRoles().isEmpty()) {
            principal.require(Need.global(Privilege.ROLE_ADMIN));
        }
    }

    void requireGrantee(String name) {
        if (!grantees.contains(name)) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    principal.user() + ": " + SqlText.quotedIdentifier(name) + " is not allowed as grantee");
        }
    }

    /** Only a user with GRANTEES ANY may change GRANTEES; any other could lift its own limit. */
    void requireAnyGrantee() {
        if (!grantees.equals(NameSet.ALL)) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    principal.user() + ": Not enough privileges. Only a user with GRANTEES ANY may change GRANTEES");
        }
    }
}
