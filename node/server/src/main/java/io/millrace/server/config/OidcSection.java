package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The section {@code oidc}: whose tokens are trusted, and what their claims mean.
 *
 * @param keys         where the issuer's keys are; empty if its discovery document says it
 * @param groupsClaim  the name of a claim, or a path with dots
 * @param rolesOfGroup roles by group
 * @param roles        of everybody with a valid token
 * @param client       the OAuth client of the console's single sign-on, if there is one
 */
public record OidcSection(String issuer, Set<String> audiences, Optional<URI> keys, String userClaim,
        String groupsClaim, Map<String, Set<String>> rolesOfGroup, Set<String> roles, Optional<Client> client) {
    private static final Set<String> KEYS = Set.of("issuer", "audience", "jwks_uri", "username_claim", "groups_claim",
            "groups", "roles", "client_id", "client_secret", "scope");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** @param secret only for the issuer's token endpoint; empty for a public client */
    public record Client(String id, Optional<String> secret, String scope) {
        @Override
        public String toString() {
            return "Client[id=" + id + ", scope=" + scope + "]";
        }
    }

    public OidcSection {
        audiences = Set.copyOf(audiences);
        rolesOfGroup = Map.copyOf(rolesOfGroup);
        roles = Set.copyOf(roles);
    }

    /** @throws ConfigException naming the key at fault */
    public static Optional<OidcSection> parse(ConfigNode root) {
        return root.child("oidc").map(section -> {
            ConfigKeys.refuseUnknown("oidc.", section, KEYS);
            String issuer = one(section, "oidc.", "issuer").orElseThrow(() -> missing("oidc.issuer"));
            var _ = address("issuer", issuer);
            return new OidcSection(issuer, Set.copyOf(required(section, "oidc.", "audience")),
                    one(section, "oidc.", "jwks_uri").map(text -> address("jwks_uri", text)),
                    one(section, "oidc.", "username_claim").orElse("sub"),
                    one(section, "oidc.", "groups_claim").orElse("groups"), rolesOfGroup(section),
                    Set.copyOf(section.texts("roles")), client(section));
        });
    }

    /** An attacker who can alter the keys in transit can log in as anybody. So they must come over TLS, or from this machine. */
    public static Optional<URI> safeAddress(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(uri -> uri.getHost() != null && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme()) && LOOPBACK.matcher(uri.getHost()).matches())));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static Optional<Client> client(ConfigNode section) {
        Optional<String> id = one(section, "oidc.", "client_id");
        String scope = String.join(" ", section.texts("scope"));
        if (!scope.isEmpty() && (id.isEmpty() || !List.of(scope.split(" ", -1)).contains("openid"))) {
            throw new ConfigException(
                    "oidc.scope is '" + scope + "', but must include openid, and needs oidc.client_id");
        }
        Optional<String> secret = one(section, "oidc.", "client_secret");
        if (secret.isPresent() && id.isEmpty()) {
            throw missing("oidc.client_id");
        }
        return id.map(each -> new Client(each, secret, scope.isEmpty() ? "openid profile email" : scope));
    }

    private static URI address(String key, String text) {
        return safeAddress(text).orElseThrow(() -> new ConfigException(
                "oidc." + key + " is '" + text + "', but must be a URL with https, or with http on this machine"));
    }

    private static Map<String, Set<String>> rolesOfGroup(ConfigNode section) {
        Map<String, Set<String>> roles = new HashMap<>();
        for (ConfigNode group : section.all("groups")) {
            ConfigKeys.refuseUnknown("oidc.groups.", group, Set.of("name", "roles"));
            String name = one(group, "oidc.groups.", "name").orElseThrow(() -> missing("oidc.groups.name"));
            roles.computeIfAbsent(name, _ -> new HashSet<>()).addAll(required(group, "oidc.groups.", "roles"));
        }
        return roles;
    }

    private static List<String> required(ConfigNode node, String path, String key) {
        List<String> texts = node.texts(key);
        if (texts.isEmpty()) {
            throw missing(path + key);
        }
        return texts;
    }

    private static Optional<String> one(ConfigNode node, String path, String key) {
        List<String> texts = node.texts(key);
        if (texts.size() > 1) {
            throw new ConfigException(path + key + " has " + texts.size() + " values, but takes only one");
        }
        return texts.stream().findFirst();
    }

    private static ConfigException missing(String key) {
        return new ConfigException(key + " is missing; docs/operate/access.md has an example");
    }
}
