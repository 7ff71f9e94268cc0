package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.columnar.UnpackBudget;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of one stream. Holds one decompressed chunk at a time. */
final class OrcStream {
    private final ByteBuffer chunks;
    private final ColumnarCodec codec;
    private final byte[] scratch;
    private final UnpackBudget budget;
    private ByteBuffer chunk;
    private byte[] unpacked = {};
    /** For a value that crosses the end of a chunk. */
    private byte[] joined = {};

    /** @param scratch room for the largest chunk, shared by the streams of a file */
    OrcStream(ByteBuffer chunks, ColumnarCodec codec, byte[] scratch, UnpackBudget budget) {
        this.chunks = chunks;
        this.codec = codec;
        this.scratch = scratch;
        this.budget = budget;
        this.chunk = ColumnarBytes.take(chunks, codec == ColumnarCodec.NONE ? chunks.limit() : 0);
    }

    boolean hasMore() {
        while (!chunk.hasRemaining() && chunks.hasRemaining()) {
            int header = chunks.getChar() | (chunks.get() & 0xFF) << 16;
            chunk = ColumnarBytes.take(chunks, header >> 1);
            if ((header & 1) == 0) {
                int length = codec.unpackInto(chunk, scratch);
                unpacked = grown(unpacked, length);
                System.arraycopy(scratch, 0, unpacked, 0, length);
                chunk = ByteBuffer.wrap(unpacked, 0, length);
            }
        }
        return chunk.hasRemaining();
    }

    int nextByte() {
        ColumnarBytes.require(hasMore(), "a stream ends early");
        return chunk.get() & 0xFF;
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = nextByte();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw ColumnarBytes.damaged("a number has more than 10 bytes");
    }

    /** Makes the next bytes the cursor's value, until the next call of this stream. */
    void take(int count, FieldCursor to) {
        if (count <= chunk.remaining()) {
            to.take(chunk, count);
            return;
        }
        ColumnarBytes.require(join(count) == count, "a stream ends inside a value");
        to.bytes = joined;
        to.from = 0;
        to.length = count;
    }

    byte[] copyRest() {
        int length = join(Integer.MAX_VALUE);
        return Arrays.copyOf(joined, budget.reserve(length));
    }

    /** Memory grows with the bytes that are there, not with a length that the file claims. */
    private int join(int maxBytes) {
        int length = 0;
        while (length < maxBytes && hasMore()) {
            int count = Math.min(maxBytes - length, chunk.remaining());
            joined = grown(joined, (long) length + count);
            chunk.get(joined, length, count);
            length += count;
        }
        return length;
    }

    private byte[] grown(byte[] old, long leastBytes) {
        if (leastBytes <= old.length) {
            return old;
        }
        byte[] larger = Arrays.copyOf(old, budget.reserve(Math.max(leastBytes, 2L * old.length)));
        budget.release(old.length);
        return larger;
    }
}
