package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import java.time.Duration;
import java.util.List;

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
    private static final List<SettingKey<?>> SETTINGS = List.of(QuerySettings.HTTP_HEADERS_READ_TIMEOUT,
            QuerySettings.HTTP_RECEIVE_TIMEOUT, QuerySettings.HTTP_SEND_TIMEOUT, QuerySettings.HTTP_MAX_URI_SIZE,
            QuerySettings.HTTP_MAX_REQUEST_HEADER_SIZE);
    /** Where nothing is configured. */
    public static final HttpLimits DEFAULT = parse(ConfigNode.empty("clickhouse"), SettingValues.DEFAULTS);

    /** @param profile what the default profile sets */
    static HttpLimits parse(ConfigNode root, SettingValues profile) {
        return new HttpLimits((int) key(root, "max_connections", 4096, 1_000_000),
                (int) key(root, "max_concurrent_queries", 100, 1_000_000),
                Duration.ofSeconds(key(root, "keep_alive_timeout", 30, 86_400)),
                seconds(profile, QuerySettings.HTTP_HEADERS_READ_TIMEOUT),
                seconds(profile, QuerySettings.HTTP_RECEIVE_TIMEOUT),
                seconds(profile, QuerySettings.HTTP_SEND_TIMEOUT), size(profile, QuerySettings.HTTP_MAX_URI_SIZE),
                size(profile, QuerySettings.HTTP_MAX_REQUEST_HEADER_SIZE));
    }

    /** Whether a key such as {@code profiles.default.http_send_timeout} says one of these, and so holds from a node's start. */
    static boolean isOfProfile(String key) {
        return SETTINGS.stream().anyMatch(setting -> key.equals(PROFILE + setting));
    }

    /** As in ClickHouse, 0 is no limit. */
    private static long key(ConfigNode root, String key, long usual, long max) {
        return unlimited(NodeConfigParser.number(root, key, usual, 0, max), max);
    }

    private static Duration seconds(SettingValues profile, SettingKey<?> setting) {
        return Duration.ofSeconds(setting(profile, setting, 86_400));
    }

    private static int size(SettingValues profile, SettingKey<?> setting) {
        return (int) setting(profile, setting, 1 << 30);
    }

    private static long setting(SettingValues profile, SettingKey<?> setting, long max) {
        return unlimited(NodeConfigParser.number(PROFILE + setting, profile.text(setting), 0, max), max);
    }

    private static long unlimited(long limit, long max) {
        return limit == 0 ? max : limit;
    }
}
