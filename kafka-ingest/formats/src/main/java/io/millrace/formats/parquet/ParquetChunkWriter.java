package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.CompressionCodec;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.Encoding;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.PageType;
import org.apache.parquet.format.Type;

/** Collects the pages of one leaf for the current row group. Values are PLAIN. */
final class ParquetChunkWriter {
    record PageOptions(CompressionCodec name, ColumnarCodec codec, int sizeBytes, boolean hasChecksum) {}

    private final Type type;
    private final List<String> path;
    private final ScalarBytes bytes;
    private final PageOptions options;
    private final int maxDefinition;
    private final boolean isRepeated;
    // One byte for each entry of the page.
    private final ByteSink definitions = new ByteSink(64);
    private final ByteSink repetitions = new ByteSink(64);
    private final ByteSink values = new ByteSink(64);
    private final ByteSink scratch = new ByteSink(64);
    private final List<byte[]> pages = new ArrayList<>();
    private int booleanCount;
    private long entryCount;
    private long unpackedBytes;

    ParquetChunkWriter(Type type, List<String> path, ScalarBytes bytes, PageOptions options, int maxDefinition,
            boolean isRepeated) {
        this.type = type;
        this.path = path;
        this.bytes = bytes;
        this.options = options;
        this.maxDefinition = maxDefinition;
        this.isRepeated = isRepeated;
    }

    void putLevels(int definition, int repetition) {
        if (repetition == 0 && pageBytes() > options.sizeBytes()) {
            endPage();
        }
        definitions.put(definition);
        repetitions.put(repetition);
    }

    void putValue(Column column, int row, int repetition) {
        putLevels(maxDefinition, repetition);
        scratch.clear();
        bytes.put(column, row, scratch);
        if (type == Type.BOOLEAN) {
            ScalarBytes.putBit(scratch.array()[0] != 0, booleanCount++, values);
            return;
        }
        if (type == Type.BYTE_ARRAY) {
            values.putLittleEndian(scratch.length(), Integer.BYTES);
        }
        values.put(scratch.array(), 0, scratch.length());
    }

    long sizeBytes() {
        return unpackedBytes + pageBytes();
    }

    private long pageBytes() {
        return values.length() + 2L * definitions.length();
    }

    private void endPage() {
        ByteSink page = new ByteSink(values.length() + 64);
        if (isRepeated) {
            putRuns(repetitions, page);
        }
        if (maxDefinition > 0) {
            putRuns(definitions, page);
        }
        page.put(values.array(), 0, values.length());
        byte[] body = options.codec().pack(page.copyBytes());
        PageHeader header = new PageHeader(PageType.DATA_PAGE, page.length(), body.length).setData_page_header(
                new DataPageHeader(definitions.length(), Encoding.PLAIN, Encoding.RLE, Encoding.RLE));
        if (options.hasChecksum()) {
            header.setCrc(ParquetChunk.checksum(ByteBuffer.wrap(body)));
        }
        byte[] head = ParquetThrift.encode(header);
        pages.add(head);
        pages.add(body);
        unpackedBytes += head.length + page.length();
        entryCount += definitions.length();
        clearPage();
    }

    private void putRuns(ByteSink levels, ByteSink out) {
        scratch.clear();
        int start = 0;
        for (int i = 1; i <= levels.length(); i++) {
            if (i == levels.length() || levels.array()[i] != levels.array()[start]) {
                scratch.putVarint(2L * (i - start));
                scratch.put(levels.array()[start]);
                start = i;
            }
        }
        out.putLittleEndian(scratch.length(), Integer.BYTES);
        out.put(scratch.array(), 0, scratch.length());
    }

    /** Writes the chunk, which starts at {@code offset} in the file. */
    ColumnMetaData flush(long offset, ByteSink out) {
        endPage();
        int start = out.length();
        pages.forEach(out::put);
        var meta = new ColumnMetaData(type, List.of(Encoding.PLAIN, Encoding.RLE), path, options.name(), entryCount,
                unpackedBytes, out.length() - start, offset);
        clear();
        return meta;
    }

    void clear() {
        clearPage();
        pages.clear();
        entryCount = 0;
        unpackedBytes = 0;
    }

    private void clearPage() {
        definitions.clear();
        repetitions.clear();
        values.clear();
        booleanCount = 0;
    }
}
