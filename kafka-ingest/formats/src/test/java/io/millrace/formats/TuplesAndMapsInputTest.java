package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TuplesAndMapsInputTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    static List<Golden> recorded() {
        return Golden.load("tuple-inputs.txt");
    }

    /** Of errors, only the code is recorded. */
    @ParameterizedTest
    @MethodSource("recorded")
    void readsAsClickHouseDoes(Golden golden) {
        assertThat(withoutMessage(golden.actual())).as(golden.name()).isEqualTo(golden.expected());
    }

    /** ClickHouse writes such CSV, but refuses it or drops the tuple when it reads it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CSVWithNames | x,t.a,t.b/3,1,2 | (1,2) 3/
            CSV          | T.A,T.B,X/1,2,3 | (1,2) 3/
            CSV          | \\N,2,3/,,3     | (NULL,2) 3/(NULL,0) 3/
            CSVWithNames | t.b,t.a,x/1,2,3 | ! 117
            CSVWithNames | "t.a ",t.b/1,2  | (1,2) 0/
            CSVWithNames | x,t.a/1,2       | ! 117
            """)
    void readsCsvWithAFieldForEachElement(String format, String input, String expected) {
        Golden golden = new Golden(format, Golden.schema("t Tuple(a Nullable(Int8), b Int8), x Int8"), Golden.DEFAULTS,
                input.replace('/', '\n').getBytes(StandardCharsets.UTF_8), expected, input);
        assertThat(withoutMessage(golden.actual()).replace('\t', ' ').replace('\n', '/')).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"RowBinary, t Tuple(), 00, 117", "RowBinary, t Array(Tuple()), ffffffff03, 128",
        "Native, t Int8, 00ffffffff07, 117",
        "Native, t Int8, 01ffffffff07017805496e743634, 33"})
    void refusesCountsThatHaveNoData(String format, String columns, String hex, int code) {
        Golden golden = new Golden(format, Golden.schema(columns), Golden.DEFAULTS, HexFormat.of().parseHex(hex), "",
                hex);
        assertThat(withoutMessage(golden.actual())).isEqualTo("! " + code);
    }

    /** The bytes are ClickHouse's, of the first type. */
    @ParameterizedTest
    @ValueSource(strings = {
        "Map(LowCardinality(String), Tuple(LowCardinality(Nullable(String)), Array(LowCardinality(String))))",
        "Map(String, Tuple(Nullable(String), Array(String)))",
        "Map(String, Tuple(LowCardinality(Nullable(String)), Array(String)))"})
    void readsNativeWithDictionariesInside(String type) {
        byte[] bytes = HexFormat.of().parseHex(Golden.resource("map-of-dictionaries.hex").replace("\n", ""));
        Schema schema = Golden.schema("m " + type);
        assertThat(Golden.tsv(decode("Native", schema, bytes))).isEqualTo("{'a':(NULL,[]),'b':('x',[])}\n{}\n");
        damage("Native", schema, bytes, new Random(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TSV", "TSKV", "CSV", "CSVWithNamesAndTypes", "Values", "JSONEachRow", "JSONCompactEachRow",
        "RowBinary", "Native"})
    void readsBackRandomValuesAndSurvivesDamage(String format) {
        Random random = new Random(5);
        for (DataType type : ColumnFixtures.TUPLE_TYPES) {
            Schema schema = new Schema(List.of(new Field("c", type)));
            Column column = ColumnFixtures.column(type, 12, ColumnFixtures.Draw.WILD, random);
            ByteSink out = new ByteSink(64);
            BlockEncoder encoder = OutputFormats.encoder(format, schema, Golden.DEFAULTS);
            encoder.begin(out);
            encoder.write(new Block(schema, List.of(column), column.rowCount()), out);
            encoder.end(OutputStatistics.NONE, out);
            assertThat(ColumnFixtures.plainValues(decode(format, schema, out.copyBytes()).column(0))).as(type.text())
                    .isEqualTo(ColumnFixtures.plainValues(column));
            damage(format, schema, out.copyBytes(), random);
        }
    }

    /** ClickHouse ignores the first key and refuses the second. */
    @Test
    void readsEscapedNamesAndBoolKeys() {
        byte[] json = "{\"t\":{\"\\u0061\":1},\"m\":{\"true\":2}}".getBytes(StandardCharsets.UTF_8);
        assertThat(Golden.tsv(decode("JSONEachRow", Golden.schema("t Tuple(a Int8), m Map(Bool, Int8)"), json)))
                .isEqualTo("(1)\t{true:2}\n");
    }

    @Test
    void decodesJsonWithoutAllocating() {
        Schema schema = Golden.schema(
                "m Map(LowCardinality(String), String), t Tuple(a Int8, b Tuple(Int8, String), c String), `n.a` Array(Int8)");
        byte[] message = """
                {"m": {"k": "v", "l\\n": null}, "t": {"c": "x", "other": [1], "a": 1}, "n": {"a": [1]}}"""
                .getBytes(StandardCharsets.UTF_8);
        RowDecoder decoder = InputFormats.decoder("JSONEachRow", schema,
                Golden.DEFAULTS.with("input_format_import_nested_json", "1"));
        BlockBuilder to = new BlockBuilder(schema, 1);
        int rows = 5000;
        long allocatedBytes = 0;
        // The first round grows the builders.
        for (int round = 0; round < 2; round++) {
            to.truncate(0);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            for (int row = 0; row < rows; row++) {
                decoder.decode(message, 0, message.length, to);
            }
            allocatedBytes = THREADS.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(allocatedBytes).isLessThan(rows);
    }

    /** Damaged bytes give whole rows or an error for the user, and take little memory. */
    private static void damage(String format, Schema schema, byte[] bytes, Random random) {
        for (int round = 0; round < 150; round++) {
            byte[] damaged = Arrays.copyOf(bytes, round % 3 == 0 ? 1 + random.nextInt(bytes.length) : bytes.length);
            damaged[random.nextInt(damaged.length)] = round % 2 == 0 ? (byte) random.nextInt()
                    : bytes[random.nextInt(bytes.length)];
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                Block block = decode(format, schema, damaged);
                assertThat(ColumnFixtures.plainValues(block.column(0))).hasSize(block.rowCount());
            } catch (UserException e) {
                assertThat(e.code()).isNotEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED);
            }
            assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(8 << 20);
        }
    }

    private static Block decode(String format, Schema schema, byte[] bytes) {
        BlockBuilder to = new BlockBuilder(schema, 1);
        InputFormats.decoder(format, schema, Golden.DEFAULTS).decode(bytes, 0, bytes.length, to);
        return to.build();
    }

    private static String withoutMessage(String answer) {
        return answer.replaceFirst("(?s)^(! \\d+) .*", "$1");
    }
}
