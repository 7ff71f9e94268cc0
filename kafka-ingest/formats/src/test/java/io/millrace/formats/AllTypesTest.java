package io.millrace.formats;

import static io.millrace.formats.BinaryFormatsTest.decode;
import static io.millrace.formats.BinaryFormatsTest.encode;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One fixture of all types in the row formats. Avro, CapnProto and the columnar formats have theirs in their own recorded files. */
final class AllTypesTest {
    private static final List<String[]> LINES = Golden.resource("all-types.txt")
            .lines()
            .skip(1)
            .map(line -> line.split("\\|", -1))
            .toList();
    private static final Schema SCHEMA = Golden.schema(LINES.getFirst()[1]);
    private static final Block ROWS = rowBinary(LINES.getFirst()[2]);
    private static final FormatSettings SETTINGS = Golden.DEFAULTS.with(Map.of("output_format_write_statistics", "0",
            "format_custom_escaping_rule", "Quoted",
            "format_custom_field_delimiter", ";", "format_regexp_escaping_rule", "Escaped",
            "format_regexp", String.join("\t", Collections.nCopies(SCHEMA.size(), "([^\t]*)")),
            "format_template_row_format",
            SCHEMA.fields().stream().map(field -> "${" + field.name() + ":JSON}").collect(Collectors.joining(";"))));

    static Stream<Arguments> inputs() {
        return LINES.stream()
                .skip(1)
                .map(cell -> Arguments.argumentSet(cell[0], cell[0], Golden.unpacked(cell[1]),
                        Golden.tsv(rowBinary(cell[2]))));
    }

    static Stream<Arguments> outputs() {
        return inputs().filter(each -> !List.of("Regexp", "RowBinaryWithDefaults").contains((String) each.get()[0]));
    }

    /** The types that only some formats hold. The first format of a line is RowBinary. */
    static Stream<Arguments> moreTypes() {
        return Golden.resource("more-types.txt").lines().skip(1).map(line -> line.split("\\|", -1)).flatMap(cells -> {
            Block rows = decode("RowBinary", Golden.schema(cells[0]), Golden.DEFAULTS,
                    Golden.unpacked(cells[1].split(" ", 2)[1]));
            return Stream.of(cells)
                    .skip(1)
                    .map(cell -> cell.split(" ", 2))
                    .map(cell -> Arguments.argumentSet(cell[0] + ": " + cells[0], cell[0], Golden.unpacked(cell[1]),
                            rows));
        });
    }

    @ParameterizedTest
    @MethodSource("moreTypes")
    void moreTypesHaveTheBytesOfClickHouse(String format, byte[] bytes, Block rows) {
        ByteSink out = new ByteSink(64);
        BlockEncoder encoder = OutputFormats.encoder(format, rows.schema(), SETTINGS);
        encoder.begin(out);
        encoder.write(rows, out);
        encoder.end(OutputStatistics.NONE, out);
        assertThat(out.copyBytes()).asString(StandardCharsets.ISO_8859_1)
                .isEqualTo(new String(bytes, StandardCharsets.ISO_8859_1));
        assertThat(encode("RowBinary", decode(format, rows.schema(), SETTINGS, bytes), SETTINGS))
                .isEqualTo(encode("RowBinary", rows, SETTINGS));
    }

