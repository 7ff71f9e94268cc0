package io.millrace.formats.arrow;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.InputSection;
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
    private final InputSection body;
    private final Map<Long, ArrowDictionary> dictionaries;
    private final UnpackBudget budget;
    private long heldBytes;
    private int nextNode;
    private int nextBuffer;
    private int nextView;

    /** @param metadata the bytes of the header, which are released with the batch */
    ArrowBatch(RecordBatch header, ByteBuffer metadata, InputSection body, Map<Long, ArrowDictionary> dictionaries) {
        this.header = header;
        this.body = body;
        this.dictionaries = dictionaries;
        this.budget = body.budget();
        this.heldBytes = budget.reserve((header.buffersLength() + 1L) * HELD_BYTES_PER_BUFFER);
        this.heldBytes += body.heldBytes(metadata);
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
        return new ArrowVector(field, node, () -> IntStream.range(first, end).mapToObj(this::load).toList(),
                indexes == null ? field.children().stream().map(this::vector).toList() : List.of(),
                indexes == null ? null : dictionaries.get(indexes.id()));
    }

    private long bufferCount(ArrowField field) {
        return switch (field.storage()) {
            case STRUCT, FIXED_LIST -> 1;
            case BITS, FIXED, LIST -> 2;
            case OFFSETS -> 3;
            case VIEWS -> 2 + header.variadicBufferCounts(nextView++);
            case UNION, SKIPPED -> field.width();
        };
    }

    private ByteBuffer load(int index) {
        Buffer place = header.buffers(index);
        long before = budget.heldBytes();
        ByteBuffer plain = unpack(body.read(place.offset(), place.length()));
        heldBytes += budget.heldBytes() - before;
        return plain;
    }

    private ByteBuffer unpack(ByteBuffer in) {
        if (header.compression() == null || !in.hasRemaining()) {
            return in;
        }
        long sizeBytes = in.getLong();
        ByteBuffer rest = ColumnarBytes.take(in, in.remaining());
        if (sizeBytes == -1) { // not compressed
            return rest;
        }
        ByteBuffer plain = (header.compression().codec() == CompressionType.ZSTD ? ColumnarCodec.ZSTD
                : ColumnarCodec.LZ4_FRAME)
                .unpack(rest, sizeBytes, budget);
        body.release(in);
        return plain;
    }

    /** Call when the vectors are no longer used. */
    void release() {
        budget.release(heldBytes);
        heldBytes = 0;
    }
}
