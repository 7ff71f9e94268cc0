package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExtremeRowsTest {
    @Test
    void statesOfBeatenKeysDoNotPileUp() {
        Accumulator sums = AggregateRegistry.builtIn()
                .bind("sumArgMax", List.of(), List.of(NumberType.INT64, NumberType.INT64))
                .newAccumulator();
        for (long block = 1; block <= 5000; block++) {
            // The key of group 0 stays, that of group 2 rises, and group 1 has no rows.
            sums.add(new Column[] {longs(1, block), longs(0, block)}, new int[] {0, 2}, 2, 3);
        }
        LongInput result = LongInput.of(sums.result(3), NumberType.INT64);
        assertThat(List.of(result.at(0), result.at(1), result.at(2))).containsExactly(5000L, 0L, 5000L);
        assertThat(sums.sizeBytes(3)).isLessThan(2000);
    }

    private static Column longs(long... values) {
        return ColumnShapes.ofLongs(NumberType.INT64, values, values.length);
    }
}
