package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import java.util.Optional;
import java.util.Set;

/**
 * ClickHouse's section {@code prometheus}: a port of its own for what the node counts and measures.
 *
 * @param endpoint the page's path
 * @param port     0 takes a free one
 * @param metrics  whether ClickHouse's {@code system.metrics} are shown there; likewise the others
 */
public record PrometheusSection(String endpoint, int port, boolean metrics, boolean events,
        boolean asynchronousMetrics) {
    private static final Set<String> KEYS = Set.of("endpoint", "port", "metrics", "events", "asynchronous_metrics");

    /**
     * Empty without a port, as in ClickHouse.
     *
     * @throws ConfigException naming the key at fault and what it may be
     */
    public static Optional<PrometheusSection> parse(ConfigNode root) {
        ConfigNode section = root.section("prometheus");
        ConfigKeys.refuseUnknown("prometheus.", section, KEYS);
        return section.value("port").map(port -> of(section, port.strip()));
    }

    private static PrometheusSection of(ConfigNode section, String port) {
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535) {
            throw new ConfigException("prometheus.port is '" + port + "', but must be a whole number from 0 to 65535");
        }
        String endpoint = section.value("endpoint").orElse("/metrics");
        if (!endpoint.startsWith("/")) {
            throw new ConfigException(
                    "prometheus.endpoint is '" + endpoint + "', but must start with '/', such as /metrics");
        }
        return new PrometheusSection(endpoint, Integer.parseInt(port), isOn(section, "metrics"),
                isOn(section, "events"),
                isOn(section, "asynchronous_metrics"));
    }

    private static boolean isOn(ConfigNode section, String key) {
        String text = section.value(key).orElse("true");
        return switch (text) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw new ConfigException("prometheus." + key + " is '" + text + "', but must be true or false");
        };
    }
}
