package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.time.ZoneOffset;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** States in formats, against the bytes that ClickHouse 26.7 wrote for the same query. */
class StateFormatsTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final Block STATES = Blocks.of(
            "SELECT uniqState(number) a, maxState(concat('\\'\"\\t', toString(number))) b, sumMapState([1], [toUInt8(number)]) c,"
                    + " [countState()] d, sumSimpleState(number) e FROM numbers(2) GROUP BY number ORDER BY number");

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "state_formats.csv")
    void readsAndWritesAsClickHouseDoes(String format, String hex) {
        String own = write(format, STATES);
        assertThat(write(format, read(format, hex))).isEqualTo(own);
        assertThat(write(format, read(format, own))).isEqualTo(own);
        // In Native, ClickHouse writes version 0 of sumMap, which loses large sums. We write version 1 and say so in the type.
        if (!format.equals("Native")) {
            assertThat(own).isEqualTo(hex);
        }
    }

    private static String write(String format, Block block) {
        ByteSink out = new ByteSink(0);
        BlockEncoder encoder = OutputFormats.encoder(format, STATES.schema(), SETTINGS);
        encoder.begin(out);
        encoder.write(block, out);
        encoder.end(OutputStatistics.NONE, out);
        return HexFormat.of().formatHex(out.copyBytes());
    }

    /** Byte by byte: a state that is not complete yet must not count as damaged. */
    private static Block read(String format, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        StreamDecoder decoder = new StreamDecoder(format, STATES.schema(), SETTINGS, StreamDecoder.Limits.DEFAULT,
                () -> new BlockBuilder(STATES.schema(), 2), null);
        for (int i = 0; i < bytes.length; i++) {
            decoder.feed(bytes, i, 1);
            assertThat(decoder.next()).isNull();
        }
        decoder.finish();
        return decoder.next().build();
    }
}
