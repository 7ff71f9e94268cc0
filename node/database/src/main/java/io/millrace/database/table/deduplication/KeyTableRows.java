package io.millrace.database.table.deduplication;

import io.millrace.coordination.log.SourceRange;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.hash.Xxh3;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The rows that one block of Kafka messages adds to the key table, in which deduplication keeps its state: the key of each row that was
 * kept, and a record of each row that was dropped as a duplicate. The package documentation describes their layout. The rows share no
 * memory with the Kafka block.
 *
 * @param blocks at most one block for each table partition of the key table, sorted by the table's key
 * @param passed for each range of offsets that has rows, a view of the keys of its kept rows
 */
record KeyTableRows(List<Block> blocks, Map<SourceRange, PassedKeys> passed) {
    static final Schema SCHEMA = new Schema(List.of(new Field("is_repeat", NumberType.UINT8),
            new Field("stream", NumberType.UINT64), new Field("offset", NumberType.UINT64),
            new Field("row_in_message", NumberType.UINT32), new Field("timestamp_ms", NumberType.INT64),
            new Field("hash", NumberType.UINT64), new Field("key", StringType.STRING)));

    /**
     * The id of the table partition that stores the keys of the rows that deduplication has kept. {@code REPEATS} is the id of the
     * partition that records the rows which it has dropped.
     */
    static final String KEYS = "0";
    static final String REPEATS = "1";

    /**
     * The position in the schema of the column {@code stream}, whose number says which topic partition a row belongs to. The following
     * constants give the positions of the other columns.
     */
    static final int STREAM = 1;
    static final int OFFSET = 2;
    static final int ROW_IN_MESSAGE = 3;
    static final int TIMESTAMP = 4;
    static final int HASH = 5;
    static final int KEY = 6;

    /**
     * The rows of one topic partition in a block, with the decision which of them are duplicates: their bits are set in {@code repeats}.
     * The keys, the hashes and those bits are indexed from the topic partition's first row, not from the block's.
     */
    record Decided(MessageRuns.Run run, StringColumn keys, LongColumn hashes, BitSet repeats) {}

    /**
     * Returns the number under which the deduplication keys of the range's topic partition are stored, in the column {@code stream}. It is
     * a hash of the topic partition and the key expression, so keys of another expression are never compared with them. The number is never
     * negative, so that it sorts the same as a signed and as an unsigned value.
     */
    static long streamOfKeys(SourceRange range, String keyIdentity) {
        byte[] name = (range.topicId() + " " + range.topic() + " " + range.topicPartition() + " " + keyIdentity)
                .getBytes(StandardCharsets.UTF_8);
        return Xxh3.hash(name, 0, name.length) >>> 1;
    }

    /**
     * Returns the number under which the dropped duplicates of the range's topic partition are recorded, in the column {@code stream}. It
     * is a hash of the topic partition without the key expression, so a row stays recorded as dropped after the expression changes, until a
     * consumer reads the row again.
     */
    static long streamOfRepeats(SourceRange range) {
        return streamOfKeys(range, "");
    }

    /**
     * Builds the rows that deduplication stores for a block: the keys of the kept rows, and the records of the dropped duplicates.
     *
     * @param recorded returns the records of dropped rows that are already stored for the block's rows of one topic partition
     */
    static KeyTableRows of(List<Decided> runs, String keyIdentity, Function<MessageRuns.Run, RepeatRecords> recorded) {
        Map<SourceRange, PassedKeys> passed = new HashMap<>();
        return new KeyTableRows(
                Stream.of(keysOf(runs, keyIdentity, passed), repeatsOf(runs, recorded))
                        .filter(rows -> rows.rowCount() > 0)
                        .toList(),
                passed);
    }

