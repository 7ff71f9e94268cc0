package io.millrace.database.table.deduplication;

import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Bisection;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Divides the rows of Kafka messages by their topic partitions. Pure. */
final class MessageRuns {
    /** The virtual columns that it reads. */
    static final List<String> COLUMNS = Stream
            .of(VirtualColumn.TOPIC, VirtualColumn.PARTITION, VirtualColumn.OFFSET, VirtualColumn.TIMESTAMP_MS)
            .map(VirtualColumn::columnName)
            .toList();

    private MessageRuns() {}

    /**
     * Neighbouring rows of one range, in the order of their offsets.
     *
     * @param firstRow in the block
     * @param timesMs  0 for a message without a timestamp
     */
    record Run(SourceRange range, int firstRow, LongColumn offsets, LongColumn timesMs) {
        int rowCount() {
            return offsets.rowCount();
        }

        /** How many rows of the same message come before this one. */
        int rowInMessage(int row) {
            return row - firstAtOrAbove(offsets, offsets.valueAt(row));
        }

        /** How many messages have no other rows than these. */
        long messagesWithin(BitSet rows) {
            long count = 0;
            for (int row = rows.nextSetBit(0); row >= 0;) {
                int end = firstAtOrAbove(offsets, offsets.valueAt(row) + 1);
                count += rowInMessage(row) == 0 && rows.get(row, end).cardinality() == end - row ? 1 : 0;
                row = rows.nextSetBit(end);
            }
            return count;
        }
    }

    /** @param ranges one for each topic partition of the rows */
    static List<Run> of(Block rows, List<SourceRange> ranges) {
        if (rows.rowCount() == 0) {
            return List.of();
        }
        Map<List<Object>, SourceRange> byName = ranges.stream()
                .collect(Collectors.toMap(range -> List.of(range.topic(), (long) range.topicPartition()),
                        range -> range));
        Column topics = rows.column(VirtualColumn.TOPIC.columnName());
        boolean isOneTopic = ranges.stream().map(SourceRange::topic).distinct().count() == 1;
        LongColumn partitions = longs(rows, VirtualColumn.PARTITION);
        LongColumn offsets = longs(rows, VirtualColumn.OFFSET);
        LongColumn timesMs = longs(rows, VirtualColumn.TIMESTAMP_MS);
        List<Run> runs = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= rows.rowCount(); end++) {
            if (end == rows.rowCount() || partitions.valueAt(end) != partitions.valueAt(first)
                    || !(isOneTopic || isSameText(topics, first, end))) {
                String topic = ((StringColumn) Cells.plain(topics)).stringAt(Cells.plainRow(topics, first));
                runs.add(new Run(Objects.requireNonNull(byName.get(List.of(topic, partitions.valueAt(first)))), first,
                        offsets.slice(first, end), timesMs.slice(first, end)));
                first = end;
            }
        }
        return runs;
    }

    private static LongColumn longs(Block rows, VirtualColumn column) {
        return (LongColumn) ColumnShapes.withoutNulls(ColumnShapes.flat(rows.column(column.columnName())));
    }

    private static boolean isSameText(Column column, int one, int other) {
        StringColumn texts = (StringColumn) Cells.plain(column);
        return RepeatSearch.areEqual(texts, Cells.plainRow(column, one), texts, Cells.plainRow(column, other));
    }

    /** The first row of ascending values that is not below this one, or the row count. */
    static int firstAtOrAbove(LongColumn values, long value) {
        return Bisection.first(0, values.rowCount(), row -> values.valueAt(row) >= value);
    }
}
