package io.millrace.formats.avro;

/** The names that Kafka Connect and Debezium give their types, in the property {@code connect.name} of a schema. */
final class ConnectNames {
    /** A string such as {@code 2024-04-05Z}. */
    static final String ISO_DATE = "io.debezium.time.IsoDate";

    private ConnectNames() {}

    /** The logical type that has the same unit; empty if there is none. Avro itself has no {@code time-nanos}. */
    static String logicalTypeOf(String name) {
        return switch (name) {
            case "io.debezium.time.Date", "org.apache.kafka.connect.data.Date" -> "date";
            case "io.debezium.time.Time", "org.apache.kafka.connect.data.Time" -> "time-millis";
            case "io.debezium.time.MicroTime" -> "time-micros";
            case "io.debezium.time.NanoTime" -> "time-nanos";
            case "io.debezium.time.Timestamp", "org.apache.kafka.connect.data.Timestamp" -> "timestamp-millis";
            case "io.debezium.time.MicroTimestamp" -> "timestamp-micros";
            case "io.debezium.time.NanoTimestamp" -> "timestamp-nanos";
            case "org.apache.kafka.connect.data.Decimal" -> "decimal";
            default -> "";
        };
    }
}
