package io.millrace.database.table.distributed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RowSplitTest {
    @Test
    void piecesKeepTheOrderOfTheirRowsAndShardsWithoutRowsGetNone() {
        Block rows = new Block(new Schema(List.of(new Field("n", NumberType.UINT64))),
                List.of(new LongColumn(new long[] {10, 11, 12, 13, 14}, 0, 5)), 5);

        Map<Route, Block> pieces = RowSplit.split(rows, List.of("a", "b", "c", "a"), () -> new int[] {2, 3, 0, 2, 2},
                Route.Chosen::new);

        assertThat(pieces.keySet()).containsExactly(new Route.Chosen("c"), new Route.Chosen("a"));
        assertThat(pieces.values().stream().map(piece -> ((LongColumn) piece.column(0)).copyValues()))
                .containsExactly(new long[] {10, 13, 14}, new long[] {11, 12});
    }

    @Test
    void runsShareTheRowsEvenlyFromTheSlotOfTheSeed() {
        assertThat(RowSplit.inRuns(7, 3, -1)).containsExactly(2, 2, 2, 0, 0, 1, 1);
        assertThat(RowSplit.inRuns(1, 3, 4)).containsExactly(1);
    }
}
