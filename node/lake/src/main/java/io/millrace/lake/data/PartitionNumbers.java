package io.millrace.lake.data;

import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/** Numbers the partitions of rows from 0, in the order in which they first occur. Owned by one thread. */
public final class PartitionNumbers {
    private static final int NULL_LENGTH = -1;

    private static final int RUN_ROWS = 256;

    /** @param hasRanges whether the numbers between two of one partition are of that partition too */
    private record Divider(MatchedColumns.Source source, PartitionTransform transform, boolean hasRanges) {}

    private final PartitionSpec spec;
    /** Empty for a field that is always NULL. */
    private final List<Optional<Divider>> dividers;
    /** A key has the length and the bytes of each field. */
    private final List<ByteBuffer> keys = new ArrayList<>();
    private final Map<ByteBuffer, Integer> numbers = new HashMap<>();
    private final ByteSink value = new ByteSink(64);
    private final ByteSink result = new ByteSink(64);
    private final ByteSink key = new ByteSink(64);
    private ByteBuffer probe = ByteBuffer.wrap(key.array());
    private int last = -1;

    public PartitionNumbers(MatchedColumns columns, PartitionSpec spec) {
        this.spec = spec;
        this.dividers = spec.fields()
                .stream()
                .map(field -> columns.sourceOf(field.sourceId())
                        .filter(_ -> !field.transform().isVoid())
                        .map(source -> divider(source, field.transform().toString(), columns.typeOf(field.sourceId()))))
                .toList();
    }

    private static Divider divider(MatchedColumns.Source source, String transform, Type type) {
        return new Divider(source, PartitionTransform.of(transform, type), source.members().isEmpty()
                && Set.of("identity", "year", "month", "day", "hour").contains(transform));
    }

    /** The partition of each row. */
    public int[] assign(List<Column> columns, int rowCount) {
        int[] partitions = new int[rowCount];
        for (int fromRow = 0; fromRow < rowCount; fromRow += RUN_ROWS) {
            int endRow = Math.min(rowCount, fromRow + RUN_ROWS);
            if (isSurelyOnePartition(columns, fromRow, endRow)) {
                Arrays.fill(partitions, fromRow, endRow, numberOf(columns, fromRow));
            } else {
                for (int row = fromRow; row < endRow; row++) {
                    partitions[row] = numberOf(columns, row);
                }
            }
        }
        return partitions;
    }

    /** Rows of a stream are mostly of one day. Then their least and their greatest time tell the partition of all. */
    private boolean isSurelyOnePartition(List<Column> columns, int fromRow, int endRow) {
        for (Optional<Divider> divider : dividers) {
            if (divider.isPresent() && !hasOneResult(divider.get(), columns, fromRow, endRow)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasOneResult(Divider divider, List<Column> columns, int fromRow, int endRow) {
        Column column = columns.get(divider.source().position());
        if (!divider.hasRanges() || !(column instanceof LongColumn || column instanceof IntColumn
                || column instanceof ShortColumn || column instanceof ByteColumn)) {
            return false;
        }
        int leastRow = fromRow;
        int greatestRow = fromRow;
        long least = Long.MAX_VALUE;
        long greatest = Long.MIN_VALUE;
        for (int row = fromRow; row < endRow; row++) {
            long number = Cells.integer(column, row, true);
            if (number < least) {
                least = number;
                leastRow = row;
            }
            if (number > greatest) {
                greatest = number;
                greatestRow = row;
            }
        }
        if (least < 0 && greatest >= 0) {
            return false; // an unsigned type has them in another order
        }
        key.clear();
        putField(divider, columns, leastRow);
        int middle = key.length();
        putField(divider, columns, greatestRow);
        return Arrays.equals(key.array(), 0, middle, key.array(), middle, key.length());
    }

    private int numberOf(List<Column> columns, int row) {
        key.clear();
        for (int i = 0; i < dividers.size(); i++) {
            putField(dividers.get(i).orElse(null), columns, row);
        }
        byte[] known = last < 0 ? null : keys.get(last).array();
        if (known == null || !Arrays.equals(known, 0, known.length, key.array(), 0, key.length())) {
            last = numberOfKey();
        }
        return last;
    }

    private void putField(@Nullable Divider divider, List<Column> columns, int row) {
        if (divider == null || !readValue(divider.source(), columns, row)) {
            key.putLittleEndian(NULL_LENGTH, Integer.BYTES);
            return;
        }
        result.clear();
        divider.transform().put(value, result);
        key.putLittleEndian(result.length(), Integer.BYTES);
        key.put(result.array(), 0, result.length());
    }

    /** False for NULL. */
    private boolean readValue(MatchedColumns.Source source, List<Column> columns, int row) {
        Column column = columns.get(source.position());
        int at = row;
        for (int i = 0; i < source.members().size() && !column.isNull(at); i++) {
            at = Cells.plainRow(column, at);
            column = ((TupleColumn) Cells.plain(column)).elements().get(source.members().get(i));
        }
        if (column.isNull(at)) {
            return false;
        }
        value.clear();
        source.bytes().put(Cells.plain(column), Cells.plainRow(column, at), value);
        return true;
    }

    private int numberOfKey() {
        if (probe.capacity() != key.array().length) {
            probe = ByteBuffer.wrap(key.array());
        }
        Integer number = numbers.get(probe.limit(key.length()));
        if (number != null) {
            return number;
        }
        keys.add(ByteBuffer.wrap(key.copyBytes()));
        numbers.put(keys.getLast(), keys.size() - 1);
        return keys.size() - 1;
    }

    public int count() {
        return keys.size();
    }

    public void clear() {
        keys.clear();
        numbers.clear();
        last = -1;
    }

    StructLike valuesOf(int partition) {
        ByteBuffer in = keys.get(partition).duplicate().order(ByteOrder.LITTLE_ENDIAN);
        PartitionData values = new PartitionData(spec.partitionType());
        for (int i = 0; i < dividers.size(); i++) {
            int length = in.getInt();
            if (length != NULL_LENGTH) {
                byte[] bytes = new byte[length];
                in.get(bytes);
                Type type = spec.partitionType().fields().get(i).type();
                Object decoded = Conversions.fromByteBuffer(type, ByteBuffer.wrap(bytes));
                values.set(i, decoded instanceof CharSequence text ? text.toString() : decoded);
            }
        }
        return values;
    }
}
