package io.millrace.formats;

import static io.millrace.formats.BinaryFormatsTest.decode;
import static io.millrace.formats.BinaryFormatsTest.encode;
import static io.millrace.formats.BinaryFormatsTest.outcome;
import static io.millrace.formats.BinaryFormatsTest.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.capnproto.schema.ShownCapn;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Schemas that change or do not fit, and unusual pointers. The recorded cases are in {@link BinaryFormatsTest}. */
final class CapnProtoTest {
    private static final String FORMAT = "CapnProto";

    private static FormatSettings struct(String body) {
        return Golden.DEFAULTS.with("format_schema_source", "string")
                .with("format_schema", "struct M { " + body + " }");
    }

    private static String read(String columns, FormatSettings settings, byte[] bytes) {
        return Golden.tsv(decode(FORMAT, Golden.schema(columns), settings, bytes));
    }

    private static byte[] words(long... words) {
        ByteSink out = new ByteSink(16);
        LongStream.of(words).forEach(word -> out.putLittleEndian(word, Long.BYTES));
        return out.copyBytes();
    }

    @Test
    void readsMessagesOfAnOlderOrNewerSchema() {
        FormatSettings older = struct("a @0 :List(Int16);");
        FormatSettings newer = struct(
                "a @0 :List(E); n @1 :Int64 = 7; t @2 :Text; struct E { x @0 :Int16; y @1 :Text; }");
        String columns = "a Array(Tuple(Int16, String)), n Int64, t String";
        String row = "[(1,''),(2,'')]\t7\t\n";
        assertThat(read(columns, newer, encode(FORMAT, rows(Golden.schema("a Array(Int16)"), "[1,2]"), older)))
                .isEqualTo(row);
        assertThat(read("a Array(Int16)", older, encode(FORMAT, rows(Golden.schema(columns), row), newer)))
                .isEqualTo("[1,2]\n");
    }

    @Test
    void theShownSchemaIsTheOneThatIsUsed() {
        Schema columns = Golden
                .schema("Id Int16, user_name Nullable(String), user_age UInt8, data Map(String, Array(Bool)),"
                        + " e Nullable(Enum8('p' = 0, 'q' = 1)), t Array(Tuple(UInt8, String))");
        Block all = rows(columns, "-3\t\\N\t7\t{'k':[true]}\tq\t[(1,'s')]");
        FormatSettings shown = Golden.DEFAULTS.with("format_schema_source", "string")
                .with("format_schema", ShownCapn.of(columns, "M"));
        assertThat(encode(FORMAT, all, shown)).isEqualTo(encode(FORMAT, all, Golden.DEFAULTS));
    }

    @Test
    void followsALandingPadOfTwoWords() {
        assertThat(read("a Int64", Golden.DEFAULTS,
                words(1L << 32 | 2, 1L << 32 | 2, 1L << 32 | 6, 2L << 32 | 2, 1L << 32, 42))).isEqualTo("42\n");
    }

    @Test
    void aSmallMessageCannotFillTheHeap() {
        byte[] emptyStructs = words(3L << 32, 1L << 48, 7L << 32 | 1, 0xFFFF_FFFCL);
        assertThatThrownBy(() -> read("a Array(Tuple(Int64))", Golden.DEFAULTS, emptyStructs))
                .hasMessageContainingAll("more data than it has", "at byte 16");
        long listOfItself = 1L << 35 | 6L << 32 | 0xFFFF_FFFDL;
        assertThatThrownBy(() -> read("a " + "Array(".repeat(9) + "Int8" + ")".repeat(9), Golden.DEFAULTS,
                words(2L << 32, 1L << 48, listOfItself))).hasMessageContaining("more data than it has");
        assertThatThrownBy(
                () -> read("a Int8", Golden.DEFAULTS.with("format_capn_proto_max_message_size", "31"), emptyStructs))
                .hasMessageContaining("has 32 bytes");
    }

    @Test
    void skipsAnAllowedBadRow() {
        FormatSettings settings = struct("a @0 :UInt16;").with("input_format_allow_errors_num", "1");
        assertThat(read("a UInt8", settings, encode(FORMAT, rows(Golden.schema("a UInt16"), "1\n300\n2"), settings)))
                .isEqualTo("1\n2\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            b Int8 | 1 | a @0 :Int8; | 8
            a String | x | a @0 :Int8; | 623
            a Int16 | 128 | a @0 :Int8; | 623
            a Int8 | -1 | a @0 :UInt64; | 623
            a Nullable(Int8) | \\N | a @0 :Int8; | 623
            a Enum8('x' = 1) | x | a @0 :E; enum E { x @0; } | 623
            a Tuple(Int8, Int8) | (1,2) | a @0 :M; | 623
            a Int8, A Int8 | 1\t2 | a @0 :Int8; | 15
            a_x Array(Int8), a_y Array(Int8) | [1]\t[] | a @0 :List(M); x @1 :Int8; y @2 :Int8; | 190
            a String | x | a @0 :AnyPointer; | 651
            a Int8 | 1 | union { a @0 :Int8; b @1 :Int8; } | 651
            a Int8 | 1 | union { a @0 :M; b @1 :Void; } | 651
            """)
    void refusesToWriteWhatDoesNotFit(String columns, String row, String body, int code) {
        Block block = rows(Golden.schema(columns), row);
        assertThat(outcome(() -> Golden.text(encode(FORMAT, block, struct(body))))).isEqualTo("! " + code);
    }

    @Test
    void aSchemaThatCannotBeUsedIsNotTheFaultOfAMessage() {
        for (FormatSettings settings : List.of(struct("a @0 :List(Int8) = [1];"), struct("a"),
                Golden.DEFAULTS.with("format_capn_proto_use_autogenerated_schema", "0"))) {
            assertThatThrownBy(() -> read("a Array(Int8)", settings, words(1L << 32, 0)))
                    .isInstanceOf(DecoderUnavailableException.class);
        }
    }
}
