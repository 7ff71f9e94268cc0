package io.millrace.sql.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both steps of a sort against a plain stable sort, with sizes so small that few rows make many blocks and passes. */
class SortedRunsTest {
    private static final MergeSizes TINY = new MergeSizes(3000, 400, 800, 3);

    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private final TestMachine machine = new TestMachine(memory);

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "2, 4, 0", "3, 1, 1", "4, 4, 2000"})
    void givesTheOrderOfAPlainSort(long seed, int threadCount, int bytesBeforeSpill) {
        Random random = new Random(seed);
        for (int round = 0; round < 2 * PlainSort.VALUES.schema().size(); round++) {
            PlainSort plain = PlainSort.random(round, random.nextInt(900), random);
            long limit = random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(random.nextBoolean() ? 10 : 500);

            List<Batch> sorted = sort(plain, limit, random,
                    "max_threads = " + threadCount + ", max_bytes_before_external_sort = " + bytesBeforeSpill);

            List<Long> numbers = sorted.stream().flatMap(batch -> PlainSort.numbersOf(batch).stream()).toList();
            assertThat(numbers).as("round %d, %s, limit %d", round, plain, limit).isEqualTo(plain.firstNumbers(limit));
            Batch all = BatchCopies.concat(plain.rows().layout(), sorted);
            RowComparator values = new BatchOrder(plain.keys()).between(all, plain.rows());
            assertThat(IntStream.range(0, numbers.size()))
                    .allMatch(row -> values.compare(row, numbers.get(row).intValue()) == 0);
        }
        assertThat(machine.spilledBytes() > 0).isEqualTo(bytesBeforeSpill > 0);
    }

    private List<Batch> sort(PlainSort plain, long limit, Random random, String settings) {
        QueryContext context = machine.context(settings);
        BatchOrder order = new BatchOrder(plain.keys());
        List<Batch> sorted = new ArrayList<>();
        try (Allowance _ = context.allowance();
                SortedRuns runs = new SortedRuns(plain.rows().layout(), order, limit, context, _ -> TINY)) {
            for (int from = 0; from < plain.rows().rowCount();) {
                int end = Math.min(plain.rows().rowCount(), from + 1 + random.nextInt(150));
                FirstRows run = new FirstRows(order, limit, random.nextBoolean() ? runs.cutoff() : null);
                run.add(plain.rows().slice(from, end));
                run.sorted().ifPresent(runs::add);
                from = end;
            }
            for (Batch batch = runs.next(); batch != null; batch = runs.next()) {
                sorted.add(batch);
            }
        }
        assertThat(machine.openFileCount()).isZero();
        assertThat(memory.takenBytes()).isZero();
        return sorted;
    }

    @Test
    void thePartialStepKeepsFewRowsOfMany() {
        Random random = new Random(5);
        for (int round = 0; round < 2 * PlainSort.VALUES.schema().size(); round++) {
            PlainSort plain = PlainSort.random(round, 1500, random);
            int limit = 1 + random.nextInt(20);
            FirstRows first = new FirstRows(new BatchOrder(plain.keys()), limit, null);

            first.add(plain.rows());

            assertThat(first.rowCount()).isLessThan(300);
            assertThat(PlainSort.numbersOf(first.sorted().orElseThrow())).as("round %d, %s", round, plain)
                    .isEqualTo(plain.firstNumbers(limit));
        }
    }
}
