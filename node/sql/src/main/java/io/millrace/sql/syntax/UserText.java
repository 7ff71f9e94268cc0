package io.millrace.sql.syntax;

import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.Method;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the clauses of CREATE USER and ALTER USER, each with a space before it. Pure. */
final class UserText {
    private UserText() {}

    /** @param hidesSecrets whether passwords and hashes are left out; such a text cannot be read again */
    static String of(UserClauses user, boolean isAlter, boolean hidesSecrets) {
        // Behind a method it would be about that method alone.
        StringBuilder out = new StringBuilder(validUntil(user.validUntil()));
        if (!user.methods().isEmpty()) {
            out.append(user.keepsMethods() ? " ADD IDENTIFIED " : " IDENTIFIED ")
                    .append(user.methods().getFirst().kind() == MethodKind.PASSWORD ? "" : "WITH ")
                    .append(AccessText.list(user.methods(),
                            each -> method(each, hidesSecrets) + validUntil(each.validUntil())));
        }
        out.append(user.keepsOnlyNewestMethod() ? " RESET AUTHENTICATION METHODS TO NEW" : "");
        if (user.hosts() != null) {
            out.append(" HOST ").append(user.hosts().isEmpty() ? "NONE" : hosts(user.hosts()));
        }
        out.append(user.addedHosts().isEmpty() ? "" : " ADD HOST " + hosts(user.addedHosts()));
        out.append(user.droppedHosts().isEmpty() ? "" : " DROP HOST " + hosts(user.droppedHosts()));
        if (user.defaultDatabase() != null) {
            out.append(" DEFAULT DATABASE ")
                    .append(user.defaultDatabase().isEmpty() ? "NONE" : AccessText.member(user.defaultDatabase()));
        }
        if (user.defaultRoles() != null) {
            out.append(" DEFAULT ROLE ").append(AccessText.members(user.defaultRoles(), "ALL"));
        }
        out.append(SettingsChangeText.of(user.settings(), isAlter, "PROFILE"));
        if (user.grantees() != null) {
            out.append(" GRANTEES ").append(AccessText.members(user.grantees(), "ANY"));
        }
        return out.toString();
    }

    private static String validUntil(@Nullable String time) {
        return time == null ? "" : " VALID UNTIL " + SqlText.string(time);
    }

    private static String method(Method method, boolean hidesSecrets) {
        String name = method.kind().name().toLowerCase(Locale.ROOT);
        List<String> values = method.values();
        return switch (method.kind()) {
            case NO_PASSWORD, JWT -> name;
            case CERTIFICATE_CN -> "ssl_certificate CN " + AccessText.list(values, SqlText::string);
            case CERTIFICATE_SAN -> "ssl_certificate SAN " + AccessText.list(values, SqlText::string);
            case PASSWORD -> "BY " + SqlText.string(hidesSecrets ? "[HIDDEN]" : values.getFirst());
            case PLAINTEXT_PASSWORD, SHA256_PASSWORD, SHA256_HASH, DOUBLE_SHA1_PASSWORD, DOUBLE_SHA1_HASH,
                    BCRYPT_PASSWORD, BCRYPT_HASH ->
                hidesSecrets ? name.replace("_hash", "_password")
                        : name + " BY " + values.stream().map(SqlText::string).collect(Collectors.joining(" SALT "));
        };
    }

    private static String hosts(List<Host> hosts) {
        return AccessText.list(AccessText.runs(hosts, Host::kind), run -> switch (run.getFirst().kind()) {
            case ANY, LOCAL -> run.getFirst().kind().name();
            case IP, NAME, REGEXP, LIKE ->
                run.getFirst().kind() + " " + AccessText.list(run, host -> SqlText.string(host.pattern()));
        });
    }
}
