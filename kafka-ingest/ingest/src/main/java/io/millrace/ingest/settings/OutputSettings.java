package io.millrace.ingest.settings;

/**
 * How a Kafka table writes.
 *
 * @param mapsVirtualColumns {@code kafka_map_virtual_columns_on_write}
 */
public record OutputSettings(boolean mapsVirtualColumns) {
    public static final OutputSettings DEFAULT = new OutputSettings(false);
}
