package io.millrace.database.session;

import io.millrace.catalog.access.Principals;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Set;
import java.util.stream.Collectors;

/** Which roles SET ROLE and the HTTP parameter {@code role} may choose. */
public final class RoleChoice {
    private RoleChoice() {}

    /**
     * @param principal resolved
     * @throws UserException SET_NON_GRANTED_ROLE (512); UNKNOWN_ROLE (511) if the user may see which roles exist
     */
    public static Set<String> of(RoleSet wanted, Principal principal, Principals principals) {
        Set<String> granted = principals.grantedRoles(principal);
        if (wanted.isAll()) {
            return granted.stream().filter(role -> !wanted.names().contains(role)).collect(Collectors.toSet());
        }
        if (wanted.hasCurrentUser()) {
            throw new UserException(ErrorCode.UNKNOWN_ROLE, "CURRENT_USER is not a role");
        }
        for (String role : wanted.names()) {
            if (granted.contains(role)) {
                continue;
            }
            boolean mayKnow = principal.isUnrestricted() || principal.may(Need.global(Privilege.SHOW_ROLES));
            if (mayKnow && principals.directory().roles().get(role).isEmpty()) {
                throw new UserException(ErrorCode.UNKNOWN_ROLE,
                        "There is no role " + SqlText.quotedIdentifier(role) + " in user directories");
            }
            throw new UserException(ErrorCode.SET_NON_GRANTED_ROLE, "Role " + SqlText.quotedIdentifier(role)
                    + " should be granted to " + principal.user() + " to set it as current");
        }
        return Set.copyOf(wanted.names());
    }
}
