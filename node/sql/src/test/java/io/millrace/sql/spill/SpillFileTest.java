package io.millrace.sql.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.execution.Answers;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SpillFileTest {
    private final TestMachine machine = new TestMachine(new MemoryBudget(120 << 20));

    @Test
    void slicesOfEveryShapeComeBackAndBringNothingElse() {
        Block block = Answers.blocks("""
                SELECT toUInt8(number), toInt16(number), toInt32(number), number, toFloat32(number / 3), number / 7,
                    toUInt128(number), toString(number), 'constant', toLowCardinality(toString(number)),
                    toLowCardinality(if(number % 3 = 0, NULL, toString(number))), nullIf(number % 4, 1),
                    arrayMap(x -> toLowCardinality(toString(x + number)), range(number % 4)), (number, [toString(number)]),
                    map(number, 'a'), tuple()
                FROM numbers(2000)""", machine.context("")).getFirst();
        try (SpillFile file = SpillFile.open(machine.context(""))) {
            for (int[] range : new int[][] {{0, 2000}, {700, 705}, {9, 9}}) {
                int count = range[1] - range[0];
                List<Column> slices = block.columns().stream().map(each -> each.slice(range[0], range[1])).toList();
                SpillFile.Extent extent = file.append(slices, count);
                assertThat(Answers.text(new Block(block.schema(), file.read(extent), count)))
                        .isEqualTo(Answers.text(block).subList(range[0], range[1]));
                assertThat(extent.memoryBytes()).isLessThan(300L + 200L * count);
            }
        }
        assertThat(machine.openFileCount()).isZero();
    }

    @Test
    void roomsShareWhatIsFreeAndLeaveSome() {
        try (Room first = Room.open(Room.Use.SORT, machine.context(""));
                Room second = Room.open(Room.Use.JOIN, machine.context(""))) {
            assertThat(first.tryHold(61 << 20)).isFalse();
            assertThat(first.tryHold(59 << 20)).isTrue();
            assertThat(second.tryHold(40 << 20)).isFalse();
            assertThat(second.tryHold(29 << 20)).isTrue();
            assertThat(first.tryHold(60 << 20)).isFalse();
            assertThat(first.tryHold(0)).isTrue();
            assertThat(second.tryHold(50 << 20)).isTrue();
        }
    }

    @Test
    void theSettingOfItsUseLimitsARoom() {
        QueryContext context = machine.context("max_bytes_before_external_sort = 1000");
        assertThat(Room.open(Room.Use.SORT, context).tryHold(1001)).isFalse();
        assertThat(Room.open(Room.Use.SORT, context).tryHold(1000)).isTrue();
        assertThat(Room.open(Room.Use.GROUP_BY, context).tryHold(1001)).isTrue();
    }
}
