package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Protobuf, MsgPack and BSONEachRow against ClickHouse 26.7, and CapnProto against {@code capnp encode}. Inputs of the "reads" files are in
 * hex; errors are only their code.
 */
final class BinaryFormatsTest {
    private static final HexFormat HEX = HexFormat.of();

    private static List<Golden> load(String kind) {
        return Stream.of("protobuf-", "msgpack-bson-", "capnproto-")
                .flatMap(family -> Golden.load(family + kind + ".txt").stream())
                .toList();
    }

    static List<Golden> writes() {
        return load("writes");
    }

    static List<Golden> reads() {
        return load("reads");
    }

    static Block decode(String format, Schema schema, FormatSettings settings, byte[] bytes) {
        return decode(InputFormats.decoder(format, schema, settings), schema, bytes);
    }

    static Block decode(RowDecoder decoder, Schema schema, byte[] bytes) {
        BlockBuilder to = new BlockBuilder(schema, 1);
        byte[] around = new byte[bytes.length + 6];
        System.arraycopy(bytes, 0, around, 3, bytes.length);
        decoder.decode(around, 3, bytes.length, to);
        return to.build();
    }

    static Block rows(Schema schema, String tsv) {
        return decode("TSV", schema, Golden.DEFAULTS.with("input_format_tsv_detect_header", "0"),
                tsv.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] encode(String format, Block block, FormatSettings settings) {
        ByteSink out = new ByteSink(1);
        BlockEncoder encoder = OutputFormats.encoder(format, block.schema(), settings);
        encoder.begin(out);
        encoder.write(block.slice(0, 1), out);
        encoder.write(block.slice(1, block.rowCount()), out);
        encoder.end(OutputStatistics.NONE, out);
        return out.copyBytes();
    }

    static String outcome(Supplier<String> work) {
        try {
            return work.get();
        } catch (UserException e) {
            return "! " + e.code().number();
        } catch (DecoderUnavailableException e) {
            return "! " + e.toUser("it").code().number();
        }
    }

    @ParameterizedTest
    @MethodSource
    void writes(Golden golden) {
        Block block = rows(golden.schema(), Golden.text(golden.input()) + "\n");
        assertThat(outcome(() -> HEX.formatHex(encode(golden.format(), block, golden.settings())))).as(golden.name())
                .isEqualTo(golden.expected());
    }

    @ParameterizedTest
    @MethodSource
    void reads(Golden golden) {
        byte[] bytes = HEX.parseHex(Golden.text(golden.input()));
        assertThat(outcome(() -> Golden.tsv(decode(golden.format(), golden.schema(), golden.settings(), bytes))))
                .as(golden.name())
                .isEqualTo(golden.expected());
    }

    @Test
    void damagedInputNamesItsRowAndDoesNotSpoilTheNextMessage() {
        Random random = new Random(1);
        for (Golden golden : reads().stream().filter(each -> !each.expected().startsWith("!")).toList()) {
            byte[] good = HEX.parseHex(Golden.text(golden.input()));
            RowDecoder decoder = InputFormats.decoder(golden.format(), golden.schema(), golden.settings());
            BlockBuilder to = new BlockBuilder(golden.schema(), 1);
            for (int round = 0; round < Integer.getInteger("fuzz.rounds", 60); round++) {
                byte[] bad = Arrays.copyOf(good, round % 4 == 0 ? 1 + random.nextInt(good.length) : good.length);
                for (int i = 0; i <= round % 3; i++) {
                    bad[random.nextInt(bad.length)] = (byte) random.nextInt();
                }
                int kept = 0;
                try {
                    kept = decoder.decode(bad, 0, bad.length, to);
                } catch (UserException e) {
                    assertThat(e).hasMessageContaining("(at row ");
                    to.truncate(0);
                }
                decoder.decode(good, 0, good.length, to);
                assertThat(to.sizeBytes()).isLessThan(100_000);
                Block block = to.build();
                assertThat(Golden.tsv(block)).as("%s after %s", golden, HEX.formatHex(bad))
                        .isEqualTo(Golden.tsv(block.slice(0, kept)) + golden.expected());
                to.clear();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Protobuf", "ProtobufList", "ProtobufSingle", "MsgPack", "BSONEachRow", "CapnProto"})
    void randomRowsComeBackFromAStreamThatIsCutAnywhere(String format) {
        Random random = new Random(2);
        Schema schema = Golden.schema("a Int64, b UInt64, s String, l Array(Int32), m Map(String, Array(UInt8))");
        StringBuilder tsv = new StringBuilder();
        for (int row = 0; row < (format.endsWith("Single") ? 1 : 1000); row++) {
            tsv.append("%d\t%s\t%s\t%s\t{'k%d':[1]}\n".formatted(random.nextLong() >> random.nextInt(64),
                    Long.toUnsignedString(random.nextLong() >>> random.nextInt(64)),
                    "x".repeat(row % 700 == 0 ? 200_000 : random.nextInt(300)),
                    random.ints(random.nextInt(20)).boxed().toList().toString().replace(" ", ""), row));
        }
        byte[] bytes = encode(format, rows(schema, tsv.toString()), Golden.DEFAULTS);
        StreamDecoder stream = new StreamDecoder(format, schema, Golden.DEFAULTS,
                new StreamDecoder.Limits(77, 1 << 20, 1 << 20), () -> new BlockBuilder(schema, 1), null);
        StringBuilder read = new StringBuilder();
        for (int from = 0; from < bytes.length;) {
            int length = Math.min(bytes.length - from, random.nextInt(500));
            stream.feed(bytes, from, length);
            from += length;
            if (from == bytes.length) {
                stream.finish();
            }
            for (BlockBuilder block = stream.next(); block != null; block = stream.next()) {
                read.append(Golden.tsv(block.build()));
            }
        }
        assertThat(read.compareTo(tsv)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"Protobuf,ffffffff07", "ProtobufSingle,0affffffffffffffffff01", "ProtobufList,7f0a7e",
        "MsgPack,ddffffffff", "MsgPack,91dbffffffff", "BSONEachRow,ffffff7f00", "CapnProto,ffffffff00000000",
        "CapnProto,00000000ffffffff", "CapnProto,00000000ffffff00",
        "CapnProto,0000000002000000000000000000010001000000feffffff"})
    void aHugeLengthIsAnErrorWithItsPlace(String format, String hex) {
        assertThatThrownBy(() -> decode(format, Golden.schema("a Array(String)"), Golden.DEFAULTS, HEX.parseHex(hex)))
                .hasMessageContaining(" of the row): (at row 1)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Protobuf", "ProtobufList", "BSONEachRow"})
    void skipsAnAllowedBadRow(String format) {
        byte[] bytes = encode(format, rows(Golden.schema("a UInt16"), "1\n300\n2"), Golden.DEFAULTS);
        assertThat(Golden.tsv(decode(format, Golden.schema("a UInt8"),
                Golden.DEFAULTS.with("input_format_allow_errors_num", "1"), bytes))).isEqualTo("1\n2\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Protobuf", "MsgPack", "BSONEachRow", "CapnProto"})
    void allocatesNothingForARow(String format) {
        Schema schema = Golden.schema(
                "a Nullable(Int64), s LowCardinality(String), t DateTime64(3), u UUID, e Enum8('x' = 1), m Map(String, Float64)");
        byte[] bytes = encode(format,
                rows(schema, "1000\ts\t2024-01-02 03:04:05\t" + new UUID(1, 2) + "\tx\t{'k':1.5}"), Golden.DEFAULTS);
        RowDecoder decoder = InputFormats.decoder(format, schema, Golden.DEFAULTS);
        BlockBuilder to = new BlockBuilder(schema, 1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rowCount = 5000;
        long before = 0;
        for (int pass = 0; pass < 2; pass++) {
            to.clear();
            before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < rowCount; i++) {
                decoder.decode(bytes, 0, bytes.length, to);
            }
        }
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / rowCount).isLessThan(8);
    }

    @Test
    void readsTheThreeTimestampsOfMsgPack() {
        byte[] bytes = HEX.parseHex("d6ff00000001" + "d7ff7735940000000002" + "c70cff1dcd6500ffffffffffffffff");
        assertThat(Golden.tsv(decode("MsgPack", Golden.schema("t DateTime64(1)"), Golden.DEFAULTS, bytes)))
                .isEqualTo("1970-01-01 00:00:01.0\n1970-01-01 00:00:02.5\n1969-12-31 23:59:59.5\n");
    }
}
