package io.millrace.formats.columnar;

import java.nio.ByteBuffer;
import net.jpountz.xxhash.XXHashFactory;

/** Decompresses LZ4. Arrow's C++ library writes blocks that refer to earlier blocks, which lz4-java cannot read. */
final class LinkedLz4 {
    private static final int MAGIC = 0x184D2204;
    private static final int HAS_CHECKSUM = 4;
    private static final int HAS_SIZE = 8;
    private static final int HAS_BLOCK_CHECKSUMS = 16;
    private static final int MIN_MATCH = 4;

    private LinkedLz4() {}

    /** Returns the number of bytes written. */
    static int frame(ByteBuffer in, byte[] out) {
        ColumnarBytes.require(in.getInt() == MAGIC, "an LZ4 frame has a wrong header");
        int flags = in.get();
        ColumnarBytes.skip(in, (flags & HAS_SIZE) == 0 ? 2 : 2 + Long.BYTES);
        int at = 0;
        for (int size = in.getInt(); size != 0; size = in.getInt()) {
            ByteBuffer block = ColumnarBytes.take(in, size & Integer.MAX_VALUE);
            if ((flags & HAS_BLOCK_CHECKSUMS) != 0) {
                verify(block, in.getInt());
            }
            if (size < 0) { // not compressed
                block.get(out, at, block.limit());
                at += block.limit();
            } else {
                at = block(block, out, at);
            }
        }
        if ((flags & HAS_CHECKSUM) != 0) {
            verify(ByteBuffer.wrap(out), in.getInt());
        }
        return at;
    }

    private static void verify(ByteBuffer data, int checksum) {
        ColumnarBytes.require(XXHashFactory.safeInstance().hash32().hash(data, 0, data.limit(), 0) == checksum,
                "an LZ4 checksum is wrong");
    }

    /** Returns the position in {@code out} after the block. */
    static int block(ByteBuffer in, byte[] out, int from) {
        int at = from;
        while (true) {
            int token = in.get() & 0xFF;
            int literals = length(token >> 4, in, out.length - at);
            in.get(out, at, literals);
            at += literals;
            if (!in.hasRemaining()) {
                return at;
            }
            int distance = in.getChar();
            ColumnarBytes.require(distance > 0 && distance <= at, "an LZ4 match is outside the data");
            for (int end = at + MIN_MATCH + length(token & 15, in, out.length - at - MIN_MATCH); at < end; at++) {
                out[at] = out[at - distance];
            }
        }
    }

    private static int length(int first, ByteBuffer in, int max) {
        long length = first;
        for (int more = 255; first == 15 && more == 255; length += more) {
            more = in.get() & 0xFF;
        }
        return ColumnarBytes.upTo(max, length, "an LZ4 length");
    }
}
