package io.millrace.formats;

import static io.millrace.formats.AvroData.container;
import static io.millrace.formats.AvroData.decode;
import static io.millrace.formats.AvroData.encode;
import static io.millrace.formats.AvroData.hex;
import static io.millrace.formats.AvroData.recordOf;
import static io.millrace.formats.AvroData.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.sun.management.ThreadMXBean;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.OmittedMask;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AvroTest {
    private static final List<String> FIXTURE = Golden.resource("avro-all-types.txt").lines().skip(1).toList();
    private static final Schema ALL = Golden.schema(FIXTURE.getFirst());
    private static final Block ROWS = decode("RowBinary", ALL, Golden.DEFAULTS, hex(FIXTURE.get(1)));

    @Test
    void convertsAsRecorded() {
        List<String> wrong = new ArrayList<>();
        Golden.resource("avro-inputs.txt").lines().skip(1).forEach(line -> {
            String[] cell = line.split(" \\| ", -1);
            String answer;
            try {
                answer = Golden.tsv(decode("Avro", Golden.schema(cell[2]), settings(cell[3]),
                        container(cell[0], "null", 1, hex(cell[1]), 1))).strip();
            } catch (UserException e) {
                answer = "! " + e.code().number();
            }
            if (!answer.equals(cell[cell.length > 5 ? 5 : 4])) {
                wrong.add(line + " | " + answer);
            }
        });
        assertThat(wrong).isEmpty();
    }

    @Test
    void readsAndWritesTheBytesOfClickHouse() {
        for (String line : FIXTURE.subList(2, FIXTURE.size())) {
            String[] cell = line.split(" ", 2);
            byte[] ours = encode("Avro", ROWS, settings(cell[0]));
            for (byte[] file : List.of(hex(cell[1]), ours)) {
                assertThat(Golden.tsv(decode("Avro", ALL, Golden.DEFAULTS, file))).as(cell[0])
                        .isEqualTo(Golden.tsv(ROWS));
            }
            if (cell[0].contains("codec=null")) {
                assertThat(withoutMarkers(ours)).isEqualTo(withoutMarkers(hex(cell[1])));
            }
        }
    }

    @Test
    void framesRowsForARegistryAsClickHouseDoes() {
        FormatSettings settings = settings("");
        byte[] theirs = hex(Golden.resource("avro-confluent.hex").strip());
        assertThat(encode("AvroConfluent", ROWS, settings)).isEqualTo(theirs);
        assertThat(Golden.tsv(decode("AvroConfluent", ALL, settings, theirs))).isEqualTo(Golden.tsv(ROWS));
    }

    private static String withoutMarkers(byte[] file) {
        String text = new String(file, StandardCharsets.ISO_8859_1);
        return text.replace(text.substring(text.length() - 16), "|");
    }

    @ParameterizedTest
    @CsvSource({"Avro,null,1", "Avro,snappy,2", "Avro,deflate,3", "Avro,zstd,4", "AvroConfluent,null,5"})
    void randomRowsComeBackThroughAnyChunks(String format, String codec, long seed) {
        Random random = new Random(seed);
        Schema schema = Golden
                .schema("a UInt64, b Nullable(Int32), c Map(LowCardinality(String), Array(Float64)), d Decimal(38, 3)");
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 3000; i++) {
            text.append(String.join("\t", Long.toUnsignedString(random.nextLong() >>> i),
                    random.nextBoolean() ? "\\N" : "" + (random.nextInt() >> i),
                    "{'" + "k".repeat(random.nextInt(80)) + "':"
                            + Arrays.toString(random.doubles(random.nextInt(9)).toArray()) + "}",
                    (random.nextLong() >> i) + ".125\n"));
        }
        FormatSettings settings = settings(
                "output_format_avro_codec=" + codec + ",output_format_avro_sync_interval=" + (32 << 3 * (seed - 1)));
        Block rows = decode("TSV", schema, settings, text.toString().getBytes(StandardCharsets.UTF_8));
        byte[] data = encode(format, rows, settings);
        StreamDecoder stream = new StreamDecoder(format, schema, settings,
                new StreamDecoder.Limits(77, 1 << 20, 1 << 20), () -> new BlockBuilder(schema, 4), null);
        StringBuilder read = new StringBuilder();
        for (int at = 0, length; at < data.length; at += length) {
            length = Math.min(data.length - at, 1 + random.nextInt(40));
            stream.feed(data, at, length);
            if (at + length == data.length) {
                stream.finish();
            }
            for (BlockBuilder block = stream.next(); block != null; block = stream.next()) {
                assertThat(block.rowCount()).isLessThanOrEqualTo(77);
                read.append(Golden.tsv(block.build()));
            }
        }
        assertThat(read.toString()).isEqualTo(Golden.tsv(rows));
    }

    @ParameterizedTest
    @CsvSource({"Avro,null,1", "Avro,snappy,2", "Avro,deflate,3", "Avro,zstd,4", "AvroConfluent,null,5"})
    void damageGivesAnErrorOrRowsAndSparesTheNextMessage(String format, String codec, long seed) {
        Random random = new Random(seed);
        FormatSettings settings = settings("output_format_avro_codec=" + codec);
        byte[] good = encode(format, ROWS, settings);
        RowDecoder decoder = InputFormats.decoder(format, ALL, settings);
        BlockBuilder to = new BlockBuilder(ALL, 4);
        String expected = Golden.tsv(ROWS);
        int refused = 0;
        for (int i = 0; i < Integer.getInteger("avro.rounds", 300); i++) {
            byte[] bad = Arrays.copyOf(good, i % 5 == 0 ? 1 + random.nextInt(good.length) : good.length);
            bad[bad.length - 1 - random.nextInt(1 + random.nextInt(bad.length))] = (byte) random.nextInt();
            try {
                decoder.decode(bad, 0, bad.length, to);
            } catch (UserException | DecoderUnavailableException e) {
                assertThat(e.getMessage()).doesNotContain("java.", "Exception");
                refused++;
            }
            to.truncate(0);
            decoder.decode(good, 0, good.length, to);
            assertThat(Golden.tsv(to.build())).isEqualTo(expected);
            to.clear();
        }
        assertThat(refused).isGreaterThan(60);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'string' | x String | 1 | feffffff0f | ends too early: (in field x): (block 1, byte 5): (at row 1)
            'string' | x String | 2 | 0001 | length -1 is negative: (in field x): (block 1, byte 2): (at row 2)
            'long' | x Int64 | 1 | ffffffffffffffffff7f | more than 64 bits
            'int' | x Int64 | 1 | feffffff7f | too large for an int
            'int' | x Int64 | 1 | 0000 | 1 bytes are left
            'int' | x Int64 | 9999999999 | 00 | ends too early: (block 1)
            'null' | x Int64 | 9999999999 | "" | values have no bytes
            {'type':'array','items':'null'} | x Array(Int8) | 1 | feffffff7f00 | values have no bytes
            'r' | y Int8 | 1 | 00 | nested more than 200 deep
            'odd' | x Int8 | 1 | 00 | the type odd is not defined
            'int', | x Int8 | 1 | 00 | not JSON at character 63
            """)
    void saysWhatIsWrongAndWhere(String type, String columns, long rowCount, String block, String message) {
        assertThatThrownBy(
                () -> decode("Avro", Golden.schema(columns), settings("input_format_avro_allow_missing_fields=1"),
                        container(recordOf(type), "null", rowCount, hex(block), 1)))
                .isInstanceOf(UserException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aSmallMessageCannotFillTheHeap() {
        byte[] megabyte = Zstd.compress(new byte[1 << 20]);
        ByteSink gigabyte = new ByteSink(1024);
        IntStream.range(0, 1024).forEach(_ -> gigabyte.put(megabyte));
        String schema = recordOf("{'type':'fixed','name':'f','size':1048576}");
        assertThatThrownBy(() -> decode("Avro", Golden.schema("x String"), Golden.DEFAULTS,
                container(schema, "zstandard", 1024, gigabyte.copyBytes(), 1)))
                .hasMessageContaining("reads blocks of up to");
        assertThatThrownBy(() -> decode("Avro", Golden.schema("x String"), Golden.DEFAULTS,
                container(schema, "zstandard", 1, megabyte, 1024)))
                .hasMessageContaining("unfolds into more than");
    }

    @Test
    void followsSchemasAsTheyChange() {
        AvroData.Listed registry = new AvroData.Listed(new ArrayList<>());
        Schema schema = Golden.schema("x Int64, y String");
        RowDecoder decoder = InputFormats.decoder("AvroConfluent", schema,
                settings("input_format_avro_allow_missing_fields=1").withSchemas(registry));
        OmittedMask omitted = new OmittedMask(new boolean[] {true, true});
        BlockBuilder to = new BlockBuilder(schema, 4, omitted);
        byte[] data = hex("000000000002" + "00000000010261010204" + "00000000020006" + "000000000008");
        assertThatThrownBy(() -> decoder.decode(data, 0, data.length, to))
                .isInstanceOf(DecoderUnavailableException.class);
        registry.register("s", "AVRO", recordOf("'int'"));
        registry.register("s", "AVRO", "{'type':'record','name':'r','fields':[{'name':'y','type':'string'},"
                + "{'name':'new','type':'boolean'},{'name':'x','type':['null','long']}]}");
        registry.all().add(new RegisteredSchema("AVRO", "[\"r\"]", Map.of("r", registry.all().getFirst().text())));
        decoder.decode(data, 0, data.length, to);
        assertThat(Golden.tsv(to.build())).isEqualTo("1\t\n2\ta\n3\t\n4\t\n");
        assertThat(IntStream.range(0, 4).filter(row -> omitted.isOmitted(1, row))).containsExactly(0, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "AvroConfluent"})
    void allocatesNothingForARow(String format) {
        FormatSettings settings = settings("output_format_avro_codec=null");
        byte[] data = encode(format, ROWS, settings);
        RowDecoder decoder = InputFormats.decoder(format, ALL, settings);
        BlockBuilder to = new BlockBuilder(ALL, 4);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            decoder.decode(data, 0, data.length, to);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(least).isZero();
    }

    @Test
    void findsTheSchemaByTopicByGuidAndByHeader() {
        AvroData.Listed registry = new AvroData.Listed(new ArrayList<>());
        registry.register("s", "AVRO", recordOf("'int'"));
        registry.register("s", "AVRO", recordOf("'string'"));
        registry.register("s", "AVRO", recordOf("'null'"));
        Schema schema = Golden.schema("x Nullable(String)");
        RowDecoder decoder = InputFormats.decoder("AvroConfluent", schema, settings("").withSchemas(registry));
        String guid = "01" + "ab".repeat(12) + "0000000";
        for (String each : List.of("own||000000000002|1", "linked||00000000000261|a", "own||000000000004|2",
                "own||" + guid + "10262|b", "own|" + guid + "0|06|3", "own|0000000001|0263|c", "own|" + guid + "2||\\N",
                "own|" + guid + "0|0606|! 117", "own|01ab|06|! 117", "own||01abab|! 117", "own||02|! 117",
                "own||000000000008|4")) {
            String[] parts = each.split("\\|", -1);
            decoder.nextIsFrom(parts[0], parts[1].isEmpty() ? null : hex(parts[1]));
            assertThat(BinaryFormatsTest
                    .outcome(() -> Golden.tsv(BinaryFormatsTest.decode(decoder, schema, hex(parts[2]))).strip()))
                    .as(each)
                    .isEqualTo(parts[3]);
        }
    }
}
