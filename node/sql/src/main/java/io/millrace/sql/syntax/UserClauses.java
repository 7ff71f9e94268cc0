package io.millrace.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What CREATE USER and ALTER USER say about a user. Whatever is null was not written.
 *
 * @param methods of IDENTIFIED or NOT IDENTIFIED; empty if neither is written
 * @param keepsMethods ADD IDENTIFIED
 * @param keepsOnlyNewestMethod RESET AUTHENTICATION METHODS TO NEW
 * @param hosts empty for HOST NONE
 * @param validUntil for all methods: a time, or {@code infinity}
 * @param defaultDatabase empty for NONE
 */
public record UserClauses(List<Method> methods, boolean keepsMethods, boolean keepsOnlyNewestMethod,
        @Nullable List<Host> hosts, List<Host> addedHosts, List<Host> droppedHosts, @Nullable String validUntil,
        @Nullable RoleSet defaultRoles, @Nullable String defaultDatabase, @Nullable RoleSet grantees,
        SettingsChange settings) {
    public UserClauses {
        methods = List.copyOf(methods);
        hosts = hosts == null ? null : List.copyOf(hosts);
        addedHosts = List.copyOf(addedHosts);
        droppedHosts = List.copyOf(droppedHosts);
    }

    /** @param values the password; the hash and perhaps its salt; or the names in a certificate */
    public record Method(MethodKind kind, List<String> values, @Nullable String validUntil) {
        public Method {
            values = List.copyOf(values);
        }

        /** Without the values, which may be secrets. */
        @Override
        public String toString() {
            return kind.name();
        }
    }

    public enum MethodKind {
        /** {@code IDENTIFIED BY}, which names no kind. */
        PASSWORD,
        NO_PASSWORD, PLAINTEXT_PASSWORD, SHA256_PASSWORD, SHA256_HASH, DOUBLE_SHA1_PASSWORD, DOUBLE_SHA1_HASH,
        BCRYPT_PASSWORD, BCRYPT_HASH, CERTIFICATE_CN, CERTIFICATE_SAN, JWT
    }

    /** @param pattern empty for ANY and LOCAL */
    public record Host(HostKind kind, String pattern) {}

    public enum HostKind {
        ANY, LOCAL, IP, NAME, REGEXP, LIKE
    }
}
