package io.millrace.database.system;

import io.millrace.database.system.AccessListing.Holder;
import io.millrace.database.system.ListedUser.Login;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.GrantListing;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Rights;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.TextEscapes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The system tables of users, roles, grants and row policies. They require a SHOW privilege, not SELECT. */
public final class AccessTables {
    private static final List<Privilege> PRIVILEGES = List.of(Privilege.values());
    private static final String PRIVILEGE_TYPE = IntStream.range(0, PRIVILEGES.size())
            .mapToObj(i -> SqlText.string(PRIVILEGES.get(i).text()) + " = " + i)
            .collect(Collectors.joining(", ", "Enum16(", ")"));

    private final AccessListing all;

    private AccessTables(AccessListing all) {
        this.all = all;
    }

    public static List<RowTable> of(AccessListing listing) {
        AccessTables tables = new AccessTables(listing);
        return List.of(tables.users(), tables.roles(), tables.grants(), tables.roleGrants(), tables.policies(),
                currentRoles(), enabledRoles(), privileges(), directories());
    }

    private RowTable users() {
        return new RowTable("users", Disclosure.OPEN, """
                name String
                id UUID
                storage String
                auth_type Array(Enum8('no_password' = 0, 'plaintext_password' = 1, 'sha256_password' = 2, \
                'double_sha1_password' = 3, 'ssl_certificate' = 6, 'bcrypt_password' = 7, 'jwt' = 10))
                auth_params Array(String)
                valid_until Array(DateTime)
                host_ip Array(String)
                host_names Array(String)
                host_names_regexp Array(String)
                host_names_like Array(String)
                default_roles_all UInt8
                default_roles_list Array(String)
                default_roles_except Array(String)
                grantees_any UInt8
                grantees_list Array(String)
                grantees_except Array(String)
                default_database String
                """, (sink, scan) -> {
            scan.viewer().require(Need.global(Privilege.SHOW_USERS));
            all.users()
                    .forEach(user -> sink.row(user.name(), user.id(), user.storage(),
                            user.logins().stream().map(AccessTables::type).toList(),
                            user.logins().stream().map(AccessTables::parameters).toList(),
                            user.logins().stream().map(login -> login.validUntil().orElse(Instant.EPOCH)).toList(),
                            hosts(user, HostKind.IP), hosts(user, HostKind.NAME), hosts(user, HostKind.REGEXP),
                            hosts(user, HostKind.LIKE), user.defaultRoles().isAll(), user.defaultRoles().listed(),
                            user.defaultRoles().excepted(), user.grantees().isAll(), user.grantees().listed(),
                            user.grantees().excepted(), user.defaultDatabase()));
        });
    }

    private static String type(Login login) {
        return login.names().isEmpty() ? login.kind().name().toLowerCase(Locale.ROOT) : "ssl_certificate";
    }

    private static String parameters(Login login) {
        if (login.names().isEmpty()) {
            return "{}";
        }
        String key = login.kind() == MethodKind.CERTIFICATE_CN ? "common_names" : "subject_alt_names";
        return login.names()
                .stream()
                .map(AccessTables::json)
                .collect(Collectors.joining(",", "{\"" + key + "\":[", "]}"));
    }

    private static String json(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteSink out = new ByteSink(bytes.length + 2);
        TextEscapes.json(bytes, 0, bytes.length, false, true, out);
        return out.copyString();
    }

    private static List<String> hosts(ListedUser user, HostKind kind) {
        return user.hosts().stream().map(host -> switch (host.kind()) {
            case ANY -> new Host(HostKind.IP, "::/0");
            case LOCAL -> new Host(HostKind.NAME, "localhost");
            case IP, NAME, REGEXP, LIKE -> host;
        }).filter(host -> host.kind() == kind).map(Host::pattern).toList();
    }

    private RowTable roles() {
        return new RowTable("roles", Disclosure.OPEN, """
                name String
                id UUID
                storage String
                """, (sink, scan) -> {
            scan.viewer().require(Need.global(Privilege.SHOW_ROLES));
            all.directory().roles().values().forEach(role -> sink.row(role.name(), role.id(), AccessListing.STORED));
        });
    }

    private RowTable grants() {
        return new RowTable("grants", Disclosure.OPEN, """
                user_name Nullable(String)
                role_name Nullable(String)
                access_type %s
                access_object String
                database Nullable(String)
                table Nullable(String)
                column Nullable(String)
                is_partial_revoke UInt8
                grant_option UInt8
                is_wildcard UInt8
                """.formatted(PRIVILEGE_TYPE), (sink, scan) -> all.holdersShownTo(scan.viewer()).forEach(holder -> {
            scan.context().checkRunning();
            GrantListing.lines(holder.directGrants().grants()).forEach(line -> addGrants(sink, holder, line));
        }));
    }

