package io.millrace.lake.delete;

import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.parquet.ParquetFile;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.data.DataFileWriter;
import io.millrace.lake.place.LakeFiles;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.deletes.DVFileWriter;
import org.apache.iceberg.deletes.Deletes;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.encryption.EncryptedFiles;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DeleteSchemaUtil;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Reads and writes the file that has all deleted positions of one data file: a position delete file in format version 2, and a deletion vector
 * from version 3 on. Owned by one thread.
 */
public record DeleteFiles(LakeFiles files, TableMetadata table) {
    private static final int FIRST_VERSION_WITH_VECTORS = 3;
    private static final int EXPECTED_BYTES = 1 << 16;
    private static final int PATH = MetadataColumns.DELETE_FILE_PATH.fieldId();
    private static final int POSITION = MetadataColumns.DELETE_FILE_POS.fieldId();
    private static final Schema COLUMNS = new Schema(
            List.of(new Field(MetadataColumns.DELETE_FILE_PATH.name(), StringType.STRING),
                    new Field(MetadataColumns.DELETE_FILE_POS.name(), NumberType.INT64)));

    /** Whether {@link #read} takes it. */
    public static boolean isReadable(DeleteFile file) {
        return ContentFileUtil.isDV(file)
                || (ContentFileUtil.isFileScoped(file) && file.format() == FileFormat.PARQUET);
    }

    /** Returns an index to which positions can be added. */
    public static PositionDeleteIndex none() {
        return Deletes.toPositionIndex(CloseableIterable.empty());
    }

    public PositionDeleteIndex read(DeleteFile file) {
        if (ContentFileUtil.isDV(file)) {
            return PositionDeleteIndex.deserialize(
                    files.read(file.location(), file.contentOffset(), Math.toIntExact(file.contentSizeInBytes())),
                    file);
        }
        PositionDeleteIndex positions = none();
        ParquetFile parquet = StoredParquet.open(files, file);
        for (int rowCount = parquet.nextBatch(); rowCount >= 0; rowCount = parquet.nextBatch()) {
            FieldCursor cursor = StoredParquet.field(parquet, POSITION, file).open(List.of());
            for (int row = 0; row < rowCount; row++) {
                if (cursor.read(row)) {
                    positions.delete(cursor.bits);
                }
            }
        }
        return positions;
    }

    /** @param name the new file's key in the store, without an ending */
    public DeleteFile write(DataFile data, PositionDeleteIndex positions, String name) {
        PartitionSpec spec = table.spec(data.specId());
        return table.formatVersion() >= FIRST_VERSION_WITH_VECTORS
                ? writeVector(data, spec, positions, name + ".puffin")
                : writePositions(data, spec, positions, name + ".parquet");
    }

    private DeleteFile writeVector(DataFile data, PartitionSpec spec, PositionDeleteIndex positions, String key) {
        DVFileWriter writer = Deletes
                .writeDVs(EncryptedFiles.plainAsEncryptedOutput(files.newOutputFile(files.locationOf(key))), _ -> null);
        try (writer) {
            writer.delete(data.location(), positions, spec, data.partition());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return writer.result().deleteFiles().getFirst();
    }

    private DeleteFile writePositions(DataFile data, PartitionSpec spec, PositionDeleteIndex positions, String key) {
        byte[] path = data.location().getBytes(StandardCharsets.UTF_8);
        StringColumnBuilder onePath = (StringColumnBuilder) StringType.STRING.newBuilder(1);
        onePath.append(path, 0, path.length);
        Column paths = onePath.build();
        LongColumnBuilder all = (LongColumnBuilder) NumberType.INT64
                .newBuilder(Math.toIntExact(positions.cardinality()));
        positions.forEach(all::append);
        Column sorted = all.build();
        try (DataFileWriter writer = new DataFileWriter(new MatchedColumns(COLUMNS, DeleteSchemaUtil.pathPosSchema()),
                files.store().create(key, EXPECTED_BYTES), LakeDescription.USUAL_FILE_BYTES)) {
            writer.write(
                    new Block(COLUMNS, List.of(new ConstColumn(paths, sorted.rowCount()), sorted), sorted.rowCount()));
            DataFile written = writer
                    .finish(DataFiles.builder(PartitionSpec.unpartitioned()).withPath(files.locationOf(key)), 0);
            // Readers from before the referenced file was in the specification match the files by these bounds.
            Map<Integer, ByteBuffer> bounds = Map.of(PATH, ByteBuffer.wrap(path));
            return FileMetadata.deleteFileBuilder(spec)
                    .ofPositionDeletes()
                    .withPath(written.location())
                    .withFormat(FileFormat.PARQUET)
                    .withPartition(data.partition())
                    .withFileSizeInBytes(written.fileSizeInBytes())
                    .withReferencedDataFile(data.location())
                    .withMetrics(new Metrics(written.recordCount(), null, null, null, null, bounds, bounds))
                    .build();
        }
    }
}
