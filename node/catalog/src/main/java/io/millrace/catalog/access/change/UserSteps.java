package io.millrace.catalog.access.change;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.access.Grants;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement.DefineUser;
import io.millrace.sql.syntax.AccessStatement.SetDefaultRole;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** CREATE USER, ALTER USER and SET DEFAULT ROLE. Rights are checked before any name is looked up. */
record UserSteps(Draft draft, AccessChange.Logins logins) {

    void define(DefineUser s) {
        s.names().forEach(name -> draft.require(s.verb(), AccessKind.USER, GrantTarget.named(name)));
        if (s.newName() != null) {
            draft.require(Verb.CREATE, AccessKind.USER, GrantTarget.named(s.newName()));
        }
        if (s.verb().isAlter() && s.clauses().grantees() != null) {
            draft.author().requireAnyGrantee();
        }
        // In a CREATE, DEFAULT ROLE is also a GRANT.
        RoleSet defaults = s.clauses().defaultRoles();
        List<String> granted = s.verb().isAlter() || defaults == null || defaults.isAll() ? List.of()
                : defaults.names();
        for (String role : granted) {
            draft.author().requireAdminOf(role);
            s.names().forEach(draft.author()::requireGrantee);
        }
        DirectGrants first = new DirectGrants(Grants.NONE,
                granted.stream().distinct().collect(Collectors.toMap(role -> role, _ -> false)));
        for (String name : s.names()) {
            draft.define(s.verb(), AccessKind.USER, name, Directory::users,
                    id -> StoredUser.empty(id, name).with(first), user -> changed(user, s));
        }
    }

    private StoredUser changed(StoredUser user, DefineUser s) {
        UserClauses clauses = s.clauses();
        Set<Host> hosts = new LinkedHashSet<>(Objects.requireNonNullElse(clauses.hosts(), user.hosts()));
        if (hosts.contains(new Host(HostKind.ANY, "")) && clauses.droppedHosts()
                .stream()
                .anyMatch(host -> host.kind() != HostKind.ANY && !hosts.contains(host))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "DROP HOST would have no effect, because " + user.name()
                    + " has HOST ANY. List the hosts that stay with HOST");
        }
        clauses.droppedHosts().forEach(hosts::remove);
        hosts.addAll(clauses.addedHosts());
        return new StoredUser(user.id(), Objects.requireNonNullElse(s.newName(), user.name()), user.directGrants(),
                methods(user, clauses), List.copyOf(hosts),
                clauses.defaultRoles() == null ? user.defaultRoles() : defaultRoles(user, clauses.defaultRoles()),
                Objects.requireNonNullElse(clauses.defaultDatabase(), user.defaultDatabase()),
                clauses.grantees() == null ? user.grantees() : draft.names(clauses.grantees()),
                user.settings().changed(clauses.settings()));
    }

    private List<LoginMethod> methods(StoredUser user, UserClauses clauses) {
        List<LoginMethod> methods = new ArrayList<>();
        if (clauses.keepsOnlyNewestMethod()) {
            methods.add(user.methods().getLast());
        } else if (clauses.keepsMethods() || logins.methods().isEmpty()) {
            methods.addAll(user.methods());
        }
        methods.addAll(logins.methods());
        if (methods.size() > 1 && methods.stream().anyMatch(method -> method.kind() == MethodKind.NO_PASSWORD)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Authentication method 'no_password' cannot co-exist with other authentication methods");
        }
        LoginMethod.requireFew(methods.size());
        if (clauses.validUntil() != null) {
            methods.replaceAll(method -> method.until(logins.validUntil()));
        }
        return methods;
    }

    void setDefaultRoles(SetDefaultRole s) {
        NameSet to = draft.written(s.to());
        if (to.isAll()) {
            draft.require(Verb.ALTER, AccessKind.USER, GrantTarget.ALL);
        }
        to.names().forEach(name -> draft.require(Verb.ALTER, AccessKind.USER, GrantTarget.named(name)));
        Stream<StoredUser> users = to.isAll()
                ? draft.directory().users().values().filter(user -> to.contains(user.name()))
                : to.names().stream().map(draft::user);
        users.toList().forEach(user -> draft.put(user.withDefaultRoles(defaultRoles(user, s.roles()))));
    }

    private NameSet defaultRoles(StoredUser user, RoleSet written) {
        NameSet roles = draft.roles(written);
        for (String role : roles.names()) {
            if (!roles.isAll() && !user.directGrants().roles().containsKey(role)) {
                throw new UserException(ErrorCode.SET_NON_GRANTED_ROLE, "Role " + SqlText.quotedIdentifier(role)
                        + " should be granted to " + SqlText.quotedIdentifier(user.name()) + " to set default");
            }
        }
        return roles;
    }
}
