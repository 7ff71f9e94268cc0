package io.millrace.api.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.StreamingXXHash32;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/**
 * The content of LZ4 frames, one after the other. Their blocks may refer to the blocks before them, as those of Python's lz4 do, which
 * clickhouse-connect uses unless told otherwise; the library's own stream refuses such frames.
 *
 * <p>The library's decompressor knows no earlier blocks. So a block that may refer to them gets the last 64 KiB in front, in the form of
 * a compressed block: literals, and then a repetition of their first four bytes, as literals alone could only end a block.
 *
 * @see <a href="https://github.com/lz4/lz4/blob/dev/doc/lz4_Frame_format.md">the format</a>
 */
public final class Lz4Frames extends UnpackedBlocks {
    private static final int MAGIC = 0x184D2204;
    private static final int SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int REPEATED = 4;
    /** How far back a block may refer. */
    private static final int WINDOW = 0xFFFF;
    /** Where the content of a block begins in {@link #plain}; before it is the window. */
    private static final int START = REPEATED + WINDOW;
    /** A token for 15 literals and more, and for 4 repeated bytes; how many more literals; they; how far back the repetition is. */
    private static final int MORE_LITERALS = WINDOW - 15;
    private static final int LITERALS = 1 + MORE_LITERALS / 255 + 1;
    private static final int PREFIX = LITERALS + WINDOW + 2;

    private final LZ4SafeDecompressor decompressor = LZ4Factory.fastestInstance().safeDecompressor();
    private final XXHash32 hash = XXHashFactory.fastestInstance().hash32();
    private final StreamingXXHash32 contentHash = XXHashFactory.fastestInstance().newStreamingHash32(0);
    private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);

    private boolean isInFrame;
    private boolean isLinked;
    private boolean hasBlockHash;
    private boolean hasContentHash;
    /** A block as it came, after room for the window. */
    private byte[] packed = {};

    public Lz4Frames(InputStream in) {
        super(in);
        position = START;
        end = START;
    }

    /** A block, or the head of a frame; false at the end of the last frame. */
    @Override
    protected boolean next() throws IOException {
        if (!isInFrame) {
            return frame();
        }
        block();
        return true;
    }

    private boolean frame() throws IOException {
        int count = in.readNBytes(number.array(), 0, Integer.BYTES);
        if (count == 0) {
            return false;
        }
        int magic = count < Integer.BYTES ? 0 : number.getInt(0);
        if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
            in.skipNBytes(Integer.toUnsignedLong(number()));
            return true;
        }
        if (magic != MAGIC) {
            throw new IOException("this is not an LZ4 frame");
        }
        byte[] head = new byte[10];
        readFully(head, 0, 2);
        int flags = head[0];
        int size = head[1] >> 4 & 7;
        if ((flags & 0xC3) != 0x40 || size < 4) {
            throw new IOException("an LZ4 frame of an unknown version, or with a dictionary");
        }
        int headBytes = (flags & 8) == 0 ? 2 : 10;
        readFully(head, 2, headBytes - 2);
        check(hash.hash(head, 0, headBytes, 0) >> 8 & 0xFF, in.read());
        isLinked = (flags & 0x20) == 0;
        hasBlockHash = (flags & 0x10) != 0;
        hasContentHash = (flags & 4) != 0;
        contentHash.reset();
        int blockBytes = 1 << 8 + 2 * size;
        if (plain.length == START + blockBytes) {
            Arrays.fill(plain, 0, START, (byte) 0);
        } else {
            plain = new byte[START + blockBytes];
            packed = new byte[PREFIX + blockBytes];
        }
        position = START;
        end = START;
        isInFrame = true;
        return true;
    }

    private void block() throws IOException {
        int head = number();
        if (head == 0) {
            if (hasContentHash) {
                check(contentHash.getValue(), number());
            }
            isInFrame = false;
            return;
        }
        int size = head & Integer.MAX_VALUE;
        if (size > packed.length - PREFIX) {
            throw new IOException("a block is larger than its frame allows");
        }
        readFully(packed, PREFIX, size);
        if (hasBlockHash) {
            check(hash.hash(packed, PREFIX, size, 0), number());
        }
        System.arraycopy(plain, end - WINDOW, plain, REPEATED, WINDOW);
        position = START;
        if (head < 0) {
            System.arraycopy(packed, PREFIX, plain, START, size);
            end = START + size;
        } else {
            end = decompress(size);
        }
        contentHash.update(plain, START, end - START);
    }

    /** Returns the end of the content in {@link #plain}. */
    private int decompress(int size) throws IOException {
        try {
            if (!isLinked) {
                return START + decompressor.decompress(packed, PREFIX, size, plain, START, plain.length - START);
            }
            packed[0] = (byte) 0xF0;
            Arrays.fill(packed, 1, LITERALS - 1, (byte) 255);
            packed[LITERALS - 1] = (byte) (MORE_LITERALS % 255);
            System.arraycopy(plain, START - REPEATED, packed, LITERALS, REPEATED);
            System.arraycopy(plain, REPEATED, packed, LITERALS + REPEATED, WINDOW - REPEATED);
            packed[PREFIX - 2] = (byte) WINDOW;
            packed[PREFIX - 1] = (byte) (WINDOW >> 8);
            return decompressor.decompress(packed, 0, PREFIX + size, plain, 0, plain.length);
        } catch (LZ4Exception e) {
            throw new IOException("a block of the LZ4 frame is damaged", e);
        }
    }

    private int number() throws IOException {
        readFully(number.array(), 0, Integer.BYTES);
        return number.getInt(0);
    }

    private void readFully(byte[] target, int from, int count) throws IOException {
        if (in.readNBytes(target, from, count) < count) {
            throw new EOFException("the LZ4 frame is cut off");
        }
    }

    private static void check(int computed, int given) throws IOException {
        if (computed != given) {
            throw new IOException("a checksum of the LZ4 frame is wrong");
        }
    }
}
