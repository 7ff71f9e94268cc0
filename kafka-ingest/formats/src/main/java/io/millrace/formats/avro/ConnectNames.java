package io.millrace.formats.avro;

/** The names that Kafka Connect and Debezium give their types, in the property {@code connect.name} of a schema. */
final class ConnectNames {
    private ConnectNames() {}

    /** Whether it is a date or a time of day as text with the mark of UTC, such as {@code 2024-04-05Z}. */
    static boolean endsWithZ(String name) {
        return name.equals("io.debezium.time.IsoDate") || name.equals("io.debezium.time.IsoTime")
                || name.equals("io.debezium.time.ZonedTime");
    }

    /** The other way round; empty if there is none. */
    static String nameOf(String logicalType) {
        return switch (logicalType) {
            case "date" -> "io.debezium.time.Date";
            case "time-millis" -> "io.debezium.time.Time";
            case "time-micros" -> "io.debezium.time.MicroTime";
            case "timestamp-millis" -> "io.debezium.time.Timestamp";
            case "timestamp-micros" -> "io.debezium.time.MicroTimestamp";
            case "decimal" -> "org.apache.kafka.connect.data.Decimal";
            default -> "";
        };
    }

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
