package io.millrace.sql.function.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ConstantComparisonTest {
    @Test
    void smallIntegersCompareAsTheirValuesDo() {
        Random random = new Random(1);
        for (int round = 0; round < 3000; round++) {
            NumberType type = List.of(NumberType.INT8, NumberType.UINT8, NumberType.INT16, NumberType.UINT16)
                    .get(round % 4);
            long constant = List.of(0L, 127L, -128L, 255L, 32_767L, -32_768L, 65_535L, (long) random.nextInt(256))
                    .get(random.nextInt(8)) + random.nextInt(3) - 1;
            long[] values = random.longs(3 + random.nextInt(60))
                    .map(value -> random.nextBoolean() ? value : constant + value % 3)
                    .toArray();
            Column column = ColumnShapes.ofLongs(type, values, values.length).slice(3, values.length);
            int outcomes = 1 + random.nextInt(6);
            boolean isSigned = type.shape().isSigned();
            byte[] expected = new byte[column.rowCount()];
            for (int row = 0; row < expected.length; row++) {
                expected[row] = (byte) (outcomes >> (1 + Long.signum(LongInput.of(column, type).at(row) - constant))
                        & 1);
            }
            byte[] actual = new byte[column.rowCount()];

            assertThat(new ConstantComparison(constant, (outcomes & 1) != 0, (outcomes & 2) != 0, (outcomes & 4) != 0)
                    .apply(column, isSigned, actual)).isTrue();

            assertThat(actual).as("round %d", round).isEqualTo(expected);
        }
    }
}
