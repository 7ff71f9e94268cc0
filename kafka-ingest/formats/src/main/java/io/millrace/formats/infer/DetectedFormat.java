package io.millrace.formats.infer;

import java.util.Map;

/**
 * The format of some Kafka messages.
 *
 * @param skipBytes the length of a schema registry's header that the format does not read itself; else 0
 * @param settings  the format settings that it needs, by name
 */
public record DetectedFormat(String name, int skipBytes, Map<String, String> settings) {
    public DetectedFormat {
        settings = Map.copyOf(settings);
    }

    DetectedFormat(String name, int skipBytes) {
        this(name, skipBytes, Map.of());
    }
}
