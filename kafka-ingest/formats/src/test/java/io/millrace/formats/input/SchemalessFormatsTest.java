package io.millrace.formats.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dynamic and JSON through the formats: against ClickHouse's bytes, in round trips, and with damaged input. */
final class SchemalessFormatsTest {
    private static final FormatSettings DEFAULTS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final String FLATTENED = "output_format_native_use_flattened_dynamic_and_json_serialization";
    private static final String TYPE = "JSON(max_dynamic_paths=3, max_dynamic_types=2, t String, u Array(Dynamic), SKIP e)";
    private static final List<String> KEYS = List.of("a", "b", "a-", "", "e", "t", "é\\\"", "k".repeat(130));
    private static final List<String> SCALARS = List.of("null", "true", "0", "-7", "1.5", "18446744073709551615",
            "\"\"", "\"it's\\t\\u00e9\"", "\"2020-01-02\"", "\"2020-01-02T03:04:05.6Z\"");
    /** A format, and settings to turn on. */
    private static final List<String> BINARY = List.of("RowBinary", "Native", "Native " + FLATTENED);
    private static final List<String> TEXT = List.of("TSV", "CSV", "Values", "JSONEachRow", "JSON",
            "JSONStringsEachRow", "Native output_format_native_write_json_as_string",
            "RowBinary output_format_binary_write_json_as_string input_format_binary_read_json_as_string");

    /** A line has a type, a format, the bytes of ClickHouse 26.7, whether ours are the same, and the rows. It orders paths by chance. */
    @ParameterizedTest
    @CsvFileSource(resources = "/golden/schemaless.tsv", delimiter = '\t', quoteCharacter = '~')
    void readsAndWritesClickHousesBytes(String type, String format, String hex, String ours, String rows) {
        Block block = read(type, format, HexFormat.of().parseHex(hex));
        assertThat(new String(write(block, "Values"), StandardCharsets.UTF_8)).isEqualTo(rows);
        if (ours.equals("same")) {
            assertThat(HexFormat.of().formatHex(write(block, format))).isEqualTo(hex);
        }
    }

    @Test
    void equalObjectsHaveEqualBytesWhateverWayTheyCame() {
        for (int seed = 0; seed < 40; seed++) {
            Block block = objects(seed, 1);
            assertThat(packed(objects(seed, 2))).as("seed %d, other order of keys", seed).isEqualTo(packed(block));
            for (String format : BINARY) {
                assertThat(packed(read(TYPE, format, write(block, format)))).as("seed %d, %s", seed, format)
                        .isEqualTo(packed(block));
            }
        }
    }

    @Test
    void textFormatsReadWhatTheyWrote() {
        Block block = objects("""
                {"a":{"b":[1,null],"c":"it's \\"x\\",\\t\\\\"},"a-":[{"d":[1.5,"x"]}],"t":"y","z":"2020-01-02"} {}""");
        for (String format : TEXT) {
            assertThat(packed(read(TYPE, format, write(block, format)))).as(format).isEqualTo(packed(block));
        }
    }

    @Test
    void nativeStringsAreCast() {
        byte[] numbers = write(read("String", "TSV", "7".getBytes(StandardCharsets.UTF_8)), "Native");
        assertThat(write(read("Dynamic", "Native", numbers), "Values")).asString().isEqualTo("('7')");
        assertThat(write(read("Dynamic", "Native cast_string_to_dynamic_use_inference", numbers), "Values")).asString()
                .isEqualTo("('7')");
        assertThat(write(read("Variant(String, UInt8)", "Native", numbers), "Values")).asString().isEqualTo("('7')");
        assertThat(write(read("Variant(Date, UInt8)", "Native", numbers), "Values")).asString().isEqualTo("(7)");
        Block object = objects("{\"a\":1}");
        assertThat(packed(read(TYPE, "Native", write(read("String", "TSV", write(object, "TSV")), "Native"))))
                .isEqualTo(packed(object));
    }

    @Test
    void damagedInputIsRefusedOrGivesValuesThatCanBeWritten() {
        Random random = new Random(1);
        int refused = 0;
        for (int seed = 0; seed < Integer.getInteger("seeds", 10); seed++) {
            for (String format : Stream.concat(BINARY.stream(), Stream.of("JSONEachRow")).toList()) {
                byte[] whole = write(objects(seed, 1), format);
                for (int i = 0; i < 30; i++) {
                    byte[] damaged = Arrays.copyOf(whole, i % 5 == 0 ? 1 + random.nextInt(whole.length) : whole.length);
                    damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(i % 2 == 0 ? 50 : 256);
                    refused += isRefused(format, damaged) ? 1 : 0;
                }
            }
        }
        assertThat(refused).isGreaterThan(300);
    }

    private static boolean isRefused(String format, byte[] input) {
        Block block;
        try {
            block = read(TYPE, format, input);
        } catch (UserException e) {
            return true;
        }
        assertThat(write(block, "JSON")).isNotEmpty();
        assertThat(packed(read(TYPE, "RowBinary", write(block, "RowBinary")))).isEqualTo(packed(block));
        return false;
    }

