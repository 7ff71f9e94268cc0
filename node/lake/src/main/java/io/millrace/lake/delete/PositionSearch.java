package io.millrace.lake.delete;

import io.millrace.formats.columnar.ColumnarField;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.parquet.ParquetFile;
import io.millrace.lake.place.LakeFiles;
import io.millrace.lake.schema.LakeValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.parquet.format.Statistics;
import org.jspecify.annotations.Nullable;

/** Finds the rows with changed keys in data files. It reads only the key's columns, and only in the files and row groups whose bounds allow a hit. */
public record PositionSearch(ChangedKeys keys, LakeFiles files, Runnable checkRunning) {
    /** Passes on the positions of those rows in rising order, also of the ones that are deleted already. */
    public void find(DataFile file, LongConsumer positions) {
        List<KeyColumn> columns = keys.columns();
        KeyColumn first = columns.getFirst();
        if (keys.count() == 0 || !mayHave(boundOf(file.lowerBounds(), first), boundOf(file.upperBounds(), first),
                first.form() == KeyColumn.Form.INTEGER)) {
            return;
        }
        ParquetFile parquet = StoredParquet.open(files, file);
        long start = 0;
        for (int rowCount = parquet.nextBatch(); rowCount >= 0; rowCount = parquet.nextBatch()) {
            checkRunning.run();
            List<ColumnarField> fields = columns.stream()
                    .map(column -> StoredParquet.field(parquet, column.fieldId(), file))
                    .toList();
            Statistics bounds = parquet.statisticsOf(first.fieldId()).orElseGet(Statistics::new);
            if (mayHave(bounds.getMin_value(), bounds.getMax_value(), isInteger(fields.getFirst()))) {
                findInGroup(fields, start, rowCount, positions);
            }
            start += rowCount;
        }
    }

    private static byte @Nullable [] boundOf(@Nullable Map<Integer, ByteBuffer> bounds, KeyColumn column) {
        return bounds == null ? null : ByteBuffers.toByteArray(bounds.get(column.fieldId()));
    }

    private boolean mayHave(byte @Nullable [] least, byte @Nullable [] greatest, boolean areIntegers) {
        return least == null || greatest == null
                || keys.mayBeBetween(rank(least, areIntegers), rank(greatest, areIntegers));
    }

    private long rank(byte[] bound, boolean isInteger) {
        return isInteger ? LakeValues.integerOf(bound, bound.length)
                : keys.columns().getFirst().rank(bound, 0, bound.length);
    }

    private static boolean isInteger(ColumnarField field) {
        return switch (field.kind()) {
            case BOOLEAN, SIGNED, DAY, INSTANT, DECIMAL -> true;
            case BIG_ENDIAN_DECIMAL, BYTES, FIXED_BYTES, UUID_BYTES -> false;
            case UNSIGNED, HALF_FLOAT, FLOAT, DOUBLE, JULIAN_INSTANT, UNION, LIST, RECORD, NULL,
                    UNSUPPORTED ->
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "A file of the Iceberg table has the key column " + field.name()
                                + " in a form that Iceberg does not allow for it: " + field.kind());
        };
    }

    private void findInGroup(List<ColumnarField> fields, long start, int rowCount, LongConsumer positions) {
        KeyColumn[] columns = keys.columns().toArray(KeyColumn[]::new);
        FieldCursor[] cursors = fields.stream().map(field -> field.open(List.of())).toArray(FieldCursor[]::new);
        boolean[] areIntegers = new boolean[cursors.length];
        for (int i = 0; i < cursors.length; i++) {
            areIntegers[i] = isInteger(fields.get(i));
        }
        ByteSink key = new ByteSink(64);
        boolean[] hasValues = new boolean[cursors.length];
        ChangedKeys.RankFilter filter = keys.newFilter();
        FieldCursor first = cursors[0];
        for (int row = 0; row < rowCount; row++) {
            for (int i = 0; i < cursors.length; i++) {
                hasValues[i] = cursors[i].read(row);
            }
            if (hasValues[0] && !filter
                    .mayHave(areIntegers[0] ? first.bits : columns[0].rank(first.bytes, first.from, first.length))) {
                continue;
            }
            key.clear();
            for (int i = 0; i < cursors.length; i++) {
                FieldCursor cursor = cursors[i];
                if (!hasValues[i]) {
                    KeyColumn.putNull(key);
                } else if (areIntegers[i]) {
                    columns[i].put(cursor.bits, key);
                } else {
                    columns[i].put(cursor.bytes, cursor.from, cursor.length, key);
                }
            }
            if (keys.contains(key)) {
                positions.accept(start + row);
            }
        }
    }
}
