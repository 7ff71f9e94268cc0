package io.millrace.formats.arrow;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.UnpackBudget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.CompressionType;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.RecordBatch;

/** Hands the buffers of one message to its fields. Used once. */
final class ArrowBatch {
    private static final int HELD_BYTES_PER_BUFFER = 256;

    private final RecordBatch header;
    private final ByteBuffer body;
    private final Map<Long, ArrowDictionary> dictionaries;
    private final UnpackBudget budget;
    private long heldBytes;
    private int nextNode;
    private int nextBuffer;
    private int nextView;

    ArrowBatch(RecordBatch header, ByteBuffer body, Map<Long, ArrowDictionary> dictionaries, UnpackBudget budget) {
        this.header = header;
        this.body = body;
        this.dictionaries = dictionaries;
        this.budget = budget;
        this.heldBytes = budget.reserve((header.buffersLength() + 1L) * HELD_BYTES_PER_BUFFER);
    }

    List<ArrowVector> vectors(List<ArrowField> fields) {
        List<ArrowVector> vectors = fields.stream().map(this::vector).toList();
        ColumnarBytes.require(nextBuffer == header.buffersLength(), "a batch does not have the buffers of its schema");
        ColumnarBytes.require(vectors.stream().allMatch(vector -> vector.count() == header.length()),
                "a column does not have the length of its batch");
        return vectors;
    }

    private ArrowVector vector(ArrowField field) {
        ColumnarBytes.require(nextNode < header.nodesLength(), "a batch has fewer fields than its schema");
        FieldNode node = header.nodes(nextNode++);
        ArrowField.Indexes indexes = field.dictionary();
        int first = nextBuffer;
        nextBuffer += ColumnarBytes.upTo(header.buffersLength() - first, indexes == null ? bufferCount(field) : 2,
                "the number of buffers");
        int end = nextBuffer;
        return new ArrowVector(field, node, () -> IntStream.range(first, end).mapToObj(this::unpack).toList(),
                indexes == null ? field.children().stream().map(this::vector).toList() : List.of(),
                indexes == null ? null : dictionaries.get(indexes.id()));
    }

    private long bufferCount(ArrowField field) {
        return switch (field.storage()) {
            case STRUCT, FIXED_LIST -> 1;
            case BITS, FIXED, LIST -> 2;
            case OFFSETS -> 3;
            case VIEWS -> 2 + header.variadicBufferCounts(nextView++);
            case SKIPPED -> field.width();
        };
    }

    private ByteBuffer unpack(int index) {
        Buffer place = header.buffers(index);
        ByteBuffer in = ColumnarBytes.slice(body, place.offset(), place.length());
        if (header.compression() == null || !in.hasRemaining()) {
            return in;
        }
        long sizeBytes = in.getLong();
        ByteBuffer rest = ColumnarBytes.take(in, in.remaining());
        if (sizeBytes == -1) { // not compressed
            return rest;
        }
        heldBytes += sizeBytes;
        return (header.compression().codec() == CompressionType.ZSTD ? ColumnarCodec.ZSTD : ColumnarCodec.LZ4_FRAME)
                .unpack(rest, sizeBytes, budget);
    }

    /** Call when the vectors are no longer used. */
    void release() {
        budget.release(heldBytes);
        heldBytes = 0;
    }
}
