package io.millrace.formats.compression;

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
 * The content of LZ4 frames, one after the other. Their blocks may refer to the blocks before them, as those of Arrow's C++ library
 * and of Python's lz4 do, which clickhouse-connect uses; the library's own stream refuses such frames.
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
    /** Where the content of a block that refers back begins in {@link #plain}; before it is the window. */
    private static final int START = REPEATED + WINDOW;
    /** The prefix: a token for 15 or more literals and a match of 4 bytes; the extra literal length; the literals; the match offset. */
    private static final int MORE_LITERALS = WINDOW - 15;
    private static final int LITERALS = 1 + MORE_LITERALS / 255 + 1;
    private static final int PREFIX = LITERALS + WINDOW + 2;

    private final LZ4SafeDecompressor decompressor = LZ4Factory.fastestInstance().safeDecompressor();
    private final XXHash32 hash = XXHashFactory.safeInstance().hash32();
    private final StreamingXXHash32 contentHash = XXHashFactory.safeInstance().newStreamingHash32(0);
    private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    /** No block gets more room than this, whatever its frame allows. */
    private final int maxContentBytes;

    private boolean isInFrame;
    private boolean isLinked;
    private boolean hasBlockHash;
    private boolean hasContentHash;
    private int blockBytes;
    /** A block as it came, after room for the window if it refers back. */
    private byte[] packed = {};

    public Lz4Frames(InputStream in) {
        this(in, Integer.MAX_VALUE);
    }

    private Lz4Frames(InputStream in, int maxContentBytes) {
        super(in);
        this.maxContentBytes = maxContentBytes;
    }

    /** Unpacks the first frame, whatever follows it. Returns the size of its content, or -1 if that does not fit. */
    public static int readOne(InputStream in, byte[] out) throws IOException {
        Lz4Frames frame = new Lz4Frames(in, out.length);
        int at = 0;
        while (frame.next() && frame.isInFrame) {
            int count = frame.end - frame.position;
            if (count > out.length - at) {
                return -1;
            }
            System.arraycopy(frame.plain, frame.position, out, at, count);
            at += count;
        }
        return at;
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
        blockBytes = 1 << 8 + 2 * size;
        position = 0;
        end = 0;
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
        int room = Math.min(blockBytes, maxContentBytes);
        if (size > (head < 0 ? room : blockBytes)) {
            throw new IOException("a block is larger than its frame allows");
        }
        // A first block needs no window, so that a small frame costs little.
        boolean refersBack = isLinked && end > 0;
        int from = refersBack ? PREFIX : 0;
        int start = refersBack ? START : 0;
        if (packed.length < from + size) {
            packed = new byte[from + size];
        }
        readFully(packed, from, size);
        if (hasBlockHash) {
            check(hash.hash(packed, from, size, 0), number());
        }
        byte[] before = plain;
        if (plain.length != start + room) {
            plain = new byte[start + room];
        }
        int kept = refersBack ? Math.min(end, WINDOW) : 0;
        System.arraycopy(before, end - kept, plain, start - kept, kept);
        position = start;
        if (head < 0) {
            System.arraycopy(packed, from, plain, start, size);
            end = start + size;
        } else {
            end = decompress(size, refersBack);
        }
        if (hasContentHash) {
            contentHash.update(plain, start, end - start);
        }
    }

    /** Returns the end of the content in {@link #plain}. */
    private int decompress(int size, boolean refersBack) throws IOException {
        try {
            if (!refersBack) {
                return decompressor.decompress(packed, 0, size, plain, 0, plain.length);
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
