package io.millrace.formats;

import static io.millrace.formats.BinaryFormatsTest.decode;
import static io.millrace.formats.BinaryFormatsTest.encode;
import static io.millrace.formats.BinaryFormatsTest.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.text.FormatSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No format gives the value of a struct's field to an element that is named like another field. */
final class StructFieldsTest {
    private static String reread(String format, FormatSettings settings, String written, String value, String read) {
        byte[] bytes = encode(format, rows(Golden.schema("t " + written), value), settings);
        return Golden.tsv(decode(format, Golden.schema("t " + read), settings, bytes)).strip();
    }

    private static FormatSettings schema(String text) {
        return Golden.DEFAULTS.with("format_schema_source", "string").with("format_schema", text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(HIGH Int8, Low Int8)          | (2,1)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(high Int8, Low Int8)          | (2,1)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(High Int8)                    | (2)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(High Int8, mean Int8)         | (2,0)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(Low Int8, top Int8)           | (1,2)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(low Int8, top Int8)           | (1,0)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(a Int8, b Int8)               | (1,2)
            Tuple(low Int8, high Int8)          | (1,2)   | Tuple(Int8, Int8)                   | (1,2)
            Tuple(min_x Int8, max_x Int8)       | (1,2)   | Tuple(maxX Int8, minX Int8)         | (2,1)
            Tuple(x Int8, X Int8)               | (1,2)   | Tuple(X Int8, x Int8)               | (2,1)
            Tuple(x Int8, y Int8)               | (1,2)   | Tuple(X Int8, x Int8)               | (0,1)
            Array(Tuple(low Int8, high Int8))   | [(1,2)] | Array(Tuple(High Int8, Low Int8))   | [(2,1)]
            Array(Tuple(value Int8, key Int8))  | [(1,2)] | Map(Int8, Int8)                     | {2:1}
            Array(Tuple(Value Int8, name Int8)) | [(1,2)] | Map(Int8, Int8)                     | {2:1}
            Array(Tuple(value Int8, key Int8))  | [(1,2)] | Array(Tuple(Int8, Int8))            | [(1,2)]
            """)
    void columnarFormatsFollowNamesThatAreAlike(String written, String value, String read, String expected) {
        for (String format : ColumnarFormatsTest.formats()) {
            assertThat(reread(format, Golden.DEFAULTS, written, value, read)).as(format).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Parquet", "Avro", "BSONEachRow"})
    void aStructWithOtherFieldsIsRefused(String format) {
        assertThatThrownBy(() -> reread(format, Golden.DEFAULTS, "Tuple(a Int32, b Int32)", "(1,2)", "Tuple(c Int32)"))
                .hasMessageContaining(format.equals("Avro") ? "t.c" : "Tuple(c Int32)");
    }

    @Test
    void avroFindsTheKeyOfAPair() {
        assertThat(reread("Avro", Golden.DEFAULTS, "Array(Tuple(value Int32, key Int32))", "[(1,2)]",
                "Map(Int32, Int32)")).isEqualTo("{2:1}");
    }

    @Test
    void protobufFollowsNamesThatAreAlike() {
        FormatSettings range = schema("message M { message R { optional int32 min_x = 1; optional int32 max_x = 2; }"
                + " optional R t = 1; }");
        assertThat(reread("Protobuf", range, "Tuple(Int32, Int32)", "(1,2)", "Tuple(maxX Int32, minX Int32)"))
                .isEqualTo("(2,1)");
        FormatSettings pairs = schema("message M { message P { optional int32 value = 1; optional int32 name = 2; }"
                + " repeated P t = 1; }");
        assertThat(reread("Protobuf", pairs, "Array(Tuple(Int32, Int32))", "[(1,2)]", "Map(Int32, Int32)"))
                .isEqualTo("{2:1}");
    }

    @Test
    void capnProtoTakesNoPositionAgainstAName() {
        FormatSettings range = schema("struct M { t @0 :R; struct R { low @0 :Int8; high @1 :Int8; } }");
        assertThat(reread("CapnProto", range, "Tuple(Int8, Int8)", "(1,2)", "Tuple(low Int8, top Int8)"))
                .isEqualTo("(1,2)");
        assertThatThrownBy(() -> reread("CapnProto", range, "Tuple(Int8, Int8)", "(1,2)", "Tuple(high Int8, x Int8)"))
                .hasMessageContainingAll("[low, high]", "column t");
    }
}
