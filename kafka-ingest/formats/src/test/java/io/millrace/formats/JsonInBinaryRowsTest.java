package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON, Dynamic and Variant columns in Avro, Protobuf, BSON and MsgPack. */
final class JsonInBinaryRowsTest {
    /** Writes one row, which is given as TSV, and reads it into other columns. */
    private static String carried(String format, String written, String row, String read) {
        FormatSettings settings = AvroData.settings("input_format_avro_allow_missing_fields=1");
        Block block = AvroData.decode("TSV", Golden.schema(written), settings, row.getBytes(StandardCharsets.UTF_8));
        byte[] data = AvroData.encode(format, block, settings);
        return Golden.tsv(AvroData.decode(format, Golden.schema(read), settings, data)).strip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "AvroConfluent", "Protobuf", "BSONEachRow", "MsgPack"})
    void aTextFillsJsonAtAnyDepth(String format) {
        assertThat(carried(format, "x String", "{\"b.c\": [1], \"a\": \"7\", \"d\": 1}", "x JSON(a UInt8, SKIP d)"))
                .isEqualTo("{\"a\":7,\"b\":{\"c\":[1]}}");
        assertThat(carried(format, "x Map(String, Array(String))", "{'k':['{\"a\": 1}','{ }']}",
                "x Map(String, Array(JSON))")).isEqualTo("{'k':['{\"a\":1}','{}']}");
        String optional = "n UInt8, x Nullable(String)";
        assertThat(carried(format, optional, "1\t{\"a\": 1}", "n UInt8, x Nullable(JSON)")).isEqualTo("1\t{\"a\":1}");
        assertThat(carried(format, optional, "1\t\\N", "n UInt8, x Nullable(JSON)")).isEqualTo("1\t\\N");
        assertThat(carried(format, optional, "1\t\\N", "n UInt8, x JSON")).isEqualTo("1\t{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "AvroConfluent", "Protobuf", "BSONEachRow", "MsgPack"})
    void aTextThatIsNoObjectIsNeverNull(String format) {
        for (String type : List.of("JSON", "Nullable(JSON)")) {
            for (String text : List.of("[1]", "{\"a\":1}}", "{\"a\":")) {
                assertThatThrownBy(() -> carried(format, "x String", text, "x " + type))
                        .isInstanceOf(UserException.class)
                        .hasMessageContainingAll(text, "column x");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "AvroConfluent", "BSONEachRow"})
    void aColumnThatTheDataLacksGetsItsDefault(String format) {
        assertThat(
                carried(format, "n UInt8", "1", "j JSON(a UInt8), d Dynamic, v Variant(Int8), a Array(JSON), n UInt8"))
                .isEqualTo("{\"a\":0}\t\\N\t\\N\t[]\t1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "BSONEachRow", "MsgPack"})
    void otherValuesAreRefused(String format) {
        for (List<String> each : List.of(List.of("String", "1", "Dynamic"), List.of("Int64", "1", "Dynamic"),
                List.of("Array(String)", "['1']", "Array(Dynamic)"), List.of("Int64", "1", "Nullable(JSON)"),
                List.of("Float64", "1", "JSON"), List.of("Map(String, Int64)", "{'a':1}", "JSON"))) {
            assertThatThrownBy(() -> carried(format, "x " + each.get(0), each.get(1), "x " + each.get(2)), "%s", each)
                    .isInstanceOf(UserException.class)
                    .hasMessageContaining("column x");
        }
    }

    @Test
    void onlyJsonTakesAFieldOfProtobuf() {
        FormatSettings settings = Golden.DEFAULTS.with("format_schema_source", "string")
                .with("format_schema", "syntax = 'proto3'; message M { int32 n = 1; string s = 2; M m = 3; }");
        byte[] one = AvroData.hex("0801");
        assertThat(Golden.tsv(AvroData.decode("ProtobufSingle",
                Golden.schema("s JSON, j JSON, d Dynamic, v Variant(Int8), n UInt8"), settings, one)))
                .isEqualTo("{}\t{}\t\\N\t\\N\t1\n");
        for (String column : List.of("n JSON", "m JSON", "s Dynamic", "s Variant(String)")) {
            assertThatThrownBy(() -> AvroData.decode("ProtobufSingle", Golden.schema(column), settings, one))
                    .hasMessageContaining("does not fit the field");
        }
    }
}
