package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.api.http.Credentials;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the configuration says that a user may do.
 *
 * @param managesAccess of an unrestricted user; empty if {@code access_management} is not written
 */
public record UserGrants(boolean isUnrestricted, Optional<Boolean> managesAccess, Grants grants, Set<String> roles) {
    /** The default, when the configuration says nothing. */
    public static final UserGrants USUAL = new UserGrants(true, Optional.empty(), Grants.NONE, Set.of());

    private static final String MANAGEMENT = "access_management";
    /** ClickHouse's switches. An unrestricted user has what all but the first would give. */
    private static final List<String> SWITCHES = List.of(MANAGEMENT, "named_collection_control",
            "show_named_collections", "show_named_collections_secrets");

    private static final Pattern END = Pattern.compile("(?i)((?:\\bWITH\\s+\\w+\\s+OPTION\\s*)*)[;\\s]*\\z");

    public UserGrants {
        roles = Set.copyOf(roles);
    }

    Identity.Configured identity(String name) {
        return isUnrestricted
                ? Identity.Configured.unrestricted(name, managesAccess.orElse(name.equals(Credentials.DEFAULT_USER)))
                : new Identity.Configured(name, grants, roles, false);
    }

    /** @throws ConfigException naming the key at fault */
    static UserGrants parse(ConfigNode root, ConfigNode user) {
        String path = "users." + user.name() + ".";
        if (user.child("grants").isEmpty()) {
            return new UserGrants(true, user.value(MANAGEMENT).map(UserGrants::isOn), Grants.NONE, Set.of());
        }
        for (String key : SWITCHES) {
            if (user.value(key).filter(UserGrants::isOn).isPresent()) {
                throw new ConfigException(path + key + " conflicts with grants; remove it, and grant what it gives");
            }
        }
        UserGrants all = new UserGrants(false, Optional.empty(), Grants.NONE, Set.of());
        for (ConfigNode section : user.all("grants")) {
            if (!section.text().isBlank() || section.children().stream().anyMatch(c -> !c.name().equals("query"))) {
                throw new ConfigException(path + "grants may have only the key query, with a GRANT or REVOKE in each");
            }
            for (ConfigNode query : section.children()) {
                try {
                    all = all.after(read(query.text()));
                } catch (UserException e) {
                    throw new ConfigException(path + "grants.query '" + query.text()
                            + "' is no GRANT without TO, or REVOKE without FROM, that can be used here: "
                            + e.getMessage(), e);
                }
            }
        }
        for (String role : all.roles) {
            if (root.section("roles").child(role).isPresent()) {
                throw new ConfigException(path + "grants names the role " + role + " of the section roles, which is"
                        + " not supported; remove roles." + role + ", and make the role with CREATE ROLE");
            }
        }
        return all;
    }

    static boolean readsWithoutPolicy(ConfigNode root) {
        String text = root.at("access_control_improvements.users_without_row_policies_can_read_rows");
        return text != null && isOn(text);
    }

    /** Any value loads, as it did while these keys had no effect. */
    private static boolean isOn(String text) {
        return Set.of("1", "true", "yes", "on").contains(text.strip().toLowerCase(Locale.ROOT));
    }

    /** The parser needs a grantee, which the configuration leaves out. */
    private static Statement read(String query) {
        String grantee = query.strip().toUpperCase(Locale.ROOT).startsWith("REVOKE") ? "\nFROM NONE " : "\nTO NONE ";
        return SqlParser.parse(END.matcher(query).replaceFirst(grantee + "$1")).statement();
    }

    private UserGrants after(Statement statement) {
        Grants next = grants;
        Set<String> nextRoles = new HashSet<>(roles);
        switch (statement) {
            case AccessStatement.GrantPrivileges grant when !grant.isOfCurrentGrants() && !grant.replaces() ->
                next = grants.after(lines(false, grant.withGrantOption(), grant.elements()));
            case AccessStatement.RevokePrivileges revoke ->
                next = grants.after(lines(true, revoke.isOnlyGrantOption(), revoke.elements()));
            case AccessStatement.GrantRoles grant when !grant.withAdminOption()
                    && !grant.replaces() ->
                nextRoles.addAll(grant.roles());
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "grant privileges or roles, or revoke privileges; of the options, only GRANT OPTION is supported");
        }
        return new UserGrants(false, Optional.empty(), next, nextRoles);
    }

    private static List<GrantLine> lines(boolean isRevoke, boolean withOption,
            List<AccessStatement.GrantElement> elements) {
        return elements.stream().map(element -> {
            if (element.isInCurrentDatabase()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "name the database, as in db.table or db.*");
            }
            if (!isRevoke && !Grants.fits(element.privilege(), element.target())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        element.privilege().text() + " cannot be granted on " + element.target().text());
            }
            return new GrantLine(isRevoke, withOption, List.of(element.privilege()), element.target());
        }).toList();
    }
}
