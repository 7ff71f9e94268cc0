package io.millrace.formats;

import static io.millrace.formats.AvroData.decode;
import static io.millrace.formats.AvroData.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class ColumnarFormatsTest {
    record Sample(String format, String origin, Block rows, byte[] file) {
        @Override
        public String toString() {
            return format + " from " + origin;
        }
    }

    static List<String> formats() {
        return List.of("Parquet", "Arrow", "ArrowStream", "ORC");
    }

    static List<Sample> samples() {
        List<Sample> samples = new ArrayList<>();
        Block rows = null;
        for (String line : (Golden.resource("parquet-files.txt") + Golden.resource("arrow-files.txt")
                + Golden.resource("orc-files.txt")).lines()
                .filter(l -> !l.startsWith("#"))
                .toList()) {
            String[] cell = line.split("\\|", -1);
            if (cell[0].equals("RowBinary")) {
                rows = decode(cell[0], Golden.schema(cell[1]), Golden.DEFAULTS, Golden.unpacked(cell[2]));
            } else {
                samples.add(new Sample(cell[0], cell[1], rows, Golden.unpacked(cell[2])));
            }
        }
        return samples;
    }

    @ParameterizedTest
    @MethodSource("samples")
    void readsWhatOthersWrote(Sample sample) {
        assertReads(sample.format(), sample.file(), sample.rows());
        assertReads(sample.format(), encode(sample.format(), sample.rows(), Golden.DEFAULTS), sample.rows());
    }

    @ParameterizedTest
    @CsvSource({"Parquet,compression_method,none", "Parquet,compression_method,snappy",
        "Parquet,compression_method,gzip", "Parquet,compression_method,lz4", "Parquet,row_group_size,2",
        "Parquet,row_group_size_bytes,1", "Parquet,data_page_size,1", "Parquet,write_checksums,0",
        "Parquet,string_as_string,0", "Parquet,fixed_string_as_fixed_byte_array,0", "Parquet,date_as_uint16,1",
        "Parquet,datetime_as_uint32,1", "Parquet,enum_as_byte_array,0", "Arrow,compression_method,none",
        "ArrowStream,compression_method,zstd", "Arrow,string_as_string,0", "Arrow,fixed_string_as_fixed_byte_array,0",
        "Arrow,date_as_uint16,1", "ORC,compression_method,none", "ORC,compression_method,zlib",
        "ORC,compression_method,snappy", "ORC,compression_method,lz4", "ORC,compression_block_size,7",
        "ORC,string_as_string,0"})
    void settingsChangeTheBytesButNotTheRows(String format, String name, String value) {
        Block rows = samples().getFirst().rows();
        byte[] file = encode(format, rows, setting("output", format, name, value));
        assertThat(file).isNotEqualTo(encode(format, rows, Golden.DEFAULTS));
        assertReads(format, file, rows);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void damageGivesAnErrorWithItsPlace(Sample sample) {
        Random random = new Random(sample.origin().hashCode());
        Schema schema = sample.rows().schema();
        RowDecoder decoder = InputFormats.decoder(sample.format(), schema, Golden.DEFAULTS);
        int rejected = 0;
        for (int i = 0; i < Integer.getInteger("fuzz.rounds", 80); i++) {
            byte[] file = sample.file().clone();
            int at = random.nextInt(file.length - 4);
            Arrays.fill(file, at, at + 1 + random.nextInt(4),
                    (byte) (i % 3 == 0 ? random.nextInt(3) - 1 : random.nextInt()));
            try {
                decoder.decode(file, 0, i % 10 == 0 ? at : file.length, new BlockBuilder(schema, 4));
            } catch (UserException e) {
                assertThat(e.getMessage()).contains("(in " + sample.format().replace("Stream", ""))
                        .doesNotContain("Exception");
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(10);
        BlockBuilder after = new BlockBuilder(schema, 4);
        decoder.decode(sample.file(), 0, sample.file().length, after);
        assertThat(Golden.tsv(after.build())).isEqualTo(Golden.tsv(sample.rows()));
    }

    @ParameterizedTest
    @MethodSource("formats")
    void matchesColumnsByName(String format) {
        byte[] file = encode(format, rows("Id UInt16, t Tuple(a String, b Int8)", "300\t('x',2)\n"), Golden.DEFAULTS);
        assertReads(format, file, rows("`t.b` String, id UInt16, t Tuple(c Int8, a String)", "2\t0\t(0,'x')\n"));
        assertThat(Golden.tsv(decode(format, Golden.schema("id UInt16"),
                setting("input", format, "case_insensitive_column_matching", "1"), file))).isEqualTo("300\n");
        assertThatThrownBy(() -> decode(format, Golden.schema("Id UInt16, x Int8"),
                setting("input", format, "allow_missing_columns", "0"), file)).hasMessageContaining("no field x");
        assertThatThrownBy(() -> decode(format, Golden.schema("x Int8"), Golden.DEFAULTS, file))
                .hasMessageContaining("[Id, t]");
        assertThatThrownBy(() -> decode(format, Golden.schema("Id Int8"), Golden.DEFAULTS, file))
                .hasMessageContainingAll("300", "column Id, at row 1");
    }

    @ParameterizedTest
    @MethodSource("formats")
    void readsChunksIntoSmallBlocks(String format) {
        String text = new Random(1).longs(20_000)
                .mapToObj(n -> n + "\t[" + n % 7 + "]\n")
                .collect(Collectors.joining());
        Block rows = rows("a Int64, b Array(Int8)", text);
        byte[] file = encode(format, rows, Golden.DEFAULTS);
        StreamDecoder decoder = stream(format, rows.schema());
        for (int at = 0; at < file.length; at += 999) {
            decoder.feed(file, at, Math.min(999, file.length - at));
            assertThat(decoder.next()).isNull();
        }
        decoder.finish();
        List<String> blocks = Stream.generate(decoder::next)
                .takeWhile(b -> b != null)
                .map(b -> Golden.tsv(b.build()))
                .toList();
        assertThat(blocks).hasSize(20);
        assertThat(String.join("", blocks)).isEqualTo(text);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void readsFromAFileAsFromMemory(Sample sample) {
        Schema schema = sample.rows().schema();
        assertThat(spilled(sample.format(), schema, sample.file(), Allowance.unlimited()))
                .isEqualTo(Golden.tsv(sample.rows()));
        Random random = new Random(sample.origin().hashCode());
        for (int i = 0; i < Integer.getInteger("fuzz.rounds", 80) / 16; i++) {
            byte[] file = sample.file().clone();
            file[random.nextInt(file.length)] = (byte) random.nextInt();
            assertThat(rowsOrError(() -> spilled(sample.format(), schema, file, Allowance.unlimited())))
                    .isEqualTo(rowsOrError(() -> Golden.tsv(decode(sample.format(), schema, Golden.DEFAULTS, file))));
        }
    }

    private static String rowsOrError(Supplier<String> rows) {
        try {
            return rows.get();
        } catch (UserException e) {
            return e.code().name();
        }
    }

    /** Parquet and ORC have one row group here, and Arrow has many batches. */
    @ParameterizedTest
    @CsvSource({"Parquet,none", "Parquet,snappy", "ORC,none", "ORC,lz4", "Arrow,none", "ArrowStream,zstd"})
    void holdsOnlyASmallPartOfAFile(String format, String method) {
        Random random = new Random(3);
        byte[] noise = new byte[1500];
        String text = Stream.generate(() -> {
            random.nextBytes(noise);
            return Base64.getEncoder().encodeToString(noise) + "\n";
        }).limit(1000).collect(Collectors.joining());
        Block rows = rows("s String", text);
        BlockEncoder encoder = OutputFormats.encoder(format, rows.schema(),
                setting("output", format, "compression_method", method)
                        .with("output_format_parquet_data_page_size", "50000")
                        .with("output_format_orc_compression_block_size", "50000"));
        ByteSink out = new ByteSink(16);
        encoder.begin(out);
        IntStream.range(0, 40).forEach(i -> encoder.write(rows.slice(25 * i, 25 * i + 25), out));
        encoder.end(OutputStatistics.NONE, out);
        Allowance statement = Allowance.unlimited();
        assertThat(spilled(format, rows.schema(), out.copyBytes(), statement).equals(text)).isTrue();
        assertThat(statement.peakBytes()).isBetween(50_000L, 300_000L);
    }

    /** The rows of a file of which only the first bytes may stay in memory. */
    private static String spilled(String format, Schema schema, byte[] file, Allowance statement) {
        ByteSink disk = new ByteSink(16);
        StreamDecoder decoder = new StreamDecoder(format, schema, Golden.DEFAULTS,
                new StreamDecoder.Limits(100, 1 << 20, 100), () -> new BlockBuilder(schema, 4), null);
        decoder.spillTo(new SpilledBytes() {
            @Override
            public void append(byte[] bytes, int from, int length) {
                disk.put(bytes, from, length);
            }

            @Override
            public void read(long position, byte[] into) {
                assertThat(position + into.length).isLessThanOrEqualTo(disk.length());
                System.arraycopy(disk.array(), (int) position, into, 0, into.length);
            }
        }, statement);
        for (int at = 0, length; at < file.length; at += length) {
            length = Math.min(60 + at, file.length - at);
            decoder.feed(file, at, length);
            assertThat(decoder.next()).isNull();
            assertThat(decoder.bufferedBytes()).isLessThanOrEqualTo(100);
        }
        decoder.finish();
        return Stream.generate(decoder::next)
                .takeWhile(block -> block != null)
                .map(block -> Golden.tsv(block.build()))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @MethodSource("formats")
    void aFewLargeRowsFillABlock(String format) {
        Block rows = rows("s String", ("x".repeat(1 << 20) + "\n").repeat(3));
        byte[] file = encode(format, rows, Golden.DEFAULTS);
        StreamDecoder decoder = stream(format, rows.schema());
        decoder.feed(file, 0, file.length);
        decoder.finish();
        assertThat(decoder.next().rowCount()).isEqualTo(1);
    }

    @Test
    void readsEachFormOfParquetsOlderLz4() {
        byte[] plain = "tick tock ".repeat(10).getBytes(StandardCharsets.UTF_8);
        byte[] half = ColumnarCodec.LZ4_BLOCK.pack(Arrays.copyOf(plain, 50));
        ByteBuffer twoSizes = ByteBuffer.allocate(16 + 2 * half.length);
        twoSizes.putInt(50).putInt(half.length).put(half).putInt(50).putInt(half.length).put(half);
        ByteBuffer oneSize = ByteBuffer.allocate(12 + 2 * half.length);
        oneSize.putInt(100).putInt(half.length).put(half).putInt(half.length).put(half);
        for (byte[] packed : List.of(ColumnarCodec.LZ4_BLOCK.pack(plain), ColumnarCodec.LZ4_FRAME.pack(plain),
                twoSizes.array(), oneSize.array())) {
            assertThat(ColumnarCodec.LZ4.unpack(ColumnarBytes.wrap(packed), 100, new UnpackBudget()).array())
                    .isEqualTo(plain);
            assertThatThrownBy(() -> ColumnarCodec.LZ4.unpack(ColumnarBytes.wrap(packed), 99, new UnpackBudget()))
                    .isInstanceOf(UserException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void oneEncoderWritesManyFiles(String format) {
        Block rows = rows("a Array(Nullable(Bool))", "[true]\n[NULL,false]\n[]\n");
        BlockEncoder encoder = OutputFormats.encoder(format, rows.schema(), Golden.DEFAULTS);
        for (int from = 0; from <= 3; from++) {
            ByteSink out = new ByteSink(16);
            encoder.begin(out);
            for (int row = from; row < 3; row++) {
                encoder.write(rows.slice(row, row + 1), out);
            }
            encoder.end(OutputStatistics.NONE, out);
            assertReads(format, out.copyBytes(), rows.slice(from, 3));
        }
    }

    @Test
    void verifiesChecksumsOfPages() {
        Block rows = rows("s String", "good\n");
        byte[] file = encode("Parquet", rows, setting("output", "Parquet", "compression_method", "none"));
        file[new String(file, StandardCharsets.ISO_8859_1).indexOf("good")] = 'w';
        assertThatThrownBy(() -> decode("Parquet", rows.schema(), Golden.DEFAULTS, file))
                .hasMessageContaining("checksum");
        assertThat(Golden
                .tsv(decode("Parquet", rows.schema(), setting("input", "Parquet", "verify_checksums", "0"), file)))
                .isEqualTo("wood\n");
    }

    @Test
    void limitsSizesAndDepthBeforeItAllocates() {
        assertThatThrownBy(
                () -> ColumnarCodec.ZSTD.unpack(ByteBuffer.allocate(9), Integer.MAX_VALUE, new UnpackBudget()))
                .hasMessageContaining("limit of this node");
        // Each byte opens a struct inside the one before.
        byte[] file = ("PAR1" + "\u001c".repeat(1 << 16) + "\0\0\1\0PAR1").getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> decode("Parquet", Golden.schema("a Int8"), Golden.DEFAULTS, file))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("metadata");
    }

    private static StreamDecoder stream(String format, Schema schema) {
        return new StreamDecoder(format, schema, Golden.DEFAULTS, new StreamDecoder.Limits(1000, 1 << 20, 1 << 20),
                () -> new BlockBuilder(schema, 4), null);
    }

    private static FormatSettings setting(String direction, String format, String name, String value) {
        return Golden.DEFAULTS.with(
                direction + "_format_" + format.replace("Stream", "").toLowerCase(Locale.ROOT) + "_" + name, value);
    }

    private static Block rows(String columns, String tsv) {
        return decode("TSV", Golden.schema(columns), Golden.DEFAULTS, tsv.getBytes(StandardCharsets.UTF_8));
    }

    /** Bytes around a message must not matter. */
    private static void assertReads(String format, byte[] file, Block expected) {
        assertThat(new Golden(format, expected.schema(), Golden.DEFAULTS, file, "", "").actual())
                .isEqualTo(Golden.tsv(expected));
    }
}
