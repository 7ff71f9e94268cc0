package io.millrace.catalog.access.change;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Grantee;
import io.millrace.catalog.access.NameSet;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.AccessStatement.GrantElement;
import io.millrace.sql.syntax.AccessStatement.GrantPrivileges;
import io.millrace.sql.syntax.AccessStatement.GrantRoles;
import io.millrace.sql.syntax.AccessStatement.RevokePrivileges;
import io.millrace.sql.syntax.AccessStatement.RevokeRoles;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** GRANT and REVOKE, of privileges and of roles. Rights are checked before any name is looked up. */
record GrantSteps(Draft draft) {

    void grant(GrantPrivileges s) {
        Author author = draft.author();
        List<Need> needs = needs(s.elements());
        Grants asked = Grants.of(lines(needs, false, s.withGrantOption()));
        if (s.isOfCurrentGrants() || asked.equals(Grants.NONE)) {
            requireSomeOption(List.of(Need.global(Privilege.ALL)));
        } else {
            for (Need need : needs) {
                if (!author.mayGrant(need)) {
                    throw author.lacksOption(need);
                }
            }
        }
        Grants given = s.isOfCurrentGrants() ? asked.intersect(author.grantable()) : asked;
        change(s.to(), grantee -> {
            DirectGrants old = grantee.directGrants();
            if (s.replaces()) {
                author.requireOptionOn(old.grants());
            }
            return old.with(s.replaces() ? given : old.grants().plus(given));
        });
    }

    /** As in ClickHouse, the author needs the option only on what the grantees really lose. */
    void revoke(RevokePrivileges s) {
        Author author = draft.author();
        List<Need> needs = needs(s.elements());
        boolean mayTakeAll = needs.stream().allMatch(author::mayGrant);
        requireSomeOption(mayTakeAll ? List.of(Need.global(Privilege.ALL)) : needs);
        change(s.from(), grantee -> {
            Grants old = grantee.directGrants().grants();
            if (!mayTakeAll) {
                author.requireOptionOn(old.intersect(Grants.of(lines(needs, false, false))));
            }
            return grantee.directGrants().with(old.after(lines(needs, true, s.isOnlyGrantOption())));
        });
    }

    /** Refuses an author without any grant option early, so that it can neither learn which users exist nor fill the DDL log. */
    private void requireSomeOption(List<Need> needs) {
        if (draft.author().grantable().intersect(Grants.of(lines(needs, false, false))).equals(Grants.NONE)) {
            throw draft.author().lacksOption(needs.getFirst());
        }
    }

    void grant(GrantRoles s) {
        Author author = draft.author();
        s.roles().forEach(author::requireAdminOf);
        author.requireAdminOfAny();
        Set<String> roles = draft.roles(RoleSet.of(s.roles())).names();
        Set<String> within = draft.directory().rolesWithin(roles);
        change(s.to(), grantee -> {
            if (within.contains(grantee.name())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Role " + SqlText.quotedIdentifier(grantee.name())
                        + " would contain itself if it were granted " + String.join(", ", roles));
            }
            Map<String, Boolean> held = new TreeMap<>(grantee.directGrants().roles());
            if (s.replaces()) {
                held.keySet().forEach(author::requireAdminOf);
                held.clear();
            }
            roles.forEach(role -> held.merge(role, s.withAdminOption(), Boolean::logicalOr));
            return new DirectGrants(grantee.directGrants().grants(), held);
        });
    }

    void revoke(RevokeRoles s) {
        Author author = draft.author();
        if (!s.roles().isAll()) {
            s.roles().names().forEach(author::requireAdminOf);
        }
        author.requireAdminOfAny();
        NameSet roles = draft.roles(s.roles());
        change(s.from(), grantee -> {
            DirectGrants held = grantee.directGrants();
            for (String role : grantee.directGrants().roles().keySet()) {
                if (roles.contains(role)) {
                    author.requireAdminOf(role);
                    held = held.withRole(role, s.isOnlyAdminOption() ? false : null);
                }
            }
            return held;
        });
    }

    private void change(RoleSet whom, Function<Grantee, DirectGrants> next) {
        if (!whom.isAll()) {
            draft.written(whom).names().forEach(draft.author()::requireGrantee);
        }
        for (Grantee grantee : draft.grantees(whom)) {
            DirectGrants directGrants = next.apply(grantee);
            if (!directGrants.equals(grantee.directGrants())) {
                draft.author().requireGrantee(grantee.name());
                draft.put(grantee.with(directGrants));
            }
        }
    }

    private List<Need> needs(List<GrantElement> elements) {
        return elements.stream().filter(element -> element.privilege() != Privilege.NONE).map(this::need).toList();
    }

    private Need need(GrantElement element) {
        GrantTarget target = element.inDatabase(draft.currentDatabase()).target();
        Need need = new Need(element.privilege(), target);
        if (!Grants.fits(element.privilege(), target)) {
            throw new UserException(ErrorCode.INVALID_GRANT, need.text() + " cannot be granted: "
                    + element.privilege().text() + " does not apply at that level");
        }
        return need;
    }

    private static List<GrantLine> lines(List<Need> needs, boolean isRevoke, boolean withOption) {
        return needs.stream()
                .map(need -> new GrantLine(isRevoke, withOption, List.of(need.privilege()), need.target()))
                .toList();
    }
}
