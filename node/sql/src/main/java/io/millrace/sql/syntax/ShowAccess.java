package io.millrace.sql.syntax;

import io.millrace.sql.syntax.AccessStatement.PolicyName;
import java.util.List;

/** A SHOW about users, roles, grants, row policies, settings profiles or quotas. */
public sealed interface ShowAccess extends Statement {

    /**
     * @param withImplicit also what follows from the grants
     * @param isFinal also the grants of the roles
     */
    record ShowGrants(RoleSet of, boolean withImplicit, boolean isFinal) implements ShowAccess {}

    /**
     * SHOW USERS, SHOW CREATE ROLE r and the like.
     *
     * @param kind any but ROW_POLICY
     * @param which its CURRENT_USER stands for the current quota, too
     */
    record ShowEntities(AccessKind kind, boolean withDefinitions, RoleSet which) implements ShowAccess {}

    /** @param which empty for all. An empty name stands for any; so does an empty database, which then has no table. */
    record ShowPolicies(boolean withDefinitions, List<PolicyName> which) implements ShowAccess {
        public ShowPolicies {
            which = List.copyOf(which);
        }
    }

    /** {@code SHOW CREATE users} means the table of that name, if there is one. */
    record ShowTableOr(String table, ShowAccess otherwise) implements ShowAccess {}

    record ShowTopic(Topic topic) implements ShowAccess {}

    enum Topic {
        CURRENT_ROLES, ENABLED_ROLES, CURRENT_QUOTA, ACCESS, PRIVILEGES
    }
}
