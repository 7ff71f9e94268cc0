package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One entry of the section {@code schema_registries}: the bearer token for a registry. It is tied to the URL, so that nobody can have
 * it sent elsewhere by naming another registry in a statement.
 *
 * @param url     without a final slash
 * @param headers what Confluent Cloud wants to know beside the token
 */
public record RegistryLogin(String url, Source source, Map<String, String> headers) {
    private static final Set<String> SOURCES = Set.of("bearer_token", "bearer_token_file", "oauth");
    private static final Set<String> KEYS = Set.of("url", "bearer_token", "bearer_token_file", "oauth",
            "logical_cluster",
            "identity_pool_id");
    private static final Map<String, String> HEADERS = Map.of("logical_cluster", "target-sr-cluster",
            "identity_pool_id",
            "Confluent-Identity-Pool-Id");
    private static final Pattern LEADS_UP = Pattern.compile("(?i)(\\.|%2e){2}");
    private static final Pattern HEADER_WORD = Pattern.compile("[!-~]{1,32768}");

    public RegistryLogin {
        headers = Map.copyOf(headers);
    }

    /** Where the token comes from. No {@code toString} shows a secret. */
    public sealed interface Source {}

    /** The token itself. */
    public record FixedToken(String token) implements Source {
        @Override
        public String toString() {
            return "[HIDDEN]";
        }
    }

    /** A file that somebody else keeps up to date. */
    public record TokenFile(Path path) implements Source {}

    /** OAuth's grant of that name. {@code scope} may be empty. */
    public record ClientCredentials(URI tokenUrl, String clientId, String secret, String scope) implements Source {
        @Override
        public String toString() {
            return clientId + " at " + tokenUrl.getHost();
        }
    }

    /** Whether it is this registry, or a path below it such as a context. */
    public boolean covers(String registryUrl) {
        return (registryUrl + "/").regionMatches(true, 0, url + "/", 0, url.length() + 1)
                && !LEADS_UP.matcher(registryUrl.substring(url.length())).find();
    }

    /** Whether a header can carry it: one word of ASCII, of a sensible length. */
    public static boolean isToken(String text) {
        return HEADER_WORD.matcher(text).matches();
    }

    /** The longest URL comes first. */
    static List<RegistryLogin> parse(ConfigNode root) {
        return root.section("schema_registries")
                .children()
                .stream()
                .map(entry -> of("schema_registries." + entry.name() + ".", entry))
                .sorted(Comparator.comparingInt(login -> -login.url().length()))
                .toList();
    }

    private static RegistryLogin of(String prefix, ConfigNode entry) {
        ConfigKeys.refuseUnknown(prefix, entry, KEYS);
        Map<String, String> headers = new HashMap<>();
        HEADERS.forEach(
                (key, header) -> entry.child(key).ifPresent(_ -> headers.put(header, word(prefix, entry, key))));
        return new RegistryLogin(url(prefix, entry, "url").toString().replaceFirst("/+$", ""), source(prefix, entry),
                headers);
    }

    private static Source source(String prefix, ConfigNode entry) {
        List<ConfigNode> given = entry.children().stream().filter(each -> SOURCES.contains(each.name())).toList();
        if (given.size() != 1) {
            throw new ConfigException(
                    prefix + "url needs exactly one of bearer_token, bearer_token_file and oauth beside it");
        }
        ConfigNode source = given.getFirst();
        if (source.name().equals("bearer_token")) {
            return new FixedToken(word(prefix, entry, source.name()));
        }
        if (source.name().equals("bearer_token_file")) {
            return new TokenFile(Path.of(required(prefix, entry, source.name())));
        }
        String inner = prefix + "oauth.";
        ConfigKeys.refuseUnknown(inner, source, Set.of("token_url", "client_id", "client_secret", "scope"));
        return new ClientCredentials(url(inner, source, "token_url"), required(inner, source, "client_id"),
                required(inner, source, "client_secret"), source.value("scope").orElse(""));
    }

    private static String required(String prefix, ConfigNode parent, String key) {
        return parent.value(key)
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new ConfigException(prefix + key + " is missing or empty"));
    }

    private static String word(String prefix, ConfigNode parent, String key) {
        String text = required(prefix, parent, key);
        if (!isToken(text)) {
            throw new ConfigException(
                    prefix + key + " must be one word of ASCII characters, without 'Bearer' before it");
        }
        return text;
    }

    /** The text is not repeated, because it may have a password. */
    private static URI url(String prefix, ConfigNode parent, String key) {
        String advice = prefix + key + " must look like http[s]://host[:port][/path], without a user or password";
        try {
            URI url = new URI(required(prefix, parent, key));
            if (url.getHost() == null || url.getUserInfo() != null || url.getPort() > 0xffff
                    || !Objects.toString(url.getScheme()).matches("https?")) {
                throw new ConfigException(advice);
            }
            return url;
        } catch (URISyntaxException _) {
            throw new ConfigException(advice);
        }
    }
}