    @ParameterizedTest
    @MethodSource("moreTypes")
    void damagedValuesOfMoreTypesAreRefusedOrCanBeWritten(String format, byte[] good, Block rows) {
        Random random = new Random(format.hashCode());
        RowDecoder decoder = InputFormats.decoder(format, rows.schema(), SETTINGS);
        int refused = 0;
        for (int round = 0; round < Integer.getInteger("fuzz.rounds", 40); round++) {
            byte[] bad = Arrays.copyOf(good, round % 3 == 0 ? 1 + random.nextInt(good.length) : good.length);
            bad[random.nextInt(bad.length)] = round % 2 == 0 ? (byte) random.nextInt()
                    : good[random.nextInt(good.length)];
            try {
                Golden.tsv(decode(decoder, rows.schema(), bad));
            } catch (UserException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
        assertThat(Golden.tsv(decode(decoder, rows.schema(), good))).isEqualTo(Golden.tsv(rows));
    }

    private static Block rowBinary(String packed) {
        return decode("RowBinary", SCHEMA, Golden.DEFAULTS, Golden.unpacked(packed));
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void readsTheBytesOfClickHouse(String format, byte[] bytes, String rows) {
        assertThat(Golden.tsv(decode(format, SCHEMA, SETTINGS, bytes))).isEqualTo(rows);
    }

    @ParameterizedTest
    @MethodSource("outputs")
    void writesTheBytesOfClickHouse(String format, byte[] bytes) {
        assertThat(encode(format, format.endsWith("Single") ? ROWS.slice(0, 1) : ROWS, SETTINGS)).asHexString()
                .isEqualToIgnoringCase(HexFormat.of().formatHex(bytes));
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void damageNamesItsPlaceTakesLittleMemoryAndSparesTheNextMessage(String format, byte[] good, String rows) {
        Random random = new Random(format.hashCode());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        RowDecoder decoder = InputFormats.decoder(format, SCHEMA, SETTINGS);
        List<String> errors = new ArrayList<>();
        for (int round = 0; round < Integer.getInteger("fuzz.rounds", 60); round++) {
            byte[] bad = good.clone();
            int at = random.nextInt(bad.length - 4);
            Arrays.fill(bad, at, at + 1 + random.nextInt(4), (byte) (round % 3 == 0 ? -1 : random.nextInt()));
            long before = threads.getCurrentThreadAllocatedBytes();
            try {
                decode(decoder, SCHEMA, round % 5 == 0 ? Arrays.copyOf(bad, at) : bad);
            } catch (UserException e) {
                errors.add(e.getMessage());
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).as("bytes allocated in round %d", round)
                    .isLessThan(16 << 20);
        }
        assertThat(errors).hasSizeGreaterThan(10)
                .filteredOn(error -> !error
                        .matches("(?s).*(at row \\d|at byte \\d|column |before: |end of stream|after the last row).*"))
                .isEmpty();
        assertThat(Golden.tsv(decode(decoder, SCHEMA, good))).isEqualTo(rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ORC", "Parquet", "Arrow", "ArrowStream", "CapnProto", "MsgPack", "BSONEachRow", "JSON",
        "JSONCompact", "JSONColumns", "JSONObjectEachRow", "CustomSeparated"})
    void randomRowsComeBack(String format) {
        Random random = new Random(format.hashCode());
        Schema schema = Golden.schema(
                "a Nullable(Int64), r UInt16, c Decimal(38, 2), g Polygon, t DateTime64(6), l Array(Nullable(Bool)), m Map(String, Tuple(x Int8, y Array(String)))");
        StringBuilder tsv = new StringBuilder();
        for (int row = 0; row < 300; row++) {
            tsv.append("%s\t%d\t%s\t[[(1.5,2),(3,4)],[]]\t%d-03-04 05:06:07.%d\t[%sfalse]\t{'k%d':(%d,['%s'])}\n"
                    .formatted(random.nextInt(5) == 0 ? "\\N" : random.nextLong() >> random.nextInt(64),
                            32_700 + row + random.nextInt(20) / 19,
                            new BigDecimal(new BigInteger(random.nextInt(126), random)
                                    .multiply(BigInteger.valueOf(row % 3 - 1)), 2).toPlainString(),
                            random.nextInt(1900, 2300), random.nextInt(999_999) >> random.nextInt(20),
                            "true,NULL,".repeat(random.nextInt(6)), row, (byte) random.nextInt(),
                            "é".repeat(random.nextInt(9))));
        }
        Block rows = BinaryFormatsTest.rows(schema, tsv.toString());
        assertThat(Golden.tsv(decode(format, schema, SETTINGS, encode(format, rows, SETTINGS))))
                .isEqualTo(Golden.tsv(rows));
    }
}
