package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code SELECT (1, 'a"\'b') AS t, [(1, 'a"\'b')] AS v, tuple() AS e} as ClickHouse 26.7 writes it. */
final class TupleFormatsTest {
    private static final DataType PAIR = new TupleType(List.of(NumberType.UINT8, StringType.STRING));

    private static Block rows() {
        StringColumnBuilder text = new StringColumnBuilder(1);
        text.append("a\"'b");
        Column pair = new TupleColumn(List.of(new ByteColumn(new byte[] {1}, 0, 1), text.build()), 1);
        Schema schema = new Schema(List.of(new Field("t", PAIR), new Field("v", new ArrayType(PAIR)),
                new Field("e", new TupleType(List.of()))));
        return new Block(schema,
                List.of(pair, new ArrayColumn(new int[] {0, 1}, 0, 1, pair), new TupleColumn(List.of(), 1)), 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            TSV                  | (1,'a"\\'b')\\t[(1,'a"\\'b')]\\t()\\n
            TSVRaw               | (1,'a"\\'b')\\t[(1,'a"\\'b')]\\t()\\n
            Values               | ((1,'a"\\'b'),[(1,'a"\\'b')],())
            CSVWithNamesAndTypes | "t.1","t.2","v","e"\\n"UInt8","String","Array(Tuple(UInt8, String))","Tuple()"\\n\
            1,"a""'b","[(1,'a""\\'b')]",\\n
            JSONEachRow          | {"t":[1,"a\\"'b"],"v":[[1,"a\\"'b"]],"e":[]}\\n
            JSONStringsEachRow   | {"t":"(1,'a\\"\\\\'b')","v":"[(1,'a\\"\\\\'b')]","e":"()"}\\n
            """)
    void writesTuplesAsText(String format, String expected) {
        assertThat(Golden.encode(format, rows(), Golden.DEFAULTS))
                .isEqualTo(expected.replace("\\n", "\n").replace("\\t", "\t"));
    }

    @ParameterizedTest
    @CsvSource({"RowBinary, 01046122276201010461222762",
        "Native, 01010174145475706c652855496e74382c20537472696e6729010461222762"})
    void writesTuplesAsBytes(String format, String expected) {
        Block all = rows();
        Block block = format.equals("Native")
                ? new Block(new Schema(List.of(all.schema().field(0))), List.of(all.column(0)), 1)
                : all;
        ByteSink out = new ByteSink(64);
        OutputFormats.encoder(format, block.schema(), Golden.DEFAULTS).write(block, out);
        assertThat(HexFormat.of().formatHex(out.copyBytes())).isEqualTo(expected);
    }

    @Test
    void jsonHasEachMemberOnALineOfItsOwn() {
        assertThat(Golden.encode("JSON", rows(), Golden.DEFAULTS)).contains("""
                \t\t\t"t": [
                \t\t\t\t1,
                \t\t\t\t"a\\"'b"
                \t\t\t],
                \t\t\t"v": [
                \t\t\t\t[
                \t\t\t\t\t1,
                \t\t\t\t\t"a\\"'b"
                \t\t\t\t]
                \t\t\t],
                \t\t\t"e": [

                \t\t\t]
                """);
    }
}
