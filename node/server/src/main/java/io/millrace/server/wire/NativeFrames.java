package io.millrace.server.wire;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.millrace.formats.compression.UnpackedBlocks;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.CityHash;
import io.millrace.values.text.ByteSink;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * ClickHouse's own compressed frames: for the native protocol, and for {@code compress=1} and {@code decompress=1} over HTTP.
 * The layout is in the package description. Each stream is owned by one thread.
 */
public final class NativeFrames {
    private static final int CHECKSUM_BYTES = 16;
    private static final int HEADER_BYTES = 9;
    private static final byte NONE = 0x02;
    private static final byte LZ4 = (byte) 0x82;
    private static final byte ZSTD = (byte) 0x90;
    /** Clients send about 1 MiB; guards against a corrupt length. */
    private static final int MAX_FRAME_BYTES = 1 << 27;
    private static final int WRITE_BYTES = 1 << 20;

    private NativeFrames() {}

    /** Frames to plain bytes. Broken frames are a {@link UserException}, 40 or 271. */
    public static InputStream reader(InputStream frames) {
        return new Reader(frames);
    }

    /** Plain bytes to LZ4 frames of at most 1 MiB each. Nothing written is no frame. Closing passes on the rest. */
    public static OutputStream writer(OutputStream frames) {
        return new Writer(frames);
    }

