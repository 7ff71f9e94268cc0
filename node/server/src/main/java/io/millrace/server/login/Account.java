package io.millrace.server.login;

import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.StoredUser;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Secret;
import io.millrace.catalog.definition.Catalog;
import io.millrace.server.config.User;
import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.UserClauses;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * A user of the configuration or of SQL, as far as a login needs it.
 *
 * @param methods those that are valid now
 * @param secrets the passwords that are valid now
 */
record Account(Identity identity, List<LoginMethod> methods, List<Secret> secrets, Networks networks,
        SettingValues settings, String database) {
    static Account of(String name, User user) {
        return new Account(user.identity(name), user.certificates(),
                user.certificates().isEmpty() ? List.of(user.password()) : List.of(), user.networks(), user.settings(),
                user.database());
    }

    /** @param tokenRoles what a token adds to the user's roles */
    static Account of(StoredUser user, Set<String> tokenRoles, Instant now) {
        List<LoginMethod> valid = user.methods().stream().filter(method -> method.isValidAt(now)).toList();
        return new Account(new Identity.Stored(user.id(), user.name(), tokenRoles), valid,
                valid.stream().<Secret> flatMap(method -> method.password().stream()).toList(),
                Networks.of(user.hosts()), SettingValues.DEFAULTS,
                user.defaultDatabase().isEmpty() ? Catalog.DEFAULT_DATABASE : user.defaultDatabase());
    }

    boolean has(UserClauses.MethodKind kind) {
        return methods.stream().anyMatch(method -> method.kind() == kind);
    }

    /** With {@code no_password} any password will do, as in ClickHouse. An empty one in the configuration matches only an empty one. */
    boolean isOpenTo(String password) {
        return has(UserClauses.MethodKind.NO_PASSWORD) || (password.isEmpty()
                && secrets.stream().anyMatch(secret -> !secret.isSlow() && secret.matches("")));
    }

    Verdict.Known provedBy(String method) {
        return new Verdict.Known(identity, method, settings, database);
    }
}
