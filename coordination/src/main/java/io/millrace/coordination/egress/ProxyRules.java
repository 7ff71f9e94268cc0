package io.millrace.coordination.egress;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which HTTP proxy a request goes through: that of Java's system properties, or else that of the usual environment variables. Loopback
 * never has one. Immutable.
 */
public final class ProxyRules extends ProxySelector {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyRules.class);
    private static final int MAX_PORT = 65_535;
    private static final Pattern LOOPBACK = Pattern.compile("(.+\\.)?localhost");
    private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");
    private static final Pattern PROXY_URL = Pattern
            .compile("(?i)(?:http://)?(?:([^/]*)@)?([\\w.-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?/?");

    public static final ProxyRules OF_PROCESS = new ProxyRules(System::getProperty, System::getenv);

    /** @param login {@code user:password}, or empty */
    private record Server(InetSocketAddress address, String login, boolean isOfProperties) {}

    /** By the scheme of the request. */
    private final Map<String, Server> servers = new HashMap<>();
    private final Pattern nonProxyHosts;
    private final List<String> noProxy;

    public ProxyRules(Function<String, @Nullable String> properties, Function<String, @Nullable String> environment) {
        for (String scheme : List.of("http", "https")) {
            ofProperties(properties, scheme).or(() -> ofVariable(environment, scheme + "_proxy"))
                    .ifPresent(server -> servers.put(scheme, server));
        }
        this.nonProxyHosts = Pattern.compile(Pattern.quote(value(properties, "http.nonProxyHosts").orElse(""))
                .replace("*", "\\E.*\\Q")
                .replace("|", "\\E|\\Q"), Pattern.CASE_INSENSITIVE);
        this.noProxy = List.of(variable(environment, "no_proxy").orElse("").toLowerCase(Locale.ROOT).split("[,\\s]+"));
    }

    private static Optional<String> value(Function<String, @Nullable String> values, String name) {
        return Optional.ofNullable(values.apply(name)).map(String::strip).filter(text -> !text.isEmpty());
    }

    private static Optional<String> variable(Function<String, @Nullable String> environment, String name) {
        return value(environment, name).or(() -> value(environment, name.toUpperCase(Locale.ROOT)));
    }

    private static Optional<Server> ofProperties(Function<String, @Nullable String> properties, String scheme) {
        String start = scheme + ".proxy";
        String port = value(properties, start + "Port").orElse(scheme.equals("https") ? "443" : "80");
        String login = value(properties, start + "User")
                .map(user -> user + ":" + value(properties, start + "Password").orElse(""))
                .orElse("");
        return value(properties, start + "Host").flatMap(host -> parsed(start + "Host", host + ":" + port))
                .map(url -> new Server(addressOf(url), login, true));
    }

    private static Optional<Server> ofVariable(Function<String, @Nullable String> environment, String name) {
        return variable(environment, name).flatMap(text -> parsed(name, text))
                .map(url -> new Server(addressOf(url), URLDecoder.decode(
                        Objects.requireNonNullElse(url.group(1), "")
                                .replaceAll("%(?!\\p{XDigit}{2})", "%25")
                                .replace("+", "%2B"),
                        StandardCharsets.UTF_8), false));
    }

    /** The environment is shared with other programs, so a proxy of another kind must not stop the node. */
    private static Optional<Matcher> parsed(String name, String url) {
        Optional<Matcher> parts = Optional.of(PROXY_URL.matcher(url))
                .filter(found -> found.matches() && portOf(found) <= MAX_PORT);
        if (parts.isEmpty()) {
            LOG.warn("The proxy of {} is not used: only http://[user:password@]host[:port] is supported", name);
        }
        return parts;
    }

    private static InetSocketAddress addressOf(Matcher url) {
        return InetSocketAddress.createUnresolved(url.group(2), portOf(url));
    }

    private static int portOf(Matcher url) {
        return url.group(3) == null ? 80 : Integer.parseInt(url.group(3));
    }

    private Optional<Server> serverFor(URI url) {
        String host = bare(String.valueOf(url.getHost()).toLowerCase(Locale.ROOT));
        if (LOOPBACK.matcher(host).matches() || literal(host).filter(InetAddress::isLoopbackAddress).isPresent()
                || nonProxyHosts.matcher(host).matches()) {
            return Optional.empty();
        }
        return Optional.ofNullable(servers.get(String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT)))
                .filter(server -> server.isOfProperties() || noProxy.stream().noneMatch(entry -> covers(entry, host)));
    }

    private static String bare(String host) {
        return host.replaceAll("^\\*?\\.|\\.$|[\\[\\]]", "");
    }

    /** As in curl: a name covers its subdomains, and an address may have a prefix length. Nothing is resolved. */
    private static boolean covers(String entry, String host) {
        Optional<InetAddress> address = literal(host);
        if (entry.equals("*") || address.isEmpty()) {
            return entry.equals("*") || ("." + host).endsWith("." + bare(entry));
        }
        byte[] bytes = address.get().getAddress();
        Matcher network = NETWORK.matcher(bare(entry));
        return network.matches() && literal(network.group(1)).map(InetAddress::getAddress)
                .filter(other -> other.length == bytes.length)
                .map(other -> new BigInteger(1, other).xor(new BigInteger(1, bytes)).bitLength())
                .filter(differingBits -> differingBits <= (network.group(2) == null ? 0
                        : Byte.SIZE * bytes.length - Integer.parseInt(network.group(2))))
                .isPresent();
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // a host name, not an address
        }
    }

    @Override
    public List<Proxy> select(URI url) {
        return List
                .of(serverFor(url).map(server -> new Proxy(Proxy.Type.HTTP, server.address())).orElse(Proxy.NO_PROXY));
    }

    /** There is no second proxy to try, and the client reports the failure. */
    @Override
    public void connectFailed(URI url, SocketAddress proxy, IOException failure) {}

    /** {@code user:password} for the proxy of this URL. */
    public Optional<String> loginFor(URI url) {
        return serverFor(url).map(Server::login)
                .filter(login -> !login.isEmpty())
                .map(login -> login.contains(":") ? login : login + ":");
    }

    /** For the JDK's client, which shows this header only to the proxy. An Authenticator would also take over the server's 401. */
    public HttpRequest withLogin(HttpRequest request) {
        return loginFor(request.uri()).map(login -> HttpRequest.newBuilder(request, (_, _) -> true)
                .header("Proxy-Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .build()).orElse(request);
    }
}
