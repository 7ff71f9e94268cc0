package io.millrace.storage.part;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.Native;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.jpountz.lz4.LZ4Factory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** LZ4, LZ4HC and ZSTD of a stretch of bytes. For any thread. */
public final class BlockCompression {
    private static final Logger LOG = LoggerFactory.getLogger(BlockCompression.class);
    private static final LZ4Factory LZ4 = LZ4Factory.fastestInstance();
    /** High levels take many times the size of their input in native memory, so larger blocks get a moderate one. */
    private static final int LARGE_BYTES = 4 << 20;
    private static final int MODERATE_LEVEL = 9;
    /** Up to this level a context of ZSTD takes less than 2 MiB. */
    private static final int MAX_POOLED_LEVEL = 3;
    /** Contexts that no thread is using. Making one takes a third as long as compressing 64 KiB. */
    private static final Queue<ZstdCompressCtx> IDLE_ZSTD = new ConcurrentLinkedQueue<>();

    private BlockCompression() {}

    /** Loads the native library when it is first needed. It is unpacked into the temporary directory, which may forbid that. */
    private static final class ZstdLibrary {
        static final boolean IS_LOADED = load();

        private static boolean load() {
            try {
                Native.load();
                return true;
            } catch (LinkageError e) {
                LOG.warn("Cannot load ZSTD, so parts are compressed with LZ4; check java.io.tmpdir", e);
                return false;
            }
        }
    }

    /** Otherwise {@link #compress} makes an LZ4 block. */
    public static boolean isZstd(ColumnCodec codec) {
        return codec.compression() == ColumnCodec.Compression.ZSTD && ZstdLibrary.IS_LOADED;
    }

    /** The room that {@link #compress} needs. */
    public static int maxLength(int length) {
        return Math.addExact(length, length / 255 + 128);
    }

    /** Undoes {@link #compress} with LZ4, for bytes whose checksum is verified. */
    public static byte[] decompressLz4(byte[] source, int from, int length, int plainLength) {
        return LZ4.safeDecompressor().decompress(source, from, length, plainLength);
    }

    /** Undoes {@link #compress} with ZSTD, for bytes whose checksum is verified. The result may be shorter than {@code plainLength}. */
    public static byte[] decompressZstd(byte[] source, int from, int length, int plainLength) {
        byte[] plain = new byte[plainLength];
        int count = (int) Zstd.decompressByteArray(plain, 0, plainLength, source, from, length);
        return count == plainLength ? plain : Arrays.copyOf(plain, count);
    }

    /** Returns the number of bytes written at {@code at}. */
    public static int compress(ColumnCodec codec, byte[] source, int from, int length, byte[] target, int at) {
        int room = maxLength(length);
        if (!isZstd(codec) && codec.compression() != ColumnCodec.Compression.LZ4HC) {
            return LZ4.fastCompressor().compress(source, from, length, target, at, room);
        }
        int level = length > LARGE_BYTES ? Math.min(codec.level(), MODERATE_LEVEL) : codec.level();
        // Outside the heap: while native code works on an array, no garbage can be collected.
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer in = arena.allocate(length).asByteBuffer().put(0, source, from, length);
            ByteBuffer out = arena.allocate(room).asByteBuffer();
            int size = isZstd(codec) ? compressZstd(in, out, level)
                    : LZ4.highCompressor(level).compress(in, 0, length, out, 0, room);
            out.get(0, target, at, size);
            return size;
        }
    }

    private static int compressZstd(ByteBuffer in, ByteBuffer out, int level) {
        if (level > MAX_POOLED_LEVEL) {
            return Math.toIntExact(Zstd.compressDirectByteBuffer(out, 0, out.capacity(), in, 0, in.capacity(), level));
        }
        ZstdCompressCtx idle = IDLE_ZSTD.poll();
        ZstdCompressCtx context = idle == null ? new ZstdCompressCtx() : idle;
        try {
            return context.setLevel(level).compressDirectByteBuffer(out, 0, out.capacity(), in, 0, in.capacity());
        } finally {
            IDLE_ZSTD.add(context);
        }
    }
}
