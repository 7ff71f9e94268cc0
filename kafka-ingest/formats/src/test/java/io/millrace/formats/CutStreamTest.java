package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.input.ValuesExpressionFallback;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A body may be cut anywhere: within a quote, an escape, a letter, a line end. The rows are those of the whole body. */
final class CutStreamTest {
    private static final Schema SCHEMA = Golden.schema(
            "n UInt64, s String, a Array(String), d Nullable(Decimal(9, 2)), e Enum8('x,\"y' = 1, 'z' = 2), t DateTime('UTC')"
                    + ", ip IPv6, w Int128");
    private static final String[] PIECES = {"'", "''", "\"", "\"\"", "\\", "\\\\'", "\n", "\r\n", "\t", ",", ";", "(",
        ")", "[", "]", "}", "{", "é", "“", "🦔", "NULL", "\\N", "a", " ", "0", "--", "/*"};

    private static Block rows(Random random, int count) {
        BlockBuilder to = new BlockBuilder(SCHEMA, count);
        RowDecoder decoder = InputFormats.decoder("JSONEachRow", SCHEMA, Golden.DEFAULTS);
        for (int i = 0; i < count; i++) {
            // Some values are longer than all that is read ahead.
            int length = i % 97 == 50 ? 40_000 : random.nextInt(12);
            String text = "{\"n\":" + random.nextLong(Long.MAX_VALUE) + ",\"s\":" + json(random, length) + ",\"a\":["
                    + json(random, i % 89 == 3 ? 9000 : 3) + "," + json(random, 2) + "],\"d\":"
                    + (i % 3 == 0 ? "null" : "12" + i + ".5") + ",\"e\":" + (i % 2 + 1) + ",\"t\":"
                    + (1_700_000_000 + i) + ",\"ip\":\"" + (i % 2 == 0 ? "10.0.0.1" : "fe80::1:" + i)
                    + "\",\"w\":-100000000000000000000" + i + "}";
            byte[] b = text.getBytes(StandardCharsets.UTF_8);
            decoder.decode(b, 0, b.length, to);
        }
        return to.build();
    }

    private static String json(Random random, int pieces) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < pieces; i++) {
            out.append(PIECES[random.nextInt(PIECES.length)].replace("\\", "\\\\")
                    .replace("\"", "\\\"")
                    .replace("\n", "\\n")
                    .replace("\r", "\\r")
                    .replace("\t", "\\t"));
        }
        return out.append('"').toString();
    }

    /** Finds ends as SQL does, and knows no expression: all that it is asked are errors. */
    private static final class NoExpressions implements ValuesExpressionFallback {
        @Override
        public int end(byte[] source, int from, int endExclusive) {
            boolean isQuoted = false;
            for (int q = from; q < endExclusive; q++) {
                if (source[q] == '\\') {
                    q++;
                } else if (source[q] == '\'') {
                    isQuoted = !isQuoted;
                } else if (!isQuoted && (source[q] == ',' || source[q] == ')')) {
                    return q;
                }
            }
            return endExclusive;
        }

        @Override
        public boolean append(byte[] source, int from, int endExclusive, Field field, ColumnBuilder to) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "no expression: "
                    + new String(source, from, Math.min(80, endExclusive - from), StandardCharsets.UTF_8));
        }
    }

    private static String stream(String format, FormatSettings settings, byte[] body, Random random, int maxChunk) {
        StreamDecoder decoder = new StreamDecoder(format, SCHEMA, settings, StreamDecoder.Limits.DEFAULT,
                () -> new BlockBuilder(SCHEMA, 16), new NoExpressions());
        List<Block> blocks = new ArrayList<>();
        for (int at = 0; at < body.length;) {
            int length = Math.min(body.length - at, 1 + random.nextInt(maxChunk));
            decoder.feed(body, at, length);
            at += length;
            drain(decoder, blocks);
        }
        decoder.finish();
        drain(decoder, blocks);
        StringBuilder text = new StringBuilder();
        blocks.forEach(b -> text.append(Golden.tsv(b)));
        return text.toString();
    }

    private static void drain(StreamDecoder decoder, List<Block> blocks) {
        for (BlockBuilder b = decoder.next(); b != null; b = decoder.next()) {
            blocks.add(b.build());
        }
    }

    private static void check(String format, FormatSettings settings) {
        Random random = new Random(format.hashCode());
        Block all = rows(random, 500);
        ByteSink out = new ByteSink(1024);
        BlockEncoder encoder = OutputFormats.encoder(format, SCHEMA, settings);
        encoder.begin(out);
        encoder.write(all, out);
        encoder.end(OutputStatistics.NONE, out);
        byte[] body = out.copyBytes();
        for (int maxChunk : new int[] {7, 900, 70_000}) {
            assertThat(stream(format, settings, body, random, maxChunk)).isEqualTo(Golden.tsv(all));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSONEachRow", "JSONCompactEachRow", "JSONCompactEachRowWithNames", "TSV",
        "TSVWithNamesAndTypes", "TSKV", "CSV", "CSVWithNames", "Values", "RowBinary", "RowBinaryWithNames", "JSON",
        "JSONCompact", "JSONColumnsWithMetadata", "JSONObjectEachRow", "CustomSeparatedWithNames"})
    void mayBeCutAnywhere(String format) {
        check(format, Golden.DEFAULTS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CSV", "CSVWithNames", "TSV", "TSVWithNames"})
    void mayBeCutWithinALineEndOfTwoBytes(String format) {
        check(format, Golden.DEFAULTS.with("output_format_csv_crlf_end_of_line", "1")
                .with("output_format_tsv_crlf_end_of_line", "1")
                .with("input_format_tsv_crlf_end_of_line", "1"));
    }

    @Test
    void aQuoteThatIsNeverClosedCostsOnlyItsLine() {
        Random random = new Random(6);
        String good = "1,a,[],1,z,1,::,1\n";
        byte[] body = (good + "2,\"open\n" + good.repeat(5000)).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> stream("CSV", Golden.DEFAULTS, body, random, 900)).hasMessageContaining("never closed")
                .hasMessageContaining("at row 2");
        assertThat(stream("CSV", Golden.DEFAULTS.with("input_format_allow_errors_num", "1"), body, random, 900))
                .hasLineCount(5001);
    }

    @Test
    void blankLinesAreTrailingOnlyAtTheEndOfTheWholeBody() {
        FormatSettings settings = Golden.DEFAULTS.with("input_format_csv_skip_trailing_empty_lines", "1")
                .with("input_format_csv_allow_variable_number_of_columns", "1");
        byte[] body = ("1" + "\n".repeat(70_000) + "2\n\n\n").getBytes(StandardCharsets.UTF_8);
        assertThat(stream("CSV", settings, body, new Random(7), 900)).hasLineCount(70_001);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CSV", "TSV", "JSONEachRow"})
    void aBadRowThatIsForgivenMayBeCutToo(String format) {
        Random random = new Random(5);
        String good = Golden.encode(format, rows(random, 60), Golden.DEFAULTS);
        String bad = "{\"n\":\"bad\"," + "\"filler\":\"" + "x".repeat(100_000) + "\"}\n";
        byte[] body = (good + bad + good).getBytes(StandardCharsets.UTF_8);
        String rows = Golden.tsv(rows(new Random(5), 60));
        assertThat(stream(format, Golden.DEFAULTS.with("input_format_allow_errors_num", "1"), body, random, 900))
                .isEqualTo(rows + rows);
    }
}
