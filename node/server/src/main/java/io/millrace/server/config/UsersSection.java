package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.catalog.access.ConfiguredProfiles;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Origin;
import io.millrace.catalog.access.credential.Password;
import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.UserClauses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The sections {@code users} and {@code profiles}, as they stand in the configuration or in ClickHouse's {@code users.xml}. */
final class UsersSection {
    private static final Map<String, Password.Kind> PASSWORDS = Map.of("password", Password.Kind.PLAIN,
            "password_sha256_hex", Password.Kind.SHA256_HEX,
            "password_double_sha1_hex", Password.Kind.DOUBLE_SHA1_HEX, "password_bcrypt", Password.Kind.BCRYPT);
    private static final Set<String> KEYS = Set.of("password", "password_sha256_hex", "password_double_sha1_hex",
            "password_bcrypt", "no_password", "networks", "profile", "ssl_certificates", "grants", "access_management",
            "default_database");
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-9])\\$[./A-Za-z0-9]{53}");
    /** ClickHouse's other authentication methods. */
    private static final Set<String> NOT_SUPPORTED = Set.of("password_scram_sha256_hex", "ldap", "kerberos", "ssh_keys",
            "http_authentication");
    private static final String DEFAULT = "default";

    private final ProfilesSection profiles;
    private final Map<String, String> profileOfUser = new LinkedHashMap<>();
    private final Map<String, User> users = new LinkedHashMap<>();

    private UsersSection(ProfilesSection profiles) {
        this.profiles = profiles;
    }

    /** @throws ConfigException naming the key at fault */
    static UsersSection parse(ConfigNode root) {
        UsersSection section = new UsersSection(new ProfilesSection(root));
        root.section("users").children().forEach(user -> section.user(root, user));
        if (section.users.isEmpty()) {
            section.users.put(DEFAULT,
                    new User(Password.NONE, Networks.THIS_MACHINE,
                            section.withDefaultReadonly(SettingValues.DEFAULTS)));
        }
        return section;
    }

    SettingValues defaultProfile() {
        return profiles.values(DEFAULT).orElse(SettingValues.DEFAULTS);
    }

    Map<String, User> users() {
        return users;
    }

    ConfiguredProfiles profiles(SettingValues ofNode) {
        return profiles.configured(profileOfUser, ofNode);
    }

    private void user(ConfigNode root, ConfigNode user) {
        String path = "users." + user.name() + ".";
        user.children().stream().map(ConfigNode::name).filter(NOT_SUPPORTED::contains).forEach(way -> {
            throw new ConfigException(
                    path + way + " is not supported. Give the user a password or password_sha256_hex");
        });
        for (String key : List.of("databases", "allow_databases", "allow_dictionaries")) {
            if (user.child(key).isPresent()) {
                throw new ConfigException(
                        path + key + " is not supported. Use " + path + "grants, and CREATE ROW POLICY for a filter");
            }
        }
        ConfigKeys.refuseUnknown(path, user, KEYS);
        List<ConfigNode> passwords = user.children().stream().filter(c -> PASSWORDS.containsKey(c.name())).toList();
        if (passwords.size() > 1) {
            throw new ConfigException(path + passwords.get(1).name() + " conflicts with " + passwords.getFirst().name()
                    + "; a user has one password");
        }
        Password password = passwords.isEmpty() ? Password.NONE : password(path, passwords.getFirst());
        Optional<String> open = user.value("no_password");
        if (open.isPresent() && Set.of("0", "false").contains(open.get().strip())) {
            // In ClickHouse the key's presence allows login, whatever its value. Refuse it here, so that nobody is let in by mistake.
            throw new ConfigException(path + "no_password is " + open.get() + "; remove it, and set a password");
        }
        boolean isOpen = user.child("no_password").isPresent();
        if (isOpen && !password.isEmpty()) {
            throw new ConfigException(path + "no_password conflicts with " + passwords.getFirst().name()
                    + "; remove one of them");
        }
        List<LoginMethod> certificates = certificates(path, user);
        if (!certificates.isEmpty() && (isOpen || !password.isEmpty())) {
            throw new ConfigException(path + "ssl_certificates conflicts with "
                    + (isOpen ? "no_password" : passwords.getFirst().name()) + "; remove one of them");
        }
        String profile = user.value("profile").orElse(DEFAULT);
        profileOfUser.put(user.name(), profile);
        SettingValues settings = profiles.values(profile).orElse(null);
        if (settings == null && !profile.equals(DEFAULT)) {
            throw new ConfigException(path + "profile names '" + profile + "', which is not in the section profiles");
        }
        // This user is implicit, or is ClickHouse's stock one: the operator has not decided to let everybody in.
        boolean isUndecided = user.name().equals(DEFAULT) && password.isEmpty() && !isOpen && certificates.isEmpty();
        users.put(user.name(), new User(password,
                networks(path, user, isUndecided ? Networks.THIS_MACHINE : Networks.ALL),
                withDefaultReadonly(settings == null || profile.equals(DEFAULT) ? SettingValues.DEFAULTS : settings),
                certificates,
                user.value("default_database").filter(name -> !name.isEmpty()).orElse(Catalog.DEFAULT_DATABASE),
                UserGrants.parse(root, user)));
    }

    /** Statements read the default profile themselves, but the admin RPC sees only the user. */
    private SettingValues withDefaultReadonly(SettingValues own) {
        SettingValues profile = defaultProfile();
        return own.isSet(QuerySettings.READONLY) || profile.get(QuerySettings.READONLY) == 0 ? own
                : own.with(QuerySettings.READONLY, profile.text(QuerySettings.READONLY));
    }

    private static Password password(String path, ConfigNode node) {
        Password.Kind kind = PASSWORDS.getOrDefault(node.name(), Password.Kind.PLAIN);
        if (kind == Password.Kind.BCRYPT) {
            Password password = new Password(kind, node.text().strip());
            if (!BCRYPT.matcher(password.text()).matches()) {
                throw new ConfigException(path + "password_bcrypt is not a bcrypt hash: expected 60 characters that"
                        + " begin with $2a$, $2b$ or $2y$, a cost from 04 to 19 and $");
            }
            if (password.matches("")) {
                throw new ConfigException(path + "password_bcrypt is the hash of an empty password; write no_password"
                        + " if that is meant");
            }
            return password;
        }
        if (kind == Password.Kind.PLAIN) {
            return new Password(kind, node.text());
        }
        String hash = node.text().strip().toLowerCase(Locale.ROOT);
        int digits = kind == Password.Kind.SHA256_HEX ? 64 : 40;
        if (!hash.matches("[0-9a-f]{" + digits + "}")) {
            throw new ConfigException(path + node.name() + " is not a valid hash: expected exactly " + digits
                    + " hexadecimal digits; docs/operate/security.md shows how to create it");
        }
        return new Password(kind, hash);
    }

    private static List<LoginMethod> certificates(String path, ConfigNode user) {
        List<LoginMethod> methods = new ArrayList<>();
        for (ConfigNode section : user.all("ssl_certificates")) {
            if (section.children().isEmpty()) {
                throw new ConfigException(path + "ssl_certificates has no common_name or subject_alt_name");
            }
            for (ConfigNode name : section.children()) {
                String key = path + "ssl_certificates." + name.name();
                UserClauses.MethodKind kind = switch (name.name()) {
                    case "common_name" -> UserClauses.MethodKind.CERTIFICATE_CN;
                    case "subject_alt_name" -> UserClauses.MethodKind.CERTIFICATE_SAN;
                    default -> throw new ConfigException(key + " is not known; write common_name or subject_alt_name");
                };
                if (kind == UserClauses.MethodKind.CERTIFICATE_SAN && !LoginMethod.isAlternativeName(name.text())) {
                    throw new ConfigException(
                            key + " is '" + name.text() + "', but must begin with DNS:, URI: or EMAIL:");
                }
                methods.add(new LoginMethod(kind, Optional.empty(), List.of(name.text()), Optional.empty()));
            }
        }
        return methods;
    }

    private static Networks networks(String path, ConfigNode user, Networks otherwise) {
        Optional<ConfigNode> section = user.child("networks");
        if (section.isEmpty()) {
            return otherwise;
        }
        if (section.get().children().isEmpty()) {
            throw new ConfigException(
                    path + "networks has no ip, host or host_regexp, so no client"
                            + " could connect; the ip ::/0 allows all addresses");
        }
        return new Networks(section.get().children().stream().map(each -> origin(path, each)).toList());
    }

    private static Origin origin(String path, ConfigNode node) {
        String key = path + "networks." + node.name();
        try {
            return switch (node.name()) {
                case "ip" -> Origin.ofIp(node.text());
                case "host" -> new Origin.Host(node.text());
                case "host_regexp" -> new Origin.HostPattern(node.text());
                default -> throw new ConfigException(key + " is not known; write ip, host or host_regexp");
            };
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key + " is '" + node.text() + "', but must be "
                    + (node.name().equals("ip") ? "an address or a network such as 10.0.0.0/8"
                            : "a regular expression: " + e.getMessage()),
                    e);
        }
    }
}
