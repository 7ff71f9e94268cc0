package io.millrace.formats.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.arrow.flatbuf.Block;
import org.apache.arrow.flatbuf.BodyCompression;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.CompressionType;
import org.apache.arrow.flatbuf.Endianness;
import org.apache.arrow.flatbuf.Footer;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;

/** Writes each block as a record batch, or as several if it is large. Owned by one thread. */
public final class ArrowWriter implements ColumnarWriter {
    private record Span(long offset, int length) {}

    private record Written(long offset, int metadataBytes, int bodyBytes) {}

    private final boolean isStream;
    private final ColumnarCodec codec;
    private final List<ArrowVectorWriter> fields;
    private final ArrowVectorWriter[] vectors;
    private final List<Written> batches = new ArrayList<>();
    private long offset;

    public ArrowWriter(List<Field> columns, FormatSettings settings, boolean isStream) {
        String method = settings.text(FormatSetting.OUTPUT_FORMAT_ARROW_COMPRESSION_METHOD);
        this.codec = switch (method) {
            case "none" -> ColumnarCodec.NONE;
            case "lz4_frame" -> ColumnarCodec.LZ4_FRAME;
            case "zstd" -> ColumnarCodec.ZSTD;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Arrow compression '" + method + "' is not supported. Use none, lz4_frame or zstd");
        };
        this.isStream = isStream;
        this.fields = columns.stream()
                .map(column -> new ArrowVectorWriter(column.name(), column.type().valueType(), settings))
                .toList();
        this.vectors = fields.stream().flatMap(ArrowVectorWriter::flatten).toArray(ArrowVectorWriter[]::new);
    }

    @Override
    public void begin(ByteSink out) {
        int start = out.length();
        if (!isStream) {
            out.put(ArrowFile.MAGIC);
            pad(ArrowFile.MAGIC.length(), out);
        }
        FlatBufferBuilder b = new FlatBufferBuilder();
        putMetadata(b, MessageHeader.Schema, schema(b), 0, out);
        offset = (long) out.length() - start;
        batches.clear();
    }

    private int schema(FlatBufferBuilder b) {
        int described = b.createVectorOfTables(fields.stream().mapToInt(field -> field.describe(b)).toArray());
        return Schema.createSchema(b, Endianness.Little, described, 0, 0);
    }

    @Override
    public void write(List<Column> columns, int rowCount, ByteSink out) {
        int row = 0;
        while (row < rowCount) {
            Arrays.stream(vectors).forEach(ArrowVectorWriter::beginBatch);
            int first = row;
            do {
                for (int i = 0; i < fields.size(); i++) {
                    fields.get(i).put(columns.get(i), row);
                }
            } while (++row < rowCount && sizeBytes() < MAX_BATCH_BYTES);
            putBatch(row - first, out);
        }
    }

    private long sizeBytes() {
        long total = 0;
        for (ArrowVectorWriter vector : vectors) {
            total += vector.sizeBytes();
        }
        return total;
    }

    private void putBatch(int rowCount, ByteSink out) {
        ByteSink body = new ByteSink(1024);
        List<Span> spans = new ArrayList<>();
        for (ArrowVectorWriter vector : vectors) {
            vector.copyBuffers().forEach(buffer -> spans.add(putBuffer(buffer, body)));
        }
        // A flat buffer is built from its end.
        FlatBufferBuilder b = new FlatBufferBuilder();
        RecordBatch.startNodesVector(b, vectors.length);
        List.of(vectors).reversed().forEach(vector -> vector.putNode(b));
        int nodes = b.endVector();
        RecordBatch.startBuffersVector(b, spans.size());
        spans.reversed().forEach(span -> Buffer.createBuffer(b, span.offset(), span.length()));
        int buffers = b.endVector();
        int compression = codec == ColumnarCodec.NONE ? 0
                : BodyCompression.createBodyCompression(b,
                        codec == ColumnarCodec.ZSTD ? CompressionType.ZSTD : CompressionType.LZ4_FRAME, (byte) 0);
        int start = out.length();
        putMetadata(b, MessageHeader.RecordBatch,
                RecordBatch.createRecordBatch(b, rowCount, nodes, buffers, compression, 0), body.length(), out);
        if (!isStream) {
            batches.add(new Written(offset, out.length() - start, body.length()));
        }
        out.put(body.array(), 0, body.length());
        offset += out.length() - start;
    }

    private Span putBuffer(byte[] buffer, ByteSink body) {
        int start = body.length();
        if (buffer.length > 0) {
            if (codec != ColumnarCodec.NONE) {
                body.putLittleEndian(buffer.length, Long.BYTES);
            }
            body.put(codec.pack(buffer));
        }
        Span span = new Span(start, body.length() - start);
        pad(span.length(), body);
        return span;
    }

    private static void putMetadata(FlatBufferBuilder b, byte type, int header, int bodyBytes, ByteSink out) {
        b.finish(Message.createMessage(b, MetadataVersion.V5, type, header, bodyBytes, 0));
        putFramed(b.sizedByteArray(), out);
    }

    private static void putFramed(byte[] metadata, ByteSink out) {
        out.putLittleEndian(ArrowFile.CONTINUATION, Integer.BYTES);
        out.putLittleEndian(8L * Math.ceilDiv(metadata.length, 8), Integer.BYTES);
        out.put(metadata);
        pad(metadata.length, out);
    }

    private static void pad(int length, ByteSink out) {
        out.put(new byte[-length & 7]);
    }

    @Override
    public void end(ByteSink out) {
        putFramed(new byte[0], out);
        if (isStream) {
            return;
        }
        FlatBufferBuilder b = new FlatBufferBuilder();
        Footer.startRecordBatchesVector(b, batches.size());
        batches.reversed()
                .forEach(batch -> Block.createBlock(b, batch.offset(), batch.metadataBytes(), batch.bodyBytes()));
        int blocks = b.endVector();
        b.finish(Footer.createFooter(b, MetadataVersion.V5, schema(b), 0, blocks, 0));
        byte[] footer = b.sizedByteArray();
        out.put(footer);
        out.putLittleEndian(footer.length, Integer.BYTES);
        out.put(ArrowFile.MAGIC);
    }
}