    /**
     * Appends the first {@code length} bytes as frames of at most 1 MiB each.
     *
     * @param zstdLevel counts only for ZSTD
     */
    public static void pack(byte[] plain, int length, Packing packing, int zstdLevel, ByteSink out) {
        LZ4Compressor lz4 = LZ4Factory.fastestInstance().fastCompressor();
        for (int from = 0; from < length; from += WRITE_BYTES) {
            int count = Math.min(WRITE_BYTES, length - from);
            int room = packing == Packing.ZSTD ? (int) Zstd.compressBound(count) : lz4.maxCompressedLength(count);
            byte[] frame = out.reserve(CHECKSUM_BYTES + HEADER_BYTES + room);
            int header = out.length() + CHECKSUM_BYTES;
            int payload = header + HEADER_BYTES;
            int packed = HEADER_BYTES + switch (packing) {
                case LZ4 -> lz4.compress(plain, from, count, frame, payload, room);
                case ZSTD -> (int) Zstd.compressByteArray(frame, payload, room, plain, from, count, zstdLevel);
                case NONE -> {
                    System.arraycopy(plain, from, frame, payload, count);
                    yield count;
                }
            };
            ByteBuffer fields = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN);
            fields.put(header, packing.code).putInt(header + 1, packed).putInt(header + 5, count);
            long[] hash = CityHash.hash128(frame, header, packed);
            fields.putLong(out.length(), hash[0]).putLong(out.length() + 8, hash[1]);
            out.advance(CHECKSUM_BYTES + packed);
        }
    }

    /** How a frame's payload is compressed. */
    public enum Packing {
        NONE(NativeFrames.NONE),
        LZ4(NativeFrames.LZ4),
        ZSTD(NativeFrames.ZSTD);

        private final byte code;

        Packing(byte code) {
            this.code = code;
        }
    }

    private static final class Reader extends UnpackedBlocks {
        private byte[] frame = new byte[0];

        Reader(InputStream in) {
            super(in);
        }

        @Override
        protected boolean next() throws IOException {
            byte[] head = new byte[CHECKSUM_BYTES + HEADER_BYTES];
            int got = in.readNBytes(head, 0, head.length);
            if (got == 0) {
                return false;
            }
            if (got < head.length) {
                throw cutOff(head.length, got);
            }
            ByteBuffer header = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
            int packedBytes = header.getInt(CHECKSUM_BYTES + 1);
            int plainBytes = header.getInt(CHECKSUM_BYTES + 5);
            if (packedBytes < HEADER_BYTES || packedBytes > MAX_FRAME_BYTES || plainBytes < 0
                    || plainBytes > MAX_FRAME_BYTES) {
                throw new UserException(ErrorCode.TOO_LARGE_SIZE_COMPRESSED,
                        "A compressed frame of the request gives its sizes as " + Integer.toUnsignedString(packedBytes)
                                + " and " + Integer.toUnsignedString(plainBytes)
                                + " bytes; the body of a request with decompress=1 must be ClickHouse's compressed"
                                + " frames");
            }
            if (frame.length < packedBytes) {
                frame = new byte[Allowance.arrayLength(packedBytes, 1)];
            }
            System.arraycopy(head, CHECKSUM_BYTES, frame, 0, HEADER_BYTES);
            int payload = packedBytes - HEADER_BYTES;
            got = in.readNBytes(frame, HEADER_BYTES, payload);
            if (got < payload) {
                throw cutOff(payload, got);
            }
            long[] actual = CityHash.hash128(frame, 0, packedBytes);
            long[] expected = {header.getLong(0), header.getLong(8)};
            if (!Arrays.equals(actual, expected)) {
                throw new UserException(ErrorCode.CHECKSUM_DOESNT_MATCH,
                        "Checksum doesn't match: corrupted data in the request's body. Expected "
                                + Arrays.toString(expected)
                                + ", actual " + Arrays.toString(actual) + ", size of the compressed frame: "
                                + packedBytes);
            }
            unpack(payload, plainBytes);
            position = 0;
            end = plainBytes;
            return true;
        }

        private void unpack(int payload, int plainBytes) {
            if (plain.length < plainBytes) {
                plain = new byte[Allowance.arrayLength(plainBytes, 1)];
            }
            switch (frame[0]) {
                case NONE -> {
                    if (payload != plainBytes) {
                        throw broken("an uncompressed frame of " + payload + " bytes says " + plainBytes, null);
                    }
                    System.arraycopy(frame, HEADER_BYTES, plain, 0, plainBytes);
                }
                case LZ4 -> {
                    try {
                        int used = LZ4Factory.fastestInstance()
                                .safeDecompressor()
                                .decompress(frame, HEADER_BYTES, payload, plain, 0, plainBytes);
                        if (used != plainBytes) {
                            throw broken("LZ4 gave " + used + " bytes, not " + plainBytes, null);
                        }
                    } catch (LZ4Exception e) {
                        throw broken(String.valueOf(e.getMessage()), e);
                    }
                }
                case ZSTD -> {
                    try {
                        long used = Zstd.decompressByteArray(plain, 0, plainBytes, frame, HEADER_BYTES, payload);
                        if (used != plainBytes) {
                            throw broken("ZSTD gave " + used + " bytes, not " + plainBytes, null);
                        }
                    } catch (ZstdException e) {
                        throw broken(String.valueOf(e.getMessage()), e);
                    }
                }
                default -> throw new UserException(ErrorCode.UNKNOWN_COMPRESSION_METHOD,
                        "Unknown codec family code: " + (frame[0] & 0xff)
                                + "; LZ4 (130), ZSTD (144) and NONE (2) are read");
            }
        }

        private static UserException cutOff(int expected, int actual) {
            return new UserException(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read all data. Bytes read: " + actual
                    + ". Bytes expected: " + expected + ". The request's body ends inside a compressed frame");
        }

        private static UserException broken(String why, @Nullable Throwable cause) {
            String text = "Cannot decompress a frame of the request's body: " + why;
            return cause == null
                    ? new UserException(ErrorCode.CANNOT_DECOMPRESS, text)
                    : new UserException(ErrorCode.CANNOT_DECOMPRESS, text, cause);
        }
    }

    private static final class Writer extends OutputStream {
        private final OutputStream out;
        private final byte[] plain = new byte[WRITE_BYTES];
        private final ByteSink frame = new ByteSink(0);
        private int length;

        Writer(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int b) throws IOException {
            if (length == plain.length) {
                writeFrame();
            }
            plain[length++] = (byte) b;
        }

        @Override
        public void write(byte[] source, int from, int count) throws IOException {
            int at = from;
            int left = count;
            while (left > 0) {
                if (length == plain.length) {
                    writeFrame();
                }
                int step = Math.min(left, plain.length - length);
                System.arraycopy(source, at, plain, length, step);
                length += step;
                at += step;
                left -= step;
            }
        }

        private void writeFrame() throws IOException {
            if (length == 0) {
                return;
            }
            frame.clear();
            pack(plain, length, Packing.LZ4, 0, frame);
            out.write(frame.array(), 0, frame.length());
            length = 0;
        }

        @Override
        public void flush() throws IOException {
            writeFrame();
            out.flush();
        }

        @Override
        public void close() throws IOException {
            writeFrame();
            out.close();
        }
    }
}
