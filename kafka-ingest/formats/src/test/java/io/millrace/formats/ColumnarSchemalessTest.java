package io.millrace.formats;

import static io.millrace.formats.BinaryFormatsTest.decode;
import static io.millrace.formats.BinaryFormatsTest.encode;
import static io.millrace.formats.BinaryFormatsTest.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.type.Block;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON, Dynamic and Variant in Parquet, ORC and Arrow. Files of other writers are in the recorded queries. */
final class ColumnarSchemalessTest {
    private static byte[] file(String format, String type, String tsv) {
        return encode(format, rows(Golden.schema("v " + type), tsv), Golden.DEFAULTS);
    }

    private static Block read(String format, String type, byte[] file) {
        return decode(format, Golden.schema("v " + type), Golden.DEFAULTS, file);
    }

    /** RowBinary also tells the types inside. */
    private static void assertSame(Block actual, Block expected) {
        assertThat(Golden.tsv(actual)).isEqualTo(Golden.tsv(expected));
        assertThat(encode("RowBinary", actual, Golden.DEFAULTS))
                .isEqualTo(encode("RowBinary", expected, Golden.DEFAULTS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Nullable(String)                 | \\N                   | JSON                            | {}
            Nullable(String)                 | \\N                   | Nullable(JSON)                  | \\N
            Nullable(Int64)                  | \\N                   | Dynamic                         | \\N
            Array(String)                    | ['{"a":1}']           | Array(JSON)                     | ['{"a":1}']
            Tuple(a Int8, b Tuple(c String)) | (1,('x'))             | JSON(a UInt8, SKIP b)           | {"a":1}
            Tuple(a Int8, b Tuple(c String)) | (1,('x'))             | Tuple(b JSON)                   | ('{"c":"x"}')
            Tuple(t DateTime64(9))           | ('2021-03-04 05:06:07.000000008') | JSON                | {"t":"2021-03-04 05:06:07.000000008"}
            Map(Int8, Array(Float64))        | {1:[0.5]}             | JSON                            | {"1":[0.5]}
            Int32                            | 7                     | Variant(String, UInt64)         | 7
            Float32                          | 0.5                   | Variant(Float64, Int64)         | 0.5
            Decimal(5, 2)                    | 1.25                  | Variant(Decimal(18, 4), String) | 1.25
            String                           | 7                     | Variant(Date, Int64)            | 7
            String                           | a                     | Variant(LowCardinality(String), Int8) | a
            Array(Int8)                      | [7]                   | Variant(Array(Int64), Array(Date)) | [7]
            Point                            | (1,2)                 | Geometry                        | (1,2)
            """)
    void readsOrdinaryFields(String written, String value, String type, String expected) {
        for (String format : ColumnarFormatsTest.formats()) {
            assertSame(read(format, type, file(format, written, value + "\n" + value)),
                    rows(Golden.schema("v " + type), expected + "\n" + expected));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Int32       | 300  | Variant(String, UInt8) | out of range
            Int32       | 1    | Variant(Int8, Int64)   | is to hold Int32
            Array(Int8) | [1]  | JSON                   | a string, a map or a struct
            String      | [1]  | Nullable(JSON)         | [1]
            """)
    void namesWhatDoesNotFit(String written, String value, String type, String why) {
        for (String format : ColumnarFormatsTest.formats()) {
            assertThatThrownBy(() -> read(format, type, file(format, written, value))).hasMessageContainingAll(why,
                    "column v");
        }
    }

    @Test
    void readsTheUnionsOfOrc() {
        // From pyarrow: a union of a number and a string.
        byte[] file = Golden.unpacked(
                "H4sIAAAAAAACA12QTUrEQBCF66cTi6INoUGnyWrIKohIcDmrwYHRjU4YPIHgFSTgJngCj+AB3Hozl4LWdOLATDe8r+r14j16"
                        + "s11pHpy4DlSVAKb5TDPYneCFQi5a+njeodm8MwvBWhT7gH2kDn4AAX4/1vi5hKHXXPISoiRi9IkUZ4mciOZnRjCf0k6RjWTv"
                        + "nHaOaE2ghL3Sv1Z8e/+oFzoWHfWw5VE94fILKzXcxGL+3Li6EB8QK3yZQwMt1F5OAxFPm4jbTyfj1LpFCpr0IG5xFLd8f7jD"
                        + "p+z6yq682k8Mg6sJfHPZ5m/fzJvtavYHGuQbSXcBAAA=");
        for (String type : new String[] {"Variant(Int64, String)", "Dynamic", "Nullable(String)"}) {
            assertThat(Golden.tsv(read("ORC", type, file))).isEqualTo("5\nx\n\\N\n6\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Parquet", "Arrow", "ArrowStream"})
    void writesJsonAsItsText(String format) {
        String text = "[('{\"a\":{\"b\":1}}',NULL)]\n[]\n";
        String type = "Array(Tuple(JSON, Nullable(JSON)))";
        byte[] file = file(format, type, text);
        assertSame(read(format, type, file), rows(Golden.schema("v " + type), text));
        assertThat(Golden.tsv(read(format, type.replace("JSON", "String"), file))).isEqualTo(text);
        assertThat(new String(file, StandardCharsets.ISO_8859_1).contains("arrow.json"))
                .isEqualTo(format.startsWith("Arrow"));
    }

    @ParameterizedTest
    @CsvSource({"ORC,JSON", "Parquet,Dynamic", "Arrow,Array(Variant(Int8))"})
    void refusesToWriteWhatTheFormatLacks(String format, String type) {
        assertThatThrownBy(() -> file(format, type, "")).hasMessageContainingAll(format, "column v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Point", "Polygon", "Geometry"})
    void namesWellKnownBinaryAsTheCause(String type) {
        byte[] point = ByteBuffer.allocate(22).put((byte) 21).put((byte) 0).putInt(1).putDouble(3).putDouble(4).array();
        byte[] file = encode("Parquet", read("RowBinary", "String", point), Golden.DEFAULTS);
        assertThatThrownBy(() -> read("Parquet", type, file)).hasMessageContainingAll("WKB", "column v");
    }
}
