package io.millrace.formats.avro;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.millrace.formats.compression.ArchiveStreams;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.xerial.snappy.Snappy;

/** How the blocks of a container are compressed. Both directions fill an empty sink. */
enum AvroCodec {
    NULL, DEFLATE, SNAPPY, ZSTANDARD, BZIP2, XZ;

    private static final long MAX_BLOCK_BYTES = Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final int CHUNK_BYTES = 16 << 10;

    static AvroCodec forReading(String name) {
        return switch (name) {
            case "bzip2" -> BZIP2;
            case "xz" -> XZ;
            default -> named(name, ErrorCode.AVRO_EXCEPTION, "null, deflate, snappy, zstd, bzip2 or xz");
        };
    }

    static AvroCodec forWriting(String name) {
        return named(name, ErrorCode.BAD_ARGUMENTS, "null, deflate, snappy or zstd");
    }

    private static AvroCodec named(String name, ErrorCode ifUnknown, String known) {
        return switch (name) {
            case "null" -> NULL;
            case "deflate" -> DEFLATE;
            case "snappy" -> SNAPPY;
            case "zstd", "zstandard" -> ZSTANDARD;
            default ->
                throw new UserException(ifUnknown, "Avro codec '" + name.substring(0, Math.min(name.length(), 40))
                        + "' is not supported. Use " + known);
        };
    }

    void unpack(byte[] b, int from, int length, ByteSink out) throws IOException {
        switch (this) {
            case NULL -> out.put(b, from, length);
            case DEFLATE -> {
                try (Inflater inflater = new Inflater(true)) {
                    drain(new InflaterInputStream(new ByteArrayInputStream(b, from, length), inflater), out);
                }
            }
            case SNAPPY -> unpackSnappy(b, from, length - Integer.BYTES, out);
            case ZSTANDARD -> drain(new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(b, from, length),
                    RecyclingBufferPool.INSTANCE), out);
            case BZIP2 -> drain(ArchiveStreams.bzip2(new ByteArrayInputStream(b, from, length)), out);
            case XZ -> drain(ArchiveStreams.xz(new ByteArrayInputStream(b, from, length)), out);
        }
    }

    private static void drain(InputStream in, ByteSink out) throws IOException {
        try (in) {
            for (int count = 0; count >= 0; count = in.read(out.reserve(CHUNK_BYTES), out.length(), CHUNK_BYTES)) {
                out.advance(count);
                checkSize((long) out.length() + CHUNK_BYTES);
            }
        }
    }

    /** A checksum of the unpacked bytes stands behind {@code length}. */
    private static void unpackSnappy(byte[] b, int from, int length, ByteSink out) throws IOException {
        if (length <= 0 || !Snappy.isValidCompressedBuffer(b, from, length)) {
            throw new IOException("it is not valid snappy");
        }
        int size = Snappy.uncompressedLength(b, from, length);
        checkSize(Integer.toUnsignedLong(size));
        out.advance(Snappy.uncompress(b, from, length, out.reserve(size), 0));
        if (checksum(out) != ByteBuffer.wrap(b).getInt(from + length)) {
            throw new IOException("its checksum is wrong");
        }
    }

    private static void checkSize(long sizeBytes) throws IOException {
        if (sizeBytes > MAX_BLOCK_BYTES) {
            throw new IOException("this node reads blocks of up to " + MAX_BLOCK_BYTES + " bytes");
        }
    }

    private static int checksum(ByteSink data) {
        CRC32 crc = new CRC32();
        crc.update(data.array(), 0, data.length());
        return (int) crc.getValue();
    }

    void pack(ByteSink rows, ByteSink out) {
        switch (this) {
            case NULL -> out.put(rows.array(), 0, rows.length());
            case DEFLATE -> {
                try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true)) {
                    deflater.setInput(rows.array(), 0, rows.length());
                    deflater.finish();
                    while (!deflater.finished()) {
                        out.advance(deflater.deflate(out.reserve(CHUNK_BYTES), out.length(), CHUNK_BYTES));
                    }
                }
            }
            case SNAPPY -> {
                try {
                    out.advance(Snappy.compress(rows.array(), 0, rows.length(),
                            out.reserve(Snappy.maxCompressedLength(rows.length())), 0));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                out.putLittleEndian(Integer.reverseBytes(checksum(rows)), Integer.BYTES);
            }
            case ZSTANDARD -> out.put(Zstd.compress(rows.copyBytes()));
            case BZIP2, XZ -> throw new IllegalStateException(this + " is only read");
        }
    }
}
