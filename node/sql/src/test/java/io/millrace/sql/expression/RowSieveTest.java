package io.millrace.sql.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RowSieveTest {
    private static final Bound.Slot X = new Bound.Slot(0, NumberType.INT64, "x");

    private final List<String> calls = new ArrayList<>();

    /** Divides, and notes for how many rows. It may throw, so that a filter narrows before it. */
    private Bound divided(Bound value, int divisor) {
        FunctionDefinition function = new FunctionDefinition("by" + divisor, Set.of(Trait.MAY_THROW), (_, _) -> null);
        return new Bound.Call(function, List.of(value), NumberType.INT64, (arguments, rowCount) -> {
            calls.add(function.name() + " of " + rowCount);
            return column(
                    IntStream.range(0, rowCount).mapToLong(LongInput.of(arguments[0], true)::at).map(x -> x / divisor));
        });
    }

    private static Column column(LongStream values) {
        long[] all = values.toArray();
        return ColumnShapes.ofLongs(NumberType.INT64, all, all.length);
    }

    @Test
    void bytesAreTrueUnlessZeroAndStayAsTheyAre() {
        Random random = new Random(1);
        List<Bound> terms = List.of(new Bound.Slot(0, NumberType.UINT8, "a"), new Bound.Slot(1, NumberType.UINT8, "b"));
        Bound both = new Bound.Call(BuiltInFunctions.registry().find("and"), terms, NumberType.UINT8, (_, _) -> null);
        for (int round = 0; round < 500; round++) {
            int count = 1 + random.nextInt(30);
            int from = random.nextInt(2);
            byte[][] values = new byte[2][from + count];
            for (byte[] column : values) {
                IntStream.range(0, column.length).forEach(row -> column[row] = (byte) random.nextInt(2));
                column[random.nextInt(column.length)] = (byte) (random.nextInt(2) << random.nextInt(8));
            }
            String before = Arrays.deepToString(values);

            Evaluator passed = RowSieve.where(
                    new Evaluator(new SlotValues(count, slot -> new ByteColumn(values[slot.id()], from, count))), both);

            assertThat(Arrays.deepToString(values)).isEqualTo(before);
            assertThat(passed.rowCount()).as(before)
                    .isEqualTo(
                            IntStream.range(from, from + count).filter(i -> values[0][i] * values[1][i] != 0).count());
        }
    }

    @Test
    void whatATermHasComputedIsNotComputedAgain() {
        Evaluator all = new Evaluator(new SlotValues(10, _ -> column(LongStream.range(0, 10))));
        Bound both = new Bound.Call(BuiltInFunctions.registry().find("and"),
                List.of(divided(X, 2), divided(divided(X, 2), 3)),
                NumberType.UINT8, (_, _) -> null);

        Column halves = RowSieve.where(all, both).evaluate(divided(X, 2));

        assertThat(IntStream.range(0, halves.rowCount()).mapToLong(LongInput.of(halves, true)::at)).containsExactly(3L,
                3L, 4L, 4L);
        assertThat(calls).containsExactly("by2 of 10", "by3 of 8");
    }
}