    @Test
    void theDeepestTextPassesThroughTheBinaryFormats() {
        for (String deepest : List.of("{\"a\":[1,".repeat(64) + "2" + "]}".repeat(64),
                "{\"a\":" + "[1,".repeat(127) + "2" + "]".repeat(127) + "}")) {
            for (String format : BINARY) {
                assertThat(write(read(TYPE, format, write(objects(deepest), format)), "TSV"))
                        .asString(StandardCharsets.UTF_8)
                        .startsWith(deepest.substring(0, deepest.length() - 1));
            }
        }
    }

    @Test
    void depthAndSizeAreBounded() {
        assertThatThrownBy(() -> objects("{\"a\":".repeat(100_000))).hasMessageContaining("128 levels");
        assertThatThrownBy(() -> objects("{\"" + "k".repeat(50_000) + "\":{" + "\"a\":1,".repeat(50_000) + "\"a\":1}}"))
                .hasMessageContaining("times as long");
        for (String level : List.of("1e", "1e2b2001")) {
            assertThatThrownBy(() -> read("Dynamic", "RowBinary", HexFormat.of().parseHex(level.repeat(100_000))))
                    .hasMessageContaining("300 levels");
        }
        String prefixes = "\1\1\1x\7Dynamic" + "\3\0\0\0\0\0\0\0\1\16Array(Dynamic)".repeat(10_000);
        assertThatThrownBy(() -> read("Dynamic", "Native", prefixes.getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("600 levels");
    }

    @Test
    void aVariantKeepsTextThatOnlyALenientReaderWouldTake() {
        byte[] rows = "[1] [true] [\"true\"] [\"\"] [\"May\"]".getBytes(StandardCharsets.UTF_8);
        assertThat(write(read("Variant(Bool, Int64, DateTime, String)", "JSONCompactEachRow", rows), "Values"))
                .asString()
                .isEqualTo("(1),(true),('true'),(''),('May')");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e2a011500", "2c0452696e6700"})
    void dynamicRefusesTheTypesThatLevelFiveCannotRead(String hex) {
        assertThatThrownBy(() -> read("Dynamic", "RowBinary", HexFormat.of().parseHex(hex)))
                .hasMessageContaining("cannot hold the type");
    }

    @Test
    void formatsWithFixedTypesNameTheColumn() {
        for (String format : List.of("Avro", "Protobuf", "MsgPack", "BSONEachRow")) {
            assertThatThrownBy(() -> write(objects("{}"), format)).hasMessageContainingAll(format, "column x");
        }
        for (String format : List.of("MsgPack", "CapnProto")) {
            assertThatThrownBy(() -> read("Array(Dynamic)", format, new byte[0])).hasMessageContainingAll(format,
                    "column x");
        }
    }

    private static Block objects(int seed, int orderSeed) {
        Random random = new Random(seed);
        Random order = new Random(orderSeed);
        return objects(Stream.generate(() -> object(random, order, 3)).limit(5).collect(Collectors.joining("\n")));
    }

    private static Block objects(String text) {
        return read(TYPE, "JSONAsObject", text.getBytes(StandardCharsets.UTF_8));
    }

    private static String object(Random random, Random order, int depth) {
        List<String> members = new ArrayList<>();
        for (String key : KEYS) {
            if (random.nextInt(3) == 0) {
                members.add("\"" + key + "\" : " + value(random, order, key.equals("t") ? 0 : depth));
            }
        }
        Collections.shuffle(members, order);
        return "{" + String.join(", ", members) + "}";
    }

    private static String value(Random random, Random order, int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(3)) {
            case 0 -> SCALARS.get(random.nextInt(SCALARS.size()));
            case 1 -> object(random, order, depth - 1);
            default -> Stream.generate(() -> value(random, order, depth - 1))
                    .limit(random.nextInt(4))
                    .collect(Collectors.joining(",", "[", "]"));
        };
    }

    private static List<String> packed(Block block) {
        return IntStream.range(0, block.rowCount()).mapToObj(StringInput.of(block.column(0))::latin1).toList();
    }

    private static FormatSettings settings(String format) {
        return DEFAULTS.with(Stream.of(format.split(" ")).skip(1).collect(Collectors.toMap(name -> name, name -> "1")));
    }

    private static Block read(String type, String format, byte[] bytes) {
        BlockBuilder block = new BlockBuilder(new Schema(List.of(new Field("x", DataTypes.parse(type)))), 8);
        InputFormats.decoder(format.split(" ", 2)[0], block.schema(), settings(format))
                .decode(bytes, 0, bytes.length, block);
        return block.build();
    }

    private static byte[] write(Block block, String format) {
        BlockEncoder encoder = OutputFormats.encoder(format.split(" ", 2)[0], block.schema(), settings(format));
        ByteSink out = new ByteSink(256);
        encoder.begin(out);
        encoder.write(block, out);
        encoder.end(OutputStatistics.NONE, out);
        return out.copyBytes();
    }
}
