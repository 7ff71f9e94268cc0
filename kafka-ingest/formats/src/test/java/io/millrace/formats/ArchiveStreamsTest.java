package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.compression.ArchiveStreams;
import io.millrace.formats.compression.FileCompression;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.zip.CRC32;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

final class ArchiveStreamsTest {
    private static final byte[] TEXT = "1,first\n2,second\n".repeat(20).getBytes(StandardCharsets.UTF_8);

    /** One stream for each part. */
    private static byte[] pack(String codec, byte[]... parts) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            try (OutputStream out = codec.equals("xz") ? new XZOutputStream(packed, new LZMA2Options(0))
                    : new BZip2CompressorOutputStream(packed, 1)) {
                out.write(part);
            }
        }
        return packed.toByteArray();
    }

    private static byte[] unpack(String codec, byte[] packed) throws IOException {
        InputStream bytes = new ByteArrayInputStream(packed);
        try (InputStream in = codec.equals("xz") ? ArchiveStreams.xz(bytes) : ArchiveStreams.bzip2(bytes)) {
            return in.readAllBytes();
        }
    }

    /** @param exponent the size is 2 to this power */
    private static byte[] withDictionary(byte[] xz, int exponent) {
        xz[16] = (byte) (2 * (exponent - 12)); // in the header of the first block, whose checksum follows
        CRC32 crc = new CRC32();
        crc.update(xz, 12, 8);
        return ByteBuffer.wrap(xz).order(ByteOrder.LITTLE_ENDIAN).putInt(20, (int) crc.getValue()).array();
    }

    /** The command gzip stores the name, which Java's own stream never does. */
    @Test
    void readsAGzipFileWithItsNameInTheHeader() throws IOException {
        byte[] packed = Base64.getDecoder().decode("H4sICPDOMGsAA2EuY3N2AEvkMuQCAAAkwYkEAAAA");
        try (InputStream in = FileCompression.GZIP.reader(new ByteArrayInputStream(packed))) {
            assertThat(in).hasBinaryContent("a\n1\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xz", "bzip2"})
    void readsAllStreamsAndNothingElse(String codec) throws IOException {
        byte[] packed = pack(codec, TEXT, TEXT);
        assertThat(unpack(codec, packed)).startsWith(TEXT).endsWith(TEXT).hasSize(2 * TEXT.length);
        for (int more : new int[] {-1, 1}) {
            assertThatThrownBy(() -> unpack(codec, Arrays.copyOf(packed, packed.length + more)))
                    .isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xz", "bzip2"})
    void damageIsAnErrorOrChangesNothing(String codec) throws IOException {
        byte[] packed = pack(codec, TEXT);
        Random random = new Random(5);
        int refused = 0;
        for (int i = 0; i < Integer.getInteger("fuzz.rounds", 80); i++) {
            byte[] damaged = packed.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                assertThat(unpack(codec, damaged)).isEqualTo(TEXT);
            } catch (IOException _) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(40);
    }

    @Test
    void aHeaderCannotAskForTheWholeHeap() throws IOException {
        byte[] gigabyte = withDictionary(pack("xz", TEXT), 30);
        assertThatThrownBy(() -> unpack("xz", gigabyte)).hasMessageContaining("of memory would be needed");
        byte[] large = withDictionary(pack("xz", TEXT), 22);
        Allowance small = new Allowance(new MemoryBudget(2 << 20), 0, 0, false);
        assertThatThrownBy(() -> small.during(() -> unpack("xz", large))).hasMessageContaining("memory limit exceeded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"xz", "bzip2"})
    void avroReadsThemButDoesNotWriteThem(String codec) throws IOException {
        byte[] file = AvroData.container(AvroData.recordOf("'int'"), codec, 2, pack(codec, new byte[] {2, 4}), 2);
        var rows = AvroData.decode("Avro", Golden.schema("x Int32"), Golden.DEFAULTS, file);
        assertThat(Golden.tsv(rows)).isEqualTo("1\n2\n1\n2\n");
        assertThatThrownBy(() -> AvroData.encode("Avro", rows, Golden.DEFAULTS.with("output_format_avro_codec", codec)))
                .hasMessageContaining("'" + codec + "' is not supported");
    }
}
