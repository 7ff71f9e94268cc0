package io.millrace.sql.fragment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.string.StringType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardBatchTest {
    private static final Layout LAYOUT = new Layout(List.of(new Bound.Slot(0, StringType.STRING, "s")));

    @Test
    void aWideBatchComesInSlices() {
        List<String> values = IntStream.range(0, 50).mapToObj("%096d"::formatted).toList();
        StringColumnBuilder column = new StringColumnBuilder(values.size());
        values.forEach(value -> column.append(ByteText.encode(value)));
        Deque<List<Column>> messages = new ArrayDeque<>(
                new ShardBatch(new Batch(LAYOUT, List.of(column.build()), values.size()), 0).toMessages(8000));

        List<String> read = new ArrayList<>();
        while (!messages.isEmpty()) {
            StringColumn slice = (StringColumn) ShardBatch.read(messages::pollFirst, LAYOUT).rows().column(0);
            assertThat(slice.sizeBytes()).isLessThan(1200);
            IntStream.range(0, slice.rowCount()).mapToObj(slice::stringAt).forEach(read::add);
        }
        assertThat(read).isEqualTo(values);
    }

    @Test
    void aRowThatIsLargerThanAMessageComesInPieces() {
        List<String> values = List.of("0123456789".repeat(25), "short");
        Deque<List<Column>> messages = new ArrayDeque<>();
        values.forEach(value -> messages
                .addAll(new ShardBatch(new Batch(LAYOUT, List.of(ColumnShapes.string(value)), 1), 7).toMessages(100)));
        assertThat(messages).hasSize(4)
                .allSatisfy(message -> assertThat(message.getLast().sizeBytes()).isLessThanOrEqualTo(100));

        for (String value : values) {
            ShardBatch batch = ShardBatch.read(messages::pollFirst, LAYOUT);
            assertThat(((StringColumn) batch.rows().column(0)).stringAt(0)).isEqualTo(value);
            assertThat(batch.rowsBeforeLimit()).isEqualTo(7);
        }
        assertThat(ShardBatch.read(messages::pollFirst, LAYOUT)).isNull();
    }
}
