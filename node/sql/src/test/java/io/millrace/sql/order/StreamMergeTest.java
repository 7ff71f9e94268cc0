package io.millrace.sql.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StreamMergeTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final Bound.Slot KEY = new Bound.Slot(0, NumberType.INT64, "key");
    private static final Layout LAYOUT = new Layout(List.of(KEY, new Bound.Slot(1, NumberType.INT64, "id")));

    private record Row(long key, long id) {}

    @Test
    void givesTheStableSortOfAllStreams() {
        Random random = new Random(SEED);
        for (int round = 0; round < 300; round++) {
            List<Row> all = new ArrayList<>();
            List<Deque<Batch>> streams = new ArrayList<>();
            for (int left = random.nextInt(5); left > 0; left--) {
                streams.add(new ArrayDeque<>());
                long[] keys = random.longs(random.nextInt(30), 0, 12).sorted().toArray();
                long[] ids = LongStream.range(all.size(), all.size() + keys.length).toArray();
                IntStream.range(0, keys.length).forEach(i -> all.add(new Row(keys[i], ids[i])));
                for (int from = 0; from < keys.length; from += streams.getLast().getLast().rowCount()) {
                    int count = Math.min(keys.length - from, 1 + random.nextInt(8));
                    streams.getLast()
                            .add(new Batch(LAYOUT,
                                    List.of(new LongColumn(keys, from, count), new LongColumn(ids, from, count)),
                                    count));
                }
            }
            assertThat(merged(streams)).as("seed %d, round %d", SEED, round)
                    .isEqualTo(all.stream().sorted(Comparator.comparingLong(Row::key)).toList());
        }
    }

    private static List<Row> merged(List<Deque<Batch>> streams) {
        List<Row> rows = new ArrayList<>();
        try (StreamMerge merge = new StreamMerge(new BatchOrder(List.of(new OrderColumn(KEY, false, false))),
                streams.size(),
                stream -> streams.get(stream).pollFirst(), Allowance.unlimited())) {
            for (Batch batch = merge.next(); batch != null; batch = merge.next()) {
                for (int row = 0; row < batch.rowCount(); row++) {
                    rows.add(new Row(((LongColumn) batch.column(0)).valueAt(row),
                            ((LongColumn) batch.column(1)).valueAt(row)));
                }
            }
        }
        return rows;
    }
}
