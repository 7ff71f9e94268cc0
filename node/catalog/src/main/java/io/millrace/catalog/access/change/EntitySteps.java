package io.millrace.catalog.access.change;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.Role;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.SettingsProfile;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement.DefinePolicy;
import io.millrace.sql.syntax.AccessStatement.DefineProfile;
import io.millrace.sql.syntax.AccessStatement.DefineQuota;
import io.millrace.sql.syntax.AccessStatement.DefineRole;
import io.millrace.sql.syntax.AccessStatement.DropEntities;
import io.millrace.sql.syntax.AccessStatement.DropPolicies;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** CREATE and ALTER of roles, row policies, profiles and quotas, and DROP of all kinds. Rights are checked before any name is looked up. */
record EntitySteps(Draft draft) {

    void define(DefineRole s) {
        for (String name : s.names()) {
            draft.require(s.verb(), AccessKind.ROLE, GrantTarget.named(name));
            if (s.newName() != null) {
                draft.require(Verb.CREATE, AccessKind.ROLE, GrantTarget.named(s.newName()));
                draft.author().requireAdminOf(name); // tokens and configurations give roles by name
            }
        }
        for (String name : s.names()) {
            draft.define(s.verb(), AccessKind.ROLE, name, Directory::roles,
                    id -> new Role(id, name, DirectGrants.NONE, ProfileElements.NONE),
                    role -> new Role(role.id(), Objects.requireNonNullElse(s.newName(), name), role.directGrants(),
                            role.settings().changed(s.settings())));
        }
    }

    void define(DefinePolicy s) {
        s.names().forEach(name -> draft.require(s.verb(), AccessKind.ROW_POLICY, target(name)));
        if (s.condition() != null
                && SyntaxTrees.nodes(s.condition()).anyMatch(Expression.QueryParameter.class::isInstance)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The condition of a row policy cannot have a query parameter. Write its value");
        }
        NameSet to = names(s.to());
        for (PolicyName name : s.names()) {
            draft.define(s.verb(), AccessKind.ROW_POLICY, key(name), Directory::policies,
                    id -> new RowPolicy(id, name.name(), database(name), table(name), false, Optional.empty(),
                            draft.author().asDefiner(), NameSet.NONE),
                    old -> new RowPolicy(old.id(), Objects.requireNonNullElse(s.newName(), old.name()), old.database(),
                            old.table(), Objects.requireNonNullElse(s.isRestrictive(), old.isRestrictive()),
                            s.dropsCondition() ? Optional.empty()
                                    : Optional.ofNullable(s.condition()).or(old::condition),
                            s.condition() == null ? old.definer() : draft.author().asDefiner(),
                            Objects.requireNonNullElse(to, old.to())));
        }
    }

    void define(DefineProfile s) {
        draft.require(s.verb(), AccessKind.SETTINGS_PROFILE, GrantTarget.ALL);
        NameSet to = names(s.to());
        s.names()
                .forEach(name -> draft.define(s.verb(), AccessKind.SETTINGS_PROFILE, name, Directory::profiles,
                        id -> SettingsProfile.empty(id, name), profile -> profile.changed(s, to)));
    }

    void define(DefineQuota s) {
        draft.require(s.verb(), AccessKind.QUOTA, GrantTarget.ALL);
        NameSet to = names(s.to());
        s.names()
                .forEach(name -> draft.define(s.verb(), AccessKind.QUOTA, name, Directory::quotas,
                        id -> Quota.empty(id, name), quota -> quota.changed(s, to)));
    }

    void drop(DropEntities s) {
        boolean isByName = s.kind() == AccessKind.USER || s.kind() == AccessKind.ROLE;
        s.names()
                .forEach(name -> draft.author()
                        .require("DROP", s.kind(), isByName ? GrantTarget.named(name) : GrantTarget.ALL));
        s.names().stream().distinct().forEach(name -> draft.drop(s.kind(), name, s.ifExists()));
    }

    void drop(DropPolicies s) {
        s.names().forEach(name -> draft.author().require("DROP", AccessKind.ROW_POLICY, target(name)));
        s.names()
                .stream()
                .map(this::key)
                .distinct()
                .forEach(key -> draft.drop(AccessKind.ROW_POLICY, key, s.ifExists()));
    }

    private @Nullable NameSet names(@Nullable RoleSet to) {
        return to == null ? null : draft.names(to);
    }

    private String key(PolicyName name) {
        return RowPolicy.fullName(name.name(), target(name));
    }

    private GrantTarget target(PolicyName name) {
        return RowPolicy.target(database(name), table(name));
    }

    private String database(PolicyName name) {
        return Objects.requireNonNullElse(name.database(), draft.currentDatabase());
    }

    private static String table(PolicyName name) {
        return Objects.requireNonNullElse(name.table(), "");
    }
}
