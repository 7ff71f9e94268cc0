package io.millrace.ingest.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Copies in another order, into memory that held other copies before. */
final class RunOrderTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final List<String> TYPES = List.of("UInt8", "Int16", "UInt32", "Int64", "Float32", "Float64",
            "String",
            "FixedString(2)", "LowCardinality(String)", "LowCardinality(Nullable(String))", "Nullable(Int32)",
            "Nullable(String)", "Array(String)", "Array(Array(UInt64))",
            "Map(LowCardinality(String), Tuple(UInt8, String))");
    private static final Schema SCHEMA = new Schema(
            TYPES.stream().map(type -> new Field(type, DataTypes.parse(type))).toList());

    private final Random random = new Random(7);

    private String row() {
        int n = random.nextInt(100);
        String text = "x".repeat(random.nextInt(12)) + n;
        String orNull = n % 3 == 0 ? "\\N" : text;
        String elements = String.join(",", Collections.nCopies(n % 4, "'" + text + "'"));
        return String.join("\t", Integer.toString(n), Integer.toString(-n), Integer.toString(n * 7),
                Long.toString(-n * 1L << 40),
                n + ".5", n + ".25", text, "ab", text, orNull, n % 5 == 0 ? "\\N" : Integer.toString(n), orNull,
                "[" + elements + "]", "[[" + n + "],[],[1," + n + "]]",
                n % 2 == 0 ? "{}" : "{'" + text + "':(" + n + ",'" + text + "')}");
    }

    private static Block decode(List<String> rows) {
        BlockBuilder to = new BlockBuilder(SCHEMA, 1);
        byte[] text = (String.join("\n", rows) + "\n").getBytes(StandardCharsets.UTF_8);
        assertThat(InputFormats.decoder("TSV", SCHEMA, SETTINGS).decode(text, 0, text.length, to))
                .isEqualTo(rows.size());
        return to.build();
    }

    private static List<String> text(Block block) {
        ByteSink out = new ByteSink(64);
        BlockEncoder encoder = OutputFormats.encoder("TSV", SCHEMA, SETTINGS);
        encoder.begin(out);
        encoder.write(block, out);
        encoder.end(OutputStatistics.NONE, out);
        return out.copyString().lines().toList();
    }

    @Test
    void copiesIntoWhatHeldLongerAndShorterBlocksBefore() {
        SpareArrays memory = new SpareArrays();
        for (int round = 0; round < 200; round++) {
            int rowCount = 1 + random.nextInt(60);
            List<String> rows = IntStream.range(0, rowCount).mapToObj(_ -> row()).toList();
            Block block = decode(rows);
            int middle = random.nextInt(rowCount);
            int[] from = {middle, 0, middle};
            int[] end = {rowCount, middle, middle}; // the last run is empty
            List<String> expected = new ArrayList<>(rows);
            Collections.rotate(expected, -middle);
            assertThat(text(RunOrder.of(from, end).apply(block, memory))).as("round %d", round).isEqualTo(expected);
            assertThat(text(RunOrder.whole(rowCount).apply(block, memory))).as("round %d", round).isEqualTo(rows);
        }
    }

    @Test
    void whatServedBeforeServesAgainUnlessItIsFarTooLong() {
        SpareArrays memory = new SpareArrays();
        byte[] bytes = memory.bytes(1 << 20);
        int[] ints = memory.ints(100);
        memory.rewind();
        assertThat(memory.bytes(1_000_000)).isSameAs(bytes);
        assertThat(memory.ints(110)).isSameAs(ints); // a little longer than it was
        assertThat(memory.longs(5)).hasSizeGreaterThanOrEqualTo(5);
        memory.rewind();
        assertThat(memory.bytes(100_000)).hasSizeLessThan(1 << 20);
        assertThat(memory.ints(1000)).hasSizeGreaterThanOrEqualTo(1000);
    }
}