    private static void addGrants(RowSink sink, Holder holder, GrantLine line) {
        boolean isNamed = line.target().isNamed();
        List<String> path = isNamed ? List.of() : line.target().names();
        for (Privilege privilege : line.privileges()) {
            sink.row(holder.isRole() ? null : holder.name(), holder.isRole() ? holder.name() : null, privilege.text(),
                    isNamed ? line.target().names().getFirst() : "", step(path, 0), step(path, 1), step(path, 2),
                    line.isRevoke(), line.withOption(), line.target().isPrefix());
        }
    }

    private static @Nullable String step(List<String> path, int index) {
        return index < path.size() ? path.get(index) : null;
    }

    private RowTable roleGrants() {
        return new RowTable("role_grants", Disclosure.OPEN, """
                user_name Nullable(String)
                role_name Nullable(String)
                granted_role_name String
                granted_role_id UUID
                granted_role_is_default UInt8
                with_admin_option UInt8
                """, (sink, scan) -> all.holdersShownTo(scan.viewer()).forEach(holder -> addRoles(sink, holder)));
    }

    private void addRoles(RowSink sink, Holder holder) {
        holder.directGrants()
                .roles()
                .forEach((name, withAdminOption) -> all.directory()
                        .roles()
                        .get(name)
                        .ifPresent(role -> sink.row(holder.isRole() ? null : holder.name(),
                                holder.isRole() ? holder.name() : null, name, role.id(),
                                holder.defaultRoles().contains(name), withAdminOption)));
    }

    private RowTable policies() {
        return new RowTable("row_policies", Disclosure.OPEN, """
                name String
                short_name String
                database String
                table String
                id UUID
                storage String
                select_filter Nullable(String)
                is_restrictive UInt8
                apply_to_all UInt8
                apply_to_list Array(String)
                apply_to_except Array(String)
                definer String
                """,
                (sink, scan) -> all.policiesShownTo(scan.viewer())
                        .forEach(policy -> sink.row(policy.fullName(), policy.name(), policy.database(), policy.table(),
                                policy.id(), AccessListing.STORED, policy.condition().map(SqlText::format).orElse(null),
                                policy.isRestrictive(), policy.to().isAll(), policy.to().listed(),
                                policy.to().excepted(), policy.definer().title(all.directory()))));
    }

    private static RowTable currentRoles() {
        return new RowTable("current_roles", Disclosure.OPEN, """
                role_name String
                with_admin_option UInt8
                is_default UInt8
                """, (sink, scan) -> {
            Rights rights = scan.context().rights();
            new TreeSet<>(rights.currentRoles()).forEach(
                    role -> sink.row(role, rights.adminRoles().contains(role), rights.defaultRoles().contains(role)));
        });
    }

    private static RowTable enabledRoles() {
        return new RowTable("enabled_roles", Disclosure.OPEN, """
                role_name String
                with_admin_option UInt8
                is_current UInt8
                is_default UInt8
                """, (sink, scan) -> {
            Rights rights = scan.context().rights();
            new TreeSet<>(rights.enabledRoles()).forEach(role -> sink.row(role, rights.adminRoles().contains(role),
                    rights.currentRoles().contains(role), rights.defaultRoles().contains(role)));
        });
    }

    private static RowTable privileges() {
        return new RowTable("privileges", Disclosure.OPEN, """
                privilege %1$s
                aliases Array(String)
                level Nullable(Enum8('GLOBAL' = 0, 'DATABASE' = 1, 'TABLE' = 2, 'DICTIONARY' = 3, 'VIEW' = 4, \
                'COLUMN' = 5, 'NAMED_COLLECTION' = 6, 'USER_NAME' = 7, 'TABLE_ENGINE' = 8, 'DEFINER' = 9, 'SOURCE' = 10))
                parent_group Nullable(%1$s)
                """.formatted(PRIVILEGE_TYPE),
                (sink, _) -> PRIVILEGES.forEach(each -> sink.row(each.text(), each.aliases(), switch (each.level()) {
                    case GROUP -> null;
                    case SOURCE_NAME -> Privilege.Level.GLOBAL.name();
                    default -> each.level().name();
                }, each.parent().map(Privilege::text).orElse(null))));
    }

    private static RowTable directories() {
        return new RowTable("user_directories", Disclosure.GRANTED, """
                name String
                type String
                params String
                precedence UInt64
                """, (sink, _) -> {
            sink.row(AccessListing.CONFIGURED, AccessListing.CONFIGURED, "{}", 1);
            sink.row(AccessListing.STORED, AccessListing.STORED, "{}", 2);
        });
    }
}
