package io.millrace.formats.compression;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import com.aayushatharva.brotli4j.encoder.BrotliOutputStream;
import com.aayushatharva.brotli4j.encoder.Encoder;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/** The compression of a whole file or HTTP body. Its streams must be closed: some hold native memory. */
public enum FileCompression {
    NONE("", "none"), GZIP("1f8b08", "gzip", "gz"), ZSTD("28b52ffd", "zstd", "zst"), LZ4("04224d18", "lz4"),
    XZ("fd377a585a00", "xz", "lzma"), BZIP2("425a683[1-9](314159265359|177245385090)", "bz2", "bzip2"),
    BROTLI("", "br", "brotli"), DEFLATE("", "deflate", "zlib");

    /** Enough for {@link #ofHead}. */
    public static final int HEAD_BYTES = 10;
    private static final int BUFFER_BYTES = 64 << 10;
    /** Of xz and Brotli, whose defaults are slow and need much memory. */
    private static final int LEVEL = 3;

    /** A pattern of the first bytes in hexadecimal digits; empty if the format has no magic bytes. */
    private final String magic;
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    FileCompression(String magic, String... names) {
        this.magic = magic;
        this.names = List.of(names);
    }

    public String text() {
        return names.getFirst();
    }

    /**
     * Empty for {@code auto}.
     *
     * @throws UserException NOT_IMPLEMENTED (48)
     */
    public static Optional<FileCompression> named(String name) {
        if (name.isEmpty() || name.equalsIgnoreCase("auto")) {
            return Optional.empty();
        }
        return Optional.of(find(name).orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                "Unknown compression method '" + name + "'. The methods are auto, "
                        + Stream.of(values()).map(FileCompression::text).collect(Collectors.joining(", ")))));
    }

    private static Optional<FileCompression> find(String name) {
        return Stream.of(values()).filter(each -> each.names.contains(name.toLowerCase(Locale.ROOT))).findFirst();
    }

    public static Optional<FileCompression> ofEnding(String fileName) {
        int dot = fileName.lastIndexOf('.');
        return dot < 0 ? Optional.empty() : find(fileName.substring(dot + 1));
    }

    /** {@code a.csv} for {@code a.csv.gz}. */
    public static String withoutEnding(String fileName) {
        return ofEnding(fileName).isPresent() ? fileName.substring(0, fileName.lastIndexOf('.')) : fileName;
    }

    public static FileCompression ofHead(byte[] head) {
        String digits = HexFormat.of().formatHex(head, 0, Math.min(head.length, HEAD_BYTES));
        return Stream.of(values())
                .filter(each -> !each.magic.isEmpty() && digits.matches(each.magic + ".*"))
                .findFirst()
                .orElse(NONE);
    }

    /** Whether streams that follow each other are read as one. */
    public boolean isAppendable() {
        return this != BROTLI && this != DEFLATE;
    }

    /** Data that are cut off, or that other bytes follow, fail with an IOException: partial data never count as complete. */
    public InputStream reader(InputStream in) throws IOException {
        return switch (this) {
            case NONE -> in;
            // The JDK's stream would take a damaged second member for the end of the data.
            case GZIP -> GzipCompressorInputStream.builder()
                    .setInputStream(new BufferedInputStream(in, BUFFER_BYTES))
                    .setDecompressConcatenated(true)
                    .get();
            case ZSTD -> new ZstdInputStream(withLastByteAlone(in));
            case LZ4 -> new Lz4Frames(new BufferedInputStream(in, BUFFER_BYTES));
            case XZ -> ArchiveStreams.xz(in);
            case BZIP2 -> ArchiveStreams.bzip2(in);
            case BROTLI -> {
                requireBrotli();
                yield new BrotliInputStream(in) {
                    @Override
                    public int read(byte[] into, int from, int length) throws IOException {
                        int count = super.read(into, from, length);
                        refuseMore(count < 0 && in.read() >= 0);
                        return count;
                    }
                };
            }
            case DEFLATE -> new InflaterInputStream(new BufferedInputStream(in, BUFFER_BYTES)) {
                @Override
                public int read(byte[] into, int from, int length) throws IOException {
                    int count = super.read(into, from, length);
                    refuseMore(count < 0 && (inf.getRemaining() > 0 || in.read() >= 0));
                    return count;
                }
            };
        };
    }

    private static void refuseMore(boolean hasMore) throws IOException {
        if (hasMore) {
            throw new IOException("more bytes follow the end of the stream");
        }
    }

    /** The zstd library notices that a frame is cut off only if it has read more bytes since the frame before it ended. */
    private static InputStream withLastByteAlone(InputStream in) {
        return new PushbackInputStream(in) {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                int count = super.read(into, from, length);
                if (count > 1) {
                    count--;
                    unread(into[from + count]);
                }
                return count;
            }
        };
    }

    public OutputStream writer(OutputStream out) throws IOException {
        return switch (this) {
            case NONE -> out;
            case GZIP -> new GZIPOutputStream(out, BUFFER_BYTES);
            case ZSTD -> new ZstdOutputStream(out);
            case LZ4 -> new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_256KB);
            case XZ -> new XZOutputStream(out, new LZMA2Options(LEVEL));
            case BZIP2 -> new BZip2CompressorOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
            case BROTLI -> {
                requireBrotli();
                yield new BrotliOutputStream(out, new Encoder.Parameters().setQuality(LEVEL));
            }
            case DEFLATE -> new DeflaterOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        };
    }

    /** About the memory of one {@link #writer}. */
    public long writerBytes() {
        return switch (this) {
            case NONE -> 0;
            case GZIP, DEFLATE, LZ4 -> 1 << 20;
            case ZSTD -> 4 << 20;
            case BZIP2, BROTLI -> 16 << 20;
            case XZ -> 32 << 20;
        };
    }

    private static void requireBrotli() {
        if (!Brotli4jLoader.isAvailable()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Brotli is not available on this machine; use gzip or zstd. Cause: "
                            + Brotli4jLoader.getUnavailabilityCause());
        }
    }
}
