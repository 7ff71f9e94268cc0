package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of one stream. Holds one decompressed chunk at a time. */
final class OrcStream {
    private final InputSection chunks;
    private final ColumnarCodec codec;
    private final byte[] scratch;
    private final UnpackBudget budget;
    /** The current chunk as it is stored. */
    private ByteBuffer stored = ByteBuffer.allocate(0);
    private ByteBuffer chunk = stored;
    private byte[] unpacked = {};
    /** For a value that crosses the end of a chunk. */
    private byte[] joined = {};

    /** @param scratch room for the largest chunk, shared by the streams of a file */
    OrcStream(InputSection chunks, ColumnarCodec codec, byte[] scratch) {
        this.chunks = chunks;
        this.codec = codec;
        this.scratch = scratch;
        this.budget = chunks.budget();
    }

    boolean hasMore() {
        while (!chunk.hasRemaining() && chunks.remaining() > 0) {
            nextChunk();
        }
        return chunk.hasRemaining();
    }

    private void nextChunk() {
        chunks.release(stored);
        if (codec == ColumnarCodec.NONE) {
            stored = chunks.takeSome();
            chunk = stored;
            return;
        }
        int header = chunks.nextByte() | chunks.nextByte() << 8 | chunks.nextByte() << 16;
        stored = chunks.take(header >> 1);
        chunk = stored;
        if ((header & 1) == 0) {
            int length = codec.unpackInto(stored, scratch);
            unpacked = grown(unpacked, length);
            System.arraycopy(scratch, 0, unpacked, 0, length);
            chunk = ByteBuffer.wrap(unpacked, 0, length);
        }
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
        byte[] rest = Arrays.copyOf(joined, budget.reserve(length));
        budget.release(joined.length);
        joined = new byte[0];
        return rest;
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
