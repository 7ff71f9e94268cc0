package io.millrace.sql.parser;

import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import io.millrace.sql.syntax.UserClauses.Method;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gathers the clauses that only users have. Used once. */
final class UserReader {
    private static final List<MethodKind> WITH_SECRET = List.of(MethodKind.PLAINTEXT_PASSWORD,
            MethodKind.SHA256_PASSWORD, MethodKind.SHA256_HASH, MethodKind.DOUBLE_SHA1_PASSWORD,
            MethodKind.DOUBLE_SHA1_HASH, MethodKind.BCRYPT_PASSWORD, MethodKind.BCRYPT_HASH);
    private static final Host ANY = new Host(HostKind.ANY, "");
    private static final Host LOCAL = new Host(HostKind.LOCAL, "");

    private final AccessCursor in;
    private final boolean isAlter;
    private final List<Host> addedHosts = new ArrayList<>();
    private final List<Host> droppedHosts = new ArrayList<>();
    private List<Host> hostsOfNames = List.of();
    private List<Method> methods = List.of();
    private boolean keepsMethods;
    private boolean keepsOnlyNewestMethod;
    private @Nullable List<Host> hosts;
    private @Nullable String validUntil;
    private @Nullable RoleSet defaultRoles;
    private @Nullable String defaultDatabase;
    private @Nullable RoleSet grantees;

    UserReader(AccessCursor in, boolean isAlter) {
        this.in = in;
        this.isAlter = isAlter;
    }

    /** A user that is created as {@code name@host} may come only from there, unless HOST says otherwise. */
    List<String> names() {
        List<Host> written = new ArrayList<>();
        List<String> names = in.list(() -> {
            boolean hasHost = in.sees(in.sees(0, "{") ? 5 : 1, "@");
            String name = in.userName();
            String host = hasHost && name.contains("@") ? name.substring(name.lastIndexOf('@') + 1) : "%";
            written.add(host(host.contains("/") ? HostKind.IP : HostKind.LIKE, host));
            return name;
        });
        hostsOfNames = isAlter ? List.of() : written.stream().distinct().toList();
        return names;
    }

    UserClauses clauses(SettingsChange settings) {
        if (hosts == null && hostsOfNames.size() > 1) {
            throw SyntaxErrors.notSupported("CREATE USER of names with different hosts after @");
        }
        List<Host> allowed = hosts != null || isAlter || hostsOfNames.contains(ANY) ? hosts : hostsOfNames;
        return new UserClauses(methods, keepsMethods, keepsOnlyNewestMethod, allowed == null ? null : ordered(allowed),
                ordered(addedHosts), ordered(droppedHosts), validUntil, defaultRoles, defaultDatabase, grantees,
                settings);
    }

    /** Reads one clause, if one comes next. */
    boolean take() {
        if (methods.isEmpty() && !keepsOnlyNewestMethod && takeIdentification()) {
            return true;
        }
        if (in.take("HOST")) {
            hosts = Objects.requireNonNullElseGet(hosts, ArrayList::new);
            hosts.addAll(hosts());
        } else if (isAlter && in.take("ADD HOST")) {
            addedHosts.addAll(hosts());
        } else if (isAlter && in.take("DROP HOST")) {
            droppedHosts.addAll(hosts());
        } else if (validUntil == null && in.take("VALID UNTIL")) {
            validUntil = in.string();
        } else if (defaultRoles == null && in.take("DEFAULT ROLE")) {
            defaultRoles = in.roles("ALL");
        } else if (defaultDatabase == null && in.take("DEFAULT DATABASE")) {
            defaultDatabase = in.take("NONE") ? "" : in.name();
        } else if (grantees == null && in.take("GRANTEES")) {
            grantees = in.members("ANY", "ALL");
        } else if (in.sees(0, "ROLE")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "ROLE in the definition of a user is not supported: use DEFAULT ROLE or GRANT");
        } else {
            return false;
        }
        return true;
    }

    private boolean takeIdentification() {
        if (in.take("NOT IDENTIFIED")) {
            methods = List.of(method(MethodKind.NO_PASSWORD, List.of()));
            return true;
        }
        if (isAlter && in.take("RESET AUTHENTICATION METHODS TO NEW")) {
            keepsOnlyNewestMethod = true;
            return true;
        }
        keepsMethods = isAlter && in.take("ADD IDENTIFIED");
        if (!keepsMethods && !in.take("IDENTIFIED")) {
            return false;
        }
        if (!in.take("WITH") && !in.sees(0, "BY")) {
            throw in.failure("BY");
        }
        methods = in.list(this::method);
        if ((keepsMethods || methods.size() > 1)
                && methods.stream().anyMatch(method -> method.kind() == MethodKind.NO_PASSWORD)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A user without a password cannot have other methods of authentication");
        }
        return true;
    }

    private Method method() {
        if (in.take("BY")) {
            return method(MethodKind.PASSWORD, List.of(in.string()));
        }
        for (MethodKind kind : WITH_SECRET) {
            if (in.take(kind.name().toLowerCase(Locale.ROOT))) {
                in.expect("BY");
                String secret = in.string();
                return method(kind, kind == MethodKind.SHA256_HASH && in.take("SALT") ? List.of(secret, in.string())
                        : List.of(secret));
            }
        }
        if (in.take("ssl_certificate")) {
            boolean isAlternative = in.take("SAN");
            if (!isAlternative) {
                in.expect("CN");
            }
            return method(isAlternative ? MethodKind.CERTIFICATE_SAN : MethodKind.CERTIFICATE_CN, strings());
        }
        if (in.take("no_password")) {
            return method(MethodKind.NO_PASSWORD, List.of());
        }
        if (in.take("jwt")) {
            return method(MethodKind.JWT, List.of());
        }
        if (in.seesAny(0, "ldap", "kerberos", "ssh_key", "http", "scram_sha256_password", "scram_sha256_hash")) {
            throw SyntaxErrors.notSupported("Authentication with " + in.next().toLowerCase(Locale.ROOT));
        }
        throw in.failure();
    }

    private Method method(MethodKind kind, List<String> values) {
        return new Method(kind, values, in.take("VALID UNTIL") ? in.string() : null);
    }

    /** A comma before anything else belongs to the list around. */
    private List<String> strings() {
        List<String> strings = new ArrayList<>();
        do {
            strings.add(in.string());
        } while (in.isString(1) && in.take(","));
        return strings;
    }

    private List<Host> hosts() {
        return in.list(this::hostsOfOneKind).stream().flatMap(List::stream).toList();
    }

    private List<Host> hostsOfOneKind() {
        if (in.take("NONE")) {
            return List.of();
        }
        for (HostKind kind : HostKind.values()) {
            if (in.take(kind.name())) {
                return kind == HostKind.ANY || kind == HostKind.LOCAL ? List.of(new Host(kind, ""))
                        : strings().stream().map(pattern -> host(kind, pattern)).toList();
            }
        }
        throw in.failure();
    }

    private static Host host(HostKind kind, String pattern) {
        if ((kind == HostKind.NAME || kind == HostKind.LIKE) && pattern.equalsIgnoreCase("localhost")) {
            return LOCAL;
        }
        return kind == HostKind.LIKE && pattern.equals("%") ? ANY : new Host(kind, pattern);
    }

    private static List<Host> ordered(List<Host> hosts) {
        return hosts.contains(ANY) ? List.of(ANY)
                : hosts.stream().distinct().sorted(Comparator.comparing(Host::kind)).toList();
    }
}
