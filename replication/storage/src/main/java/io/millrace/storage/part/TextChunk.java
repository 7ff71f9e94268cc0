package io.millrace.storage.part;

import io.millrace.values.column.StringColumn;

/**
 * A granule of strings whose chunk has only their lengths, and whose bytes are a stream. So the lengths can be read without the bytes. The
 * layout is in the package's documentation.
 */
public final class TextChunk {
    /** Less is quickly read, and may share a block of the file with its lengths. */
    public static final int MIN_BYTES = 64 << 10;
    /** Follows the tags of other strings and of {@link SplitChunk}. */
    static final int LENGTHS = 3;
    static final int BYTES_STREAM = 1;

    private TextChunk() {}

    static boolean isOne(byte[] chunk) {
        return chunk.length > 0 && chunk[0] == LENGTHS;
    }

    /** Writes the chunk and its stream, or only an ordinary chunk if the strings are short or repeat. */
    static void write(StringColumn strings, PartScratch scratch, ColumnChunks.Sink to) {
        int from = strings.startAt(0);
        int sizeBytes = strings.startAt(strings.rowCount()) - from;
        ByteWriter out = scratch.chunk();
        out.reset();
        if (sizeBytes < MIN_BYTES) {
            scratch.encoder().encode(strings, out);
            to.add(0, out);
        } else if (scratch.encoder().tryDictionary(strings, out)) {
            to.add(0, out);
        } else {
            out.u8(LENGTHS);
            scratch.encoder().lengths(strings.offsets(), strings.offset(), strings.rowCount(), out);
            to.add(0, out);
            out.reset();
            out.raw(strings.bytes(), from, sizeBytes);
            to.add(BYTES_STREAM, out);
        }
    }
}
