package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * What HTTP's clients may ask for, and how long they may take. Bodies may have any size: they are read as they come.
 *
 * @param maxConnections open at once; one more is closed
 * @param maxStatements  running at once; one more is refused with code 202
 * @param keepAlive      from an answer to the first byte of the next request
 * @param headTimeout    from the first byte of a request to the end of its head
 * @param receiveTimeout between two bytes of a body
 * @param sendTimeout    without a byte taken by the client
 * @param maxLineBytes   of a request's first line, with the URI
 * @param maxHeaderBytes of all header fields together
 */
public record HttpLimits(int maxConnections, int maxStatements, Duration keepAlive, Duration headTimeout,
        Duration receiveTimeout, Duration sendTimeout, int maxLineBytes, int maxHeaderBytes) {
    private static final String PROFILE = "profiles.default.";
    private static final Set<String> SETTINGS = Set.of("http_headers_read_timeout", "http_receive_timeout",
            "http_send_timeout", "http_max_uri_size", "http_max_request_header_size");
    /** Where nothing is configured. */
    public static final HttpLimits DEFAULT = parse(ConfigNode.empty("clickhouse"), Map.of());

    /** @param profile what the default profile sets, checked */
    static HttpLimits parse(ConfigNode root, Map<String, String> profile) {
        return new HttpLimits((int) key(root, "max_connections", 4096, 1_000_000),
                (int) key(root, "max_concurrent_queries", 100, 1_000_000),
                Duration.ofSeconds(key(root, "keep_alive_timeout", 30, 86_400)),
                seconds(profile, "http_headers_read_timeout", 30),
                seconds(profile, "http_receive_timeout", 30),
                // more than ClickHouse's: people look at the first rows before they fetch the next
                seconds(profile, "http_send_timeout", 300),
                size(profile, "http_max_uri_size", 1 << 20),
                // less than ClickHouse's: nobody has a header of 10 MB
                size(profile, "http_max_request_header_size", 1 << 17));
    }

    /** Whether a key such as {@code profiles.default.http_send_timeout} says one of these, and so holds from a node's start. */
    static boolean isOfProfile(String key) {
        return key.startsWith(PROFILE) && SETTINGS.contains(key.substring(PROFILE.length()));
    }

    /** As in ClickHouse, 0 is no limit. */
    private static long key(ConfigNode root, String key, long usual, long max) {
        return root.value(key).map(text -> unlimited(NodeConfigParser.number(key, text, 0, max), max)).orElse(usual);
    }

    private static Duration seconds(Map<String, String> profile, String setting, long usual) {
        return Duration.ofSeconds(setting(profile, setting, usual, 86_400));
    }

    private static int size(Map<String, String> profile, String setting, int usual) {
        return (int) setting(profile, setting, usual, 1 << 30);
    }

    private static long setting(Map<String, String> profile, String setting, long usual, long max) {
        String text = profile.get(setting);
        return text == null ? usual
                : unlimited(NodeConfigParser.number(PROFILE + setting, text, 0, max), max);
    }

    private static long unlimited(long limit, long max) {
        return limit == 0 ? max : limit;
    }
}
