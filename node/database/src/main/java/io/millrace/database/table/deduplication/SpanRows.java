package io.millrace.database.table.deduplication;

import io.millrace.storage.part.PartReader;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.ColumnShapes;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored deduplication rows that one topic partition has in one granule (group of adjacent rows) of a part. Each column is read
 * on first use. Not thread-safe.
 */
final class SpanRows implements RepeatSearch.Earlier {
    private final PartReader reader;
    private final StreamSpan span;
    private final @Nullable Column[] columns = new Column[KeyTableRows.SCHEMA.size()];
    private final int rowCount;

    /**
     * Prepares to read the stored rows that {@code span} locates, leaving out those whose Kafka offset is at or above
     * {@code endOffsetExclusive}.
     */
    SpanRows(PartReader reader, StreamSpan span, long endOffsetExclusive) {
        this.reader = reader;
        this.span = span;
        this.rowCount = span.lastOffset() < endOffsetExclusive ? span.rowCount()
                : MessageRuns.firstAtOrAbove((LongColumn) read(KeyTableRows.OFFSET, span.rowCount()),
                        endOffsetExclusive);
    }

    private Column read(int position, int count) {
        return ColumnShapes.flat(reader.read(reader.manifest().columns().get(position).id(), span.granule()))
                .slice(span.firstRow(), span.firstRow() + count);
    }

    private Column column(int position) {
        Column known = columns[position];
        if (known == null) {
            known = read(position, rowCount);
            columns[position] = known;
        }
        return known;
    }

    StreamSpan span() {
        return span;
    }

    LongColumn offsets() {
        return (LongColumn) column(KeyTableRows.OFFSET);
    }

    IntColumn rowsInMessage() {
        return (IntColumn) column(KeyTableRows.ROW_IN_MESSAGE);
    }

    @Override
    public LongColumn hashes() {
        return (LongColumn) column(KeyTableRows.HASH);
    }

    @Override
    public LongColumn timesMs() {
        return (LongColumn) column(KeyTableRows.TIMESTAMP);
    }

    @Override
    public StringColumn keys() {
        return (StringColumn) column(KeyTableRows.KEY);
    }
}