    private static Block keysOf(List<Decided> runs, String keyIdentity, Map<SourceRange, PassedKeys> out) {
        int most = runs.stream().mapToInt(each -> each.run().rowCount()).sum();
        long[] streams = new long[most];
        long[] offsets = new long[most];
        long[] timesMs = new long[most];
        long[] hashes = new long[most];
        int[] ends = new int[most + 1];
        byte[] bytes = new byte[runs.stream()
                .map(Decided::keys)
                .mapToInt(keys -> keys.endAt(keys.rowCount() - 1) - keys.startAt(0))
                .sum()];
        int count = 0;
        for (Decided each : inOrder(runs, range -> streamOfKeys(range, keyIdentity))) {
            int first = count;
            StringColumn keys = each.keys();
            for (int row = 0; row < keys.rowCount(); row++) {
                if (keys.lengthAt(row) > 0 && !each.repeats().get(row)) {
                    offsets[count] = each.run().offsets().valueAt(row);
                    timesMs[count] = each.run().timesMs().valueAt(row);
                    hashes[count] = each.hashes().valueAt(row);
                    System.arraycopy(keys.bytes(), keys.startAt(row), bytes, ends[count], keys.lengthAt(row));
                    ends[count + 1] = ends[count] + keys.lengthAt(row);
                    count++;
                }
            }
            Arrays.fill(streams, first, count, streamOfKeys(each.run().range(), keyIdentity));
            int own = count - first;
            out.put(each.run().range(),
                    new PassedKeys(new LongColumn(offsets, first, own), new LongColumn(timesMs, first, own),
                            new LongColumn(hashes, first, own), new StringColumn(bytes, ends, first, own)));
        }
        return new Block(SCHEMA,
                List.of(ColumnShapes.constantLong(NumberType.UINT8, 0, count), new LongColumn(streams, 0, count),
                        new LongColumn(offsets, 0, count), ColumnShapes.constantLong(NumberType.UINT32, 0, count),
                        new LongColumn(timesMs, 0, count), new LongColumn(hashes, 0, count),
                        new StringColumn(bytes, ends, 0, count)),
                count);
    }

    /**
     * Builds a record for each row that is dropped as a duplicate, so that a later read of the topic can leave out the same rows. A row
     * that an earlier read recorded as dropped, and that is kept now, also gets a record, which overrides the earlier one.
     */
    private static Block repeatsOf(List<Decided> runs, Function<MessageRuns.Run, RepeatRecords> recorded) {
        int count = runs.stream().mapToInt(each -> each.repeats().cardinality()).sum();
        LongColumnBuilder streams = new LongColumnBuilder(count);
        LongColumnBuilder offsets = new LongColumnBuilder(count);
        IntColumnBuilder rowsInMessage = new IntColumnBuilder(count);
        LongColumnBuilder timesMs = new LongColumnBuilder(count);
        LongColumnBuilder generations = new LongColumnBuilder(count);
        for (Decided each : inOrder(runs, KeyTableRows::streamOfRepeats)) {
            MessageRuns.Run run = each.run();
            long stream = streamOfRepeats(run.range());
            RepeatRecords before = recorded.apply(run);
            BitSet rows = before.repeats();
            rows.or(each.repeats());
            rows.stream().forEach(row -> {
                generations.append(before.generationOf(row, each.repeats().get(row)));
                streams.append(stream);
                offsets.append(run.offsets().valueAt(row));
                rowsInMessage.append(run.rowInMessage(row));
                timesMs.append(run.timesMs().valueAt(row));
            });
        }
        int rowCount = streams.rowCount();
        return new Block(SCHEMA,
                List.of(ColumnShapes.constantLong(NumberType.UINT8, 1, rowCount), streams.build(), offsets.build(),
                        rowsInMessage.build(), timesMs.build(), generations.build(),
                        ColumnShapes.constantString("", rowCount)),
                rowCount);
    }

    private static Collection<Decided> inOrder(List<Decided> runs, ToLongFunction<SourceRange> stream) {
        SortedMap<Long, Decided> byStream = new TreeMap<>();
        for (Decided each : runs) {
            if (byStream.put(stream.applyAsLong(each.run().range()), each) != null) {
                throw new IllegalArgumentException("a block has two runs of rows of " + each.run().range());
            }
        }
        return byStream.values();
    }
}
