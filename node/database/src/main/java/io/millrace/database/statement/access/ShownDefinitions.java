package io.millrace.database.statement.access;

import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.Role;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.database.system.ListedUser;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.UserClauses;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** The statements that SHOW CREATE prints for users, roles and row policies. Clauses that say what is usual are left out. Pure. */
final class ShownDefinitions {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

    private ShownDefinitions() {}

    /** Only for {@code SqlText.show}: its methods lack their passwords. */
    static AccessStatement of(ListedUser user, ZoneId zone) {
        List<UserClauses.Method> methods = user.logins()
                .stream()
                .map(login -> new UserClauses.Method(login.kind(), login.names(),
                        login.validUntil().map(TIME.withZone(zone)::format).orElse(null)))
                .toList();
        boolean isFromAnywhere = user.hosts().stream().anyMatch(host -> host.kind() == UserClauses.HostKind.ANY);
        return new AccessStatement.DefineUser(Verb.CREATE, List.of(user.name()), null, null,
                new UserClauses(methods, false, false, isFromAnywhere ? null : user.hosts(), List.of(), List.of(), null,
                        user.defaultRoles().clauseUnless(NameSet.ALL),
                        user.defaultDatabase().isEmpty() ? null : user.defaultDatabase(),
                        user.grantees().clauseUnless(NameSet.ALL), user.settings().asChange()));
    }

    static AccessStatement of(Role role) {
        return new AccessStatement.DefineRole(Verb.CREATE, List.of(role.name()), null, null,
                role.settings().asChange());
    }

    static AccessStatement of(RowPolicy policy) {
        AccessStatement.PolicyName name = new AccessStatement.PolicyName(policy.name(), policy.database(),
                policy.table().isEmpty() ? null : policy.table());
        return new AccessStatement.DefinePolicy(Verb.CREATE, List.of(name), null, null,
                policy.isRestrictive() ? true : null, policy.condition().orElse(null), false,
                policy.to().clauseUnless(NameSet.NONE));
    }
}
