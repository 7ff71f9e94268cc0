package io.millrace.database.statement.access;

import io.millrace.catalog.access.Directory;
import io.millrace.database.system.AccessListing;
import io.millrace.database.system.AccessListing.Holder;
import io.millrace.sql.access.GrantListing;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The statements that SHOW GRANTS prints. */
record ShownGrants(AccessListing all, Principal viewer) {

    /** @throws UserException ACCESS_DENIED (497), and only then UNKNOWN_ROLE (511) */
    Stream<AccessStatement> of(ShowAccess.ShowGrants show) {
        RoleSet of = show.of();
        Set<String> names = new HashSet<>(of.names());
        List<Holder> holders = all.holdersShownTo(viewer)
                .filter(each -> of.isAll() != (names.contains(each.name())
                        || (of.hasCurrentUser() && !each.isRole() && each.name().equals(viewer.user()))))
                .toList();
        holders.forEach(each -> names.remove(each.name()));
        if (!of.isAll() && !names.isEmpty()) {
            throw notShown(of.names().stream().filter(names::contains).findFirst().orElseThrow());
        }
        return holders.stream().flatMap(holder -> statements(holder, show).stream());
    }

    /** A user who may not see all users and all roles does not learn whether the name exists. */
    private UserException notShown(String name) {
        viewer.require(Need.global(Privilege.SHOW_USERS));
        viewer.require(Need.global(Privilege.SHOW_ROLES));
        return new UserException(ErrorCode.UNKNOWN_ROLE, "There is no user or role " + SqlText.quotedIdentifier(name));
    }

    private List<AccessStatement> statements(Holder holder, ShowAccess.ShowGrants show) {
        Grants grants = show.isFinal() ? withRoles(holder) : holder.directGrants().grants();
        List<AccessStatement> statements = new ArrayList<>(
                GrantListing.statements(show.withImplicit() ? grants.withImplicit() : grants, holder.name()));
        for (boolean withAdminOption : show.isFinal() ? List.<Boolean> of() : List.of(false, true)) {
            List<String> roles = holder.directGrants()
                    .roles()
                    .entrySet()
                    .stream()
                    .filter(role -> role.getValue() == withAdminOption)
                    .map(Map.Entry::getKey)
                    .toList();
            if (!roles.isEmpty()) {
                statements.add(new AccessStatement.GrantRoles(null, roles, RoleSet.of(List.of(holder.name())),
                        withAdminOption, false));
            }
        }
        return statements;
    }

    private Grants withRoles(Holder holder) {
        Directory directory = all.directory();
        return directory.rolesWithin(holder.directGrants().roles().keySet())
                .stream()
                .map(name -> directory.roles().get(name).orElseThrow().directGrants().grants())
                .reduce(holder.directGrants().grants(), Grants::plus);
    }
}
