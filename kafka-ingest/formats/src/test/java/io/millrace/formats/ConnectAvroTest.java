package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.text.ByteSink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Avro as Kafka Connect writes it: with names of its own instead of logical types. */
final class ConnectAvroTest {
    /** Reads the value alone and as a branch of a union. */
    private static void assertRead(String avroType, byte[] value, String column, String expected) {
        assertThat(read(avroType, value, column)).isEqualTo(expected);
        ByteSink branch = new ByteSink(32);
        branch.putVarint(2);
        branch.put(value);
        assertThat(read("['null'," + avroType + "]", branch.copyBytes(), column)).isEqualTo(expected);
    }

    private static String read(String avroType, byte[] value, String column) {
        byte[] file = AvroData.container(AvroData.recordOf(avroType), "null", 1, value, 1);
        return Golden.tsv(AvroData.decode("Avro", Golden.schema("x " + column), Golden.DEFAULTS, file)).strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int  | io.debezium.time.Date                   | 20000               | DateTime                | 2024-10-04 00:00:00
            int  | org.apache.kafka.connect.data.Date      | -1                  | DateTime64(0)           | 1969-12-31 00:00:00
            long | io.debezium.time.Timestamp              | 1728000001234       | DateTime64(6)           | 2024-10-04 00:00:01.234000
            long | org.apache.kafka.connect.data.Timestamp | 1728000001234       | DateTime                | 2024-10-04 00:00:01
            long | io.debezium.time.MicroTimestamp         | 1728000001234567    | Nullable(DateTime64(3)) | 2024-10-04 00:00:01.234
            long | io.debezium.time.MicroTimestamp         | 1728000001234567    | DateTime64(6)           | 2024-10-04 00:00:01.234567
            long | io.debezium.time.NanoTimestamp          | 1728000001234567891 | Date                    | 2024-10-04
            long | io.debezium.time.NanoTimestamp          | 1728000001234567891 | Variant(DateTime64(3), String) | 2024-10-04 00:00:01.234
            int  | io.debezium.time.Time                   | 3601500             | DateTime                | 1970-01-01 01:00:01
            int  | org.apache.kafka.connect.data.Time      | 3601500             | DateTime64(6)           | 1970-01-01 01:00:01.500000
            long | io.debezium.time.MicroTime              | 3601500000          | DateTime64(3)           | 1970-01-01 01:00:01.500
            long | io.debezium.time.MicroTime              | 3601500000          | Time64(3)               | 01:00:01.500
            int  | io.debezium.time.Time                   | 3601500             | Nullable(Time)          | 01:00:01
            long | io.debezium.time.NanoTime               | 3601500000000       | DateTime64(3)           | 1970-01-01 01:00:01.500
            long | io.debezium.time.MicroTimestamp         | 1728000001234567    | Int64                   | 1728000001234567
            long | io.debezium.time.MicroTimestamp         | 1728000001234567    | String                  | 1728000001234567""")
    void aNumberKeepsItsUnit(String kind, String name, long number, String column, String expected) {
        ByteSink value = new ByteSink(16);
        value.putVarint(number << 1 ^ number >> 63);
        assertRead("{'type':'" + kind + "','connect.name':'" + name + "'}", value.copyBytes(), column, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            IsoDate        | 2024-10-04Z                      | Date          | 2024-10-04
            IsoDate        | 2024-10-04Z                      | DateTime      | 2024-10-04 00:00:00
            IsoTime        | 10:15:30.25Z                     | Time64(3)     | 10:15:30.250
            ZonedTime      | 10:15:30Z                        | Time          | 10:15:30
            IsoTimestamp   | 2024-10-04T00:00:01.234567Z      | DateTime64(3) | 2024-10-04 00:00:01.234
            ZonedTimestamp | 2024-10-04T02:00:01.234567+02:00 | DateTime64(6) | 2024-10-04 00:00:01.234567""")
    void aTextIsParsed(String name, String text, String column, String expected) {
        ByteSink value = new ByteSink(64);
        value.putVarint(2L * text.length());
        value.put(text);
        assertRead("{'type':'string','connect.name':'io.debezium.time." + name + "'}", value.copyBytes(), column,
                expected);
    }

    @Test
    void aDecimalHasTheScaleOfItsParameters() {
        assertRead("{'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal',"
                + "'connect.parameters':{'scale':'2'}}", AvroData.hex("04f831"), "Decimal(9, 3)", "-19.99");
    }
}
