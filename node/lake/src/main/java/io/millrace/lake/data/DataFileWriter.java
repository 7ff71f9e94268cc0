package io.millrace.lake.data;

import io.millrace.formats.parquet.ParquetLeafSummary;
import io.millrace.formats.parquet.ParquetOptions;
import io.millrace.formats.parquet.ParquetWriter;
import io.millrace.lake.schema.LakeValues;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.types.Type;

/** One Parquet file of a table. Owned by one thread. */
public final class DataFileWriter implements AutoCloseable {
    private final MatchedColumns columns;
    private final ParquetWriter parquet;
    private final ObjectWriter object;
    private final ByteSink out = new ByteSink(1024);
    private long sizeBytes;
    private long rowCount;

    /** Takes ownership of the object. */
    public DataFileWriter(MatchedColumns columns, ObjectWriter object, long fileBytes) {
        this.columns = columns;
        this.object = object;
        this.parquet = new ParquetWriter(columns.nodes(), ParquetOptions.ofDataFile(fileBytes));
        parquet.begin(out);
    }

    public void write(Block block) {
        parquet.write(columns.columnsOf(block), block.rowCount(), out);
        rowCount += block.rowCount();
        flush();
    }

    private void flush() {
        if (out.length() > 0) {
            object.write(ByteBuffer.wrap(out.array(), 0, out.length()));
            sizeBytes += out.length();
            out.clear();
        }
    }

    /** Of the row groups that have ended. */
    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * @param file      has the location and the partition
     * @param leafCount only so many leaves get metrics; readers know nothing of the later ones
     */
    public DataFile finish(DataFiles.Builder file, long leafCount) {
        parquet.end(out);
        flush();
        object.commit();
        return file.withFormat(FileFormat.PARQUET)
                .withFileSizeInBytes(sizeBytes)
                .withSplitOffsets(parquet.groupOffsets())
                .withMetrics(metrics(leafCount))
                .build();
    }

    private Metrics metrics(long leafCount) {
        Map<Integer, Long> sizes = new HashMap<>();
        Map<Integer, Long> values = new HashMap<>();
        Map<Integer, Long> nulls = new HashMap<>();
        Map<Integer, Long> nans = new HashMap<>();
        Map<Integer, ByteBuffer> lower = new HashMap<>();
        Map<Integer, ByteBuffer> upper = new HashMap<>();
        for (ParquetLeafSummary leaf : parquet.summaries().stream().limit(leafCount).toList()) {
            int id = leaf.fieldId();
            sizes.put(id, leaf.sizeBytes());
            if (leaf.isInList()) {
                continue; // no filter can use them
            }
            Type type = columns.typeOf(id);
            values.put(id, leaf.entryCount());
            nulls.put(id, leaf.nullCount());
            if (type.typeId() == Type.TypeID.FLOAT || type.typeId() == Type.TypeID.DOUBLE) {
                nans.put(id, leaf.nanCount());
            }
            leaf.lower().ifPresent(bound -> lower.put(id, LakeValues.singleValue(type, bound)));
            leaf.upper().ifPresent(bound -> upper.put(id, LakeValues.singleValue(type, bound)));
        }
        return new Metrics(rowCount, sizes, values, nulls, nans, lower, upper);
    }

    @Override
    public void close() {
        object.close();
    }
}
