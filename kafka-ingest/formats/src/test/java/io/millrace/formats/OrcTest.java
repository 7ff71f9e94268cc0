package io.millrace.formats;

import static io.millrace.formats.BinaryFormatsTest.decode;
import static io.millrace.formats.BinaryFormatsTest.encode;
import static io.millrace.formats.BinaryFormatsTest.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.orc.OrcProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What ORC does not share with the other formats of {@link ColumnarFormatsTest}. */
final class OrcTest {
    private static final Schema STRINGS = Golden.schema("a String");

    @Test
    void keepsTheClockTimeBetweenZonesAsClickHouseDoes() {
        Block rows = rows(Golden.schema("t DateTime"), "1600000000\n1609000000");
        byte[] file = encode("ORC", rows,
                Golden.DEFAULTS.with("output_format_orc_writer_time_zone_name", "America/New_York"));
        assertThat(Golden.tsv(decode("ORC", rows.schema(),
                Golden.DEFAULTS.with("input_format_orc_reader_time_zone_name", "Asia/Tokyo"), file)))
                .isEqualTo("2020-09-12 23:26:40\n2020-12-26 02:26:40\n");
    }

    @Test
    void aNegativeNumberIsUnsignedOnlyInAColumnOfItsWidth() {
        byte[] file = encode("ORC", rows(Golden.schema("a Int8"), "-56"), Golden.DEFAULTS);
        assertThat(Golden.tsv(decode("ORC", Golden.schema("a UInt8"), Golden.DEFAULTS, file))).isEqualTo("200\n");
        assertThatThrownBy(() -> decode("ORC", Golden.schema("a UInt16"), Golden.DEFAULTS, file))
                .hasMessageContainingAll("-56", "ORC stripe 1, column a, at row 1");
    }

    @Test
    void writesALargeResultInStripes() {
        Block rows = rows(Golden.schema("a Int8"), "1\n2");
        int[] order = new int[(1 << 20) + 1];
        order[order.length - 1] = 1;
        byte[] file = encode("ORC", rows.gather(order, order.length), Golden.DEFAULTS);
        assertThatThrownBy(() -> decode("ORC", Golden.schema("a Enum8('one' = 1)"), Golden.DEFAULTS, file))
                .hasMessageContaining("ORC stripe 2, column a, at row " + order.length);
    }

    @ParameterizedTest
    @CsvSource({"compression_method,lzo", "compression_block_size,0", "compression_block_size,8388608",
        "writer_time_zone_name,Nowhere"})
    void refusesABadSetting(String name, String value) {
        assertThatThrownBy(() -> OutputFormats.encoder("ORC", Golden.schema("t DateTime"),
                Golden.DEFAULTS.with("output_format_orc_" + name, value)))
                .isInstanceOf(UserException.class)
                .hasMessageContaining(value);
    }

    @Test
    void refusesTypesThatAreEndlessOrTooDeep() {
        var footer = OrcProto.Footer.newBuilder();
        IntStream.range(1, 1000).forEach(i -> footer.addTypes(structOf(i)));
        assertRefused(file(new byte[0], footer), "the depth of a type");
        assertRefused(file(new byte[0], footer.setTypes(1, structOf(0))), "do not form a tree");
    }

    @Test
    void limitsADictionaryBeforeItAllocates() {
        var encoding = OrcProto.ColumnEncoding.newBuilder()
                .setKind(OrcProto.ColumnEncoding.Kind.DICTIONARY)
                .setDictionarySize(Integer.MAX_VALUE);
        byte[] stripe = OrcProto.StripeFooter.newBuilder()
                .addColumns(encoding)
                .addColumns(encoding)
                .build()
                .toByteArray();
        var footer = OrcProto.Footer.newBuilder()
                .setNumberOfRows(1)
                .addTypes(structOf(1))
                .addTypes(OrcProto.Type.newBuilder().setKind(OrcProto.Type.Kind.STRING))
                .addStripes(OrcProto.StripeInformation.newBuilder()
                        .setOffset(3)
                        .setFooterLength(stripe.length)
                        .setNumberOfRows(1));
        assertRefused(file(stripe, footer), "limit of this node");
    }

    @Test
    void limitsMetadataBeforeItIsParsed() {
        byte[] chunk = ColumnarCodec.ZSTD.pack(new byte[1 << 18]);
        ByteSink footer = new ByteSink(16);
        for (int i = 0; i < 64; i++) {
            footer.putLittleEndian(2L * chunk.length, 3);
            footer.put(chunk);
        }
        assertRefused(file(new byte[0], footer.copyBytes(), OrcProto.CompressionKind.ZSTD), "limit of this node");
        assertRefused(file(new byte[0], footer.copyBytes(), OrcProto.CompressionKind.LZO), "LZO is not supported");
    }

    @Test
    void noCutFileIsTakenForOneWithoutTheClosingMark() {
        byte[] file = encode("ORC", rows(STRINGS, "one\ntwo"),
                Golden.DEFAULTS.with("output_format_orc_compression_method", "none"));
        for (int length = 8; length < file.length; length++) {
            assertRefused(Arrays.copyOf(file, length), "may be cut off");
        }
    }

    private static OrcProto.Type.Builder structOf(int column) {
        return OrcProto.Type.newBuilder().setKind(OrcProto.Type.Kind.STRUCT).addFieldNames("a").addSubtypes(column);
    }

    private static byte[] file(byte[] stripes, OrcProto.Footer.Builder footer) {
        return file(stripes, footer.build().toByteArray(), OrcProto.CompressionKind.NONE);
    }

    private static byte[] file(byte[] stripes, byte[] footer, OrcProto.CompressionKind compression) {
        byte[] script = OrcProto.PostScript.newBuilder()
                .setFooterLength(footer.length)
                .setCompression(compression)
                .setMagic("ORC")
                .build()
                .toByteArray();
        ByteSink out = new ByteSink(16);
        out.put("ORC");
        Stream.of(stripes, footer, script).forEach(out::put);
        out.put(script.length);
        return out.copyBytes();
    }

    private static void assertRefused(byte[] file, String why) {
        assertThatThrownBy(() -> decode("ORC", STRINGS, Golden.DEFAULTS, file)).isInstanceOf(UserException.class)
                .hasMessageContainingAll(why, "(in ORC");
    }
}
