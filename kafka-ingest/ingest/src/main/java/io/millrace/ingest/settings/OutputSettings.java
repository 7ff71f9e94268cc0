package io.millrace.ingest.settings;

/**
 * How a Kafka table writes.
 *
 * @param mapsVirtualColumns {@code kafka_map_virtual_columns_on_write}
 */
public record OutputSettings(boolean mapsVirtualColumns, ViewDelivery viewDelivery) {
    public static final OutputSettings DEFAULT = new OutputSettings(false, ViewDelivery.AUTO);
}
