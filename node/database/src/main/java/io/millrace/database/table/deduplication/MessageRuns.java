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

/** Splits a block of rows from Kafka into <i>runs</i>, which are the adjacent rows of one topic partition. Stateless and thread-safe. */
final class MessageRuns {
    /**
     * The virtual columns that a block must have to be split by topic partition and deduplicated: the topic, partition, offset and
     * timestamp of each row's message.
     */
    static final List<String> COLUMNS = Stream
            .of(VirtualColumn.TOPIC, VirtualColumn.PARTITION, VirtualColumn.OFFSET, VirtualColumn.TIMESTAMP_MS)
            .map(VirtualColumn::columnName)
            .toList();

    private MessageRuns() {}

    /**
     * The adjacent rows of a block that come from one topic partition, in the order of their offsets.
     *
     * @param firstRow the position of the run's first row in the block
     * @param timesMs the timestamp of each row's message; 0 for a message without one
     */
    record Run(SourceRange range, int firstRow, LongColumn offsets, LongColumn timesMs) {
        int rowCount() {
            return offsets.rowCount();
        }

        /** Returns how many rows of the same Kafka message come before this row. One message can give several rows. */
        int rowInMessage(int row) {
            return row - firstAtOrAbove(offsets, offsets.valueAt(row));
        }

        /** Returns how many messages have all of their rows in the given set of rows. */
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

    /**
     * Splits a block into one sequence of adjacent rows for each topic partition.
     *
     * @param ranges the offsets of the block, one range for each of its topic partitions
     */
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

    /** Returns the first row of an ascending column whose value is at least {@code value}, or the row count if there is no such row. */
    static int firstAtOrAbove(LongColumn values, long value) {
        return Bisection.first(0, values.rowCount(), row -> values.valueAt(row) >= value);
    }
}
