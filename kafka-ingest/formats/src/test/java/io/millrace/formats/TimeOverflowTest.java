package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dates and times that do not exist or do not fit, in every kind of input. */
final class TimeOverflowTest {
    private static final String SETTING = "date_time_overflow_behavior";
    private static final FormatSettings STRICT = AvroData.settings("");

    private static String read(String format, String type, byte[] data, FormatSettings settings) {
        return Golden.tsv(AvroData.decode(format, Golden.schema("x " + type), settings, data)).strip();
    }

    private static byte[] written(String format, String type, String value) {
        Block block = AvroData.decode("TSV", Golden.schema("x " + type), STRICT, utf8(value));
        return AvroData.encode(format, block, STRICT);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void assertRefusedOrSaturated(String format, String type, byte[] data, FormatSettings settings,
            String edge) {
        assertThatThrownBy(() -> read(format, type, data, settings), "%s %s", format, type)
                .isInstanceOf(UserException.class)
                .hasMessageContaining("DateTime64")
                .hasMessageContaining(SETTING);
        ChangedTimes changed = new ChangedTimes();
        assertThat(read(format, type, data, settings.with(SETTING, "saturate").counting(changed))).as(format)
                .isEqualTo(edge);
        assertThat(changed.count()).as("%s %s", format, type).isEqualTo(1);
        assertThat(changed.firstUnasked()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TSV", "CSV", "JSONEachRow", "JSONCompactEachRow", "Values", "Avro", "Parquet", "ORC",
        "ArrowStream", "MsgPack", "BSONEachRow"})
    void aDateThatDoesNotFitIsRefusedAtAnyDepth(String format) {
        for (List<String> around : List.of(List.of("%s", "%s"), List.of("Nullable(%s)", "%s"),
                List.of("Array(%s)", "['%s']"), List.of("Tuple(n UInt8, d %s)", "(1,'%s')"),
                List.of("Map(String, Array(%s))", "{'k':['%s']}"))) {
            String wide = around.getFirst().replace("%s", "Date32");
            String narrow = around.getFirst().replace("%s", "Date");
            String text = around.getLast();
            String last = text.replace("%s", "2149-06-06");
            assertThat(read(format, narrow, written(format, wide, last), STRICT)).isEqualTo(last);
            assertRefusedOrSaturated(format, narrow, written(format, wide, text.replace("%s", "2149-06-07")), STRICT,
                    last);
            assertRefusedOrSaturated(format, narrow, written(format, wide, text.replace("%s", "1969-12-31")), STRICT,
                    text.replace("%s", "1970-01-01"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TSV", "JSONEachRow", "Values", "Avro", "Parquet", "ORC", "ArrowStream", "BSONEachRow"})
    void aTimeThatDoesNotFitIsRefused(String format) {
        String wide = "DateTime64(3)";
        assertThat(read(format, "DateTime", written(format, wide, "2106-02-07 06:28:15.999"), STRICT))
                .isEqualTo("2106-02-07 06:28:15");
        assertRefusedOrSaturated(format, "DateTime", written(format, wide, "2106-02-07 06:28:16"), STRICT,
                "2106-02-07 06:28:15");
        assertRefusedOrSaturated(format, "Nullable(DateTime)", written(format, wide, "1969-12-31 23:59:59"), STRICT,
                "1970-01-01 00:00:00");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSONEachRow", "Avro", "Parquet", "ORC", "ArrowStream", "MsgPack", "BSONEachRow"})
    void aNumberOfAnotherUnitIsRefused(String format) {
        byte[] micros = written(format, "Int64", "1712345678123456");
        assertThatThrownBy(() -> read(format, "DateTime64(3)", micros, STRICT)).hasMessageContaining("Int64")
                .hasMessageContaining(SETTING);
        assertThat(read(format, "DateTime64(3)", micros, STRICT.with(SETTING, "saturate")))
                .startsWith("9999-12-31 23:59:59");
        assertRefusedOrSaturated(format, "Date32", written(format, "Int32", "-25568"), STRICT, "1900-01-01");
        assertRefusedOrSaturated(format, "DateTime", written(format, "Int64", "4294967296"), STRICT,
                "2106-02-07 06:28:15");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ProtobufSingle | syntax = "proto3"; message M { sint64 x = 1; }
            CapnProto      | @0xb1c2d3e4f5a69788; struct M { x @0 :Int64; }""")
    void numbersOfASchemaAreChecked(String format, String schema) {
        FormatSettings settings = STRICT.with("format_schema_source", "string")
                .with("format_schema", schema)
                .with("format_schema_message_name", "M");
        for (List<String> each : List.of(List.of("Date", "65536", "2149-06-06"),
                List.of("Date32", "120530", "2299-12-31"), List.of("DateTime", "-1", "1970-01-01 00:00:00"))) {
            Block number = AvroData.decode("TSV", Golden.schema("x Int64"), STRICT, utf8(each.get(1)));
            assertRefusedOrSaturated(format, each.getFirst(), AvroData.encode(format, number, settings), settings,
                    each.getLast());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DateTime64(3)   | 9999-12-31 00:00:00  | Date32   | 2299-12-31
            UInt64          | 18446744073709551615 | Date32   | 2299-12-31
            Float64         | -1.5                 | DateTime | 1970-01-01 00:00:00
            Decimal(38, 20) | 5000000000.5         | DateTime | 2106-02-07 06:28:15""")
    void everyKindOfSourceHasItsEdge(String source, String value, String type, String edge) {
        assertRefusedOrSaturated("Parquet", type, written("Parquet", source, value), STRICT, edge);
    }

    @Test
    void aFarDayIsIgnoredAsEarlierReleasesDid() {
        byte[] far = written("Parquet", "DateTime64(3)", "9999-12-31 00:00:00");
        assertThat(read("Parquet", "Date32", far, STRICT.with(SETTING, "ignore"))).isEqualTo("2299-12-31");
    }

    @Test
    void aProtobufTimestampIsChecked() {
        FormatSettings settings = STRICT.with("format_schema_source", "string")
                .with("format_schema", "syntax = \"proto3\"; import \"google/protobuf/timestamp.proto\";"
                        + " message M { google.protobuf.Timestamp x = 1; }");
        assertRefusedOrSaturated("ProtobufSingle", "DateTime", AvroData.hex("0a06088080808010"), settings,
                "2106-02-07 06:28:15");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Date          | best_effort | 2023-02-29            | 2023-03-01
            Date          | best_effort | 2026-25-03            | 1970-01-01
            Date32        | best_effort | 20240431              | 2024-05-01
            Date32        | best_effort | 2024-05-00            | 1900-01-01
            Date          | best_effort | 1931-07-02            | 1970-01-01
            Date32        | best_effort | 1899-12-31            | 1900-01-01
            DateTime      | basic       | 2023-02-29 10:00:00   | 2023-03-01 10:00:00
            DateTime      | basic       | 2023-01-05 25:00:00   | 2023-01-06 01:00:00
            DateTime      | best_effort | 2023-01-05 10:61:00   | 2023-01-05 11:01:00
            DateTime      | best_effort | 2023-00-00 10:00:00   | 2023-01-01 10:00:00
            DateTime64(1) | best_effort | 5 Jan 2023 24:30:00.5 | 2023-01-06 00:30:00.5
            DateTime      | best_effort | 2150-01-01T00:00:00Z  | 2106-02-07 06:28:15""")
    void badTextIsRefusedOrCounted(String type, String notation, String text, String stored) {
        FormatSettings settings = STRICT.with("date_time_input_format", notation);
        byte[] twice = utf8(("{\"x\":\"" + text + "\"}").repeat(2));
        assertThatThrownBy(() -> read("JSONEachRow", type, twice, settings)).hasMessageContaining(text)
                .hasMessageContaining(SETTING)
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code().number()).isEqualTo(321));
        ChangedTimes changed = new ChangedTimes();
        assertThat(read("JSONEachRow", type, twice, settings.with(SETTING, "ignore").counting(changed)))
                .isEqualTo(stored + "\n" + stored);
        assertThat(changed.count()).isEqualTo(2);
        assertThat(changed.firstUnasked()).contains(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Date                      | 0001-01-01                   | 1970-01-01
            Date                      | 9999-12-31                   | 2149-06-06
            Date32                    | 0000-01-01                   | 1900-01-01
            Date32                    | 9999-01-01                   | 2299-12-31
            DateTime                  | 0000-12-30T00:00:00Z         | 1970-01-01 00:00:00
            DateTime                  | 0001-01-01T00:00:00+01:00    | 1970-01-01 00:00:00
            DateTime                  | 9999-12-31T23:59:59-08:00    | 2106-02-07 06:28:15
            DateTime64(3)             | 0000-01-01 00:00:00          | 0000-01-01 00:00:00.000
            DateTime64(9)             | 9999-12-31T23:59:59.9999999Z | 2262-04-11 23:47:16.000000000
            DateTime('Europe/Berlin') | 1970-01-01 00:00:00          | 1970-01-01 01:00:00
            DateTime                  | 2023-01-05 24:00:00          | 2023-01-06 00:00:00
            DateTime                  | 2016-12-31T23:59:60Z         | 2017-01-01 00:00:00""")
    void placeholdersAndEndsOfDaysAreNoErrors(String type, String text, String stored) {
        ChangedTimes changed = new ChangedTimes();
        assertThat(read("CSV", type, utf8(text), STRICT.counting(changed))).isEqualTo(stored);
        assertThat(read("Avro", type, written("Avro", "String", text), STRICT)).isEqualTo(stored);
        assertThat(changed.count()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2023-02-30 10:00:00", "2023-13-01T10:00:00.5Z", "31 Apr 2023"})
    void aTimeOnADayThatDoesNotExistSaysSo(String text) {
        for (String type : List.of("DateTime", "Nullable(DateTime64(3))")) {
            assertThatThrownBy(() -> read("JSONEachRow", type, utf8("{\"x\":\"" + text + "\"}"), STRICT))
                    .hasMessageContaining(text + " does not exist")
                    .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code().number()).isEqualTo(41));
        }
    }

    @Test
    void aBrokenMessageDoesNotLetTheNextDateThrough() {
        BlockBuilder to = new BlockBuilder(Golden.schema("x Date"), 2);
        RowDecoder decoder = InputFormats.decoder("JSONEachRow", to.schema(), STRICT);
        byte[] broken = utf8("{\"x\":\"1931-07-021\"}");
        byte[] early = utf8("{\"x\":\"1931-07-02\"}");
        assertThatThrownBy(() -> decoder.decode(broken, 0, broken.length, to)).isInstanceOf(UserException.class);
        assertThatThrownBy(() -> decoder.decode(early, 0, early.length, to)).hasMessageContaining("out of range");
    }

    @Test
    void aNullableColumnLosesNoDate() {
        for (String text : List.of("2023-02-29 10:00:00", "1950-01-01 00:00:00")) {
            assertThatThrownBy(() -> read("Parquet", "Nullable(DateTime)", written("Parquet", "String", text), STRICT))
                    .hasMessageContaining(text);
        }
        assertThat(read("Parquet", "Nullable(DateTime)", written("Parquet", "String", "never"), STRICT))
                .isEqualTo("\\N");
    }

    @Test
    void typedPathsAreCheckedAndAVariantTakesAMemberThatFits() {
        assertThatThrownBy(() -> read("JSONEachRow", "JSON(d Date)", utf8("{\"x\":{\"d\":\"1931-07-02\"}}"), STRICT))
                .hasMessageContaining("1931-07-02")
                .hasMessageContaining(SETTING);
        assertThat(read("CSV", "Variant(Date, Date32)", utf8("1931-07-02"), STRICT)).isEqualTo("1931-07-02");
    }

    @Test
    void aNumberBeyondALongDoesNotWrapIntoRange() {
        assertThatThrownBy(() -> read("JSONEachRow", "DateTime64(9)", utf8("{\"x\":18446744073709551617}"), STRICT))
                .hasMessageContaining("18446744073709551617");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Asia/Tokyo       | Date             | 2031-03-10
            Asia/Tokyo       | Nullable(String) | 2031-03-10 01:15:00.000
            Asia/Tokyo       | DateTime         | 2031-03-09 16:15:00
            America/Edmonton | Date32           | 2031-03-09""")
    void anArrowTimestampHasItsDayInItsOwnZone(String zone, String type, String expected) {
        byte[] data = written("ArrowStream", "DateTime64(3, '" + zone + "')", "2031-03-09T16:15:00Z");
        assertThat(read("ArrowStream", type, data, STRICT)).isEqualTo(expected);
    }

    @Test
    void theTimeZeroIsADateInEveryZone() {
        byte[] zero = written("ArrowStream", "DateTime64(3, 'America/Lima')", "1970-01-01T00:00:00Z");
        assertThat(read("ArrowStream", "Date", zero, STRICT)).isEqualTo("1970-01-01");
    }

    @Test
    void anUnsignedMsgPackNumberMayBeATimeBefore1970() {
        assertThat(read("MsgPack", "Array(DateTime64(0))", AvroData.hex("91cfffffffffda616280"), STRICT))
                .isEqualTo("['1950-01-01 00:00:00']");
    }
}
