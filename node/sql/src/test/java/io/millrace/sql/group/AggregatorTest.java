package io.millrace.sql.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.Division;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.execution.Answers;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.function.Argument;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every aggregate function gives by ranges, partitions and files what one accumulator gives for the same rows. */
class AggregatorTest {
    private static final int SEED = 27;
    private static final int RANGE_ROWS = 40;
    /** Four partitions. Pieces are absorbed early, and a partition that was spilled is split again and again. */
    private static final Thresholds TINY = new Thresholds(2, 6, 12, 1 << 20, 2000, 1, 2);
    /** Runs of few keys, of some, and of keys that hardly repeat, so that a group gets both rows and states. */
    private static final String ROWS = "WITH cityHash64(number, " + SEED + ") AS r, toUInt8(r % 23) AS x,"
            + " toUInt8(intDiv(r, 23) % 3) AS y SELECT intDiv(r, 999) % [3, 60, 10, 4][intDiv(number, 80) % 4 + 1], %s"
            + " FROM numbers(480)";
    private static final List<String> ARGUMENTS = List.of("x", "toFloat32(x / 4) + 16777216", "toString(x)",
            "nullIf(x, 3)",
            "toDecimal64(x - 5, 2)", "bitShiftLeft(toUInt128(x), 123)", "x, y", "toString(x), nullIf(y, 1)",
            "x, y = 1, y = 2", "y = 0, y = 1", "[x, y]", "[x], [y]", "map(y, x)");
    private static final List<String> SUFFIXES = List.of("If", "Distinct", "Array", "OrNull", "ForEach", "Map",
            "ArgMax",
            "State");

    private final TestMachine machine = new TestMachine();

    @ParameterizedTest
    @MethodSource("arguments")
    void allFunctionsGiveWhatOneTableGives(String arguments) {
        Batch rows = rows(arguments);
        List<Bound.Slot> slots = rows.layout().slots();
        List<Bound.Slot> given = slots.subList(1, slots.size());
        Map<Boolean, List<GroupBy.Call>> byNeedOfRows = functions(given).stream()
                .map(function -> new GroupBy.Call(function, given))
                .collect(Collectors.partitioningBy(call -> call.function().division() == Division.ROWS));
        assertThat(byNeedOfRows.values()).noneMatch(List::isEmpty);
        for (List<GroupBy.Call> calls : byNeedOfRows.values()) {
            GroupBy groupBy = new GroupBy(slots.subList(0, 1), calls);
            List<List<String>> whole = sorted(run(groupBy, rows, rows.rowCount(), ""));
            List<List<String>> inMemory = run(groupBy, rows, RANGE_ROWS, "");
            long spilledBefore = machine.spilledBytes();
            assertEqual(sorted(inMemory), whole, calls);
            assertEqual(sorted(run(groupBy, rows, RANGE_ROWS, "max_bytes_before_external_group_by = 1")), whole, calls);
            assertThat(machine.spilledBytes()).isGreaterThan(spilledBefore);
        }
        assertThat(machine.openFileCount()).isZero();
    }

    static List<String> arguments() {
        return ARGUMENTS;
    }

    @Test
    void aSpilledPartitionIsSplitUntilItsTablesFit() {
        Batch rows = rows("x");
        GroupBy groupBy = new GroupBy(rows.layout().slots(), List.of());
        QueryContext context = machine.context("max_bytes_before_external_group_by = 1");
        int tableCount = 0;
        int groupCount = 0;
        try (Aggregator aggregator = fed(groupBy, rows, RANGE_ROWS, context)) {
            for (GroupRows groups = aggregator.next(); groups != null; groups = aggregator.next()) {
                tableCount++;
                groupCount += groups.rowCount();
            }
        }
        assertThat(tableCount).isGreaterThan(4 * TINY.partitionCount());
        assertThat(groupCount).isEqualTo(run(groupBy, rows, rows.rowCount(), "").size());
    }

    @Test
    void piecesThatShrinkAreAbsorbedAndNotSpilled() {
        Block block = Answers.blocks("SELECT number % 2000 FROM numbers(64000)", machine.context("")).getFirst();
        Batch rows = batchOf(block);
        GroupBy groupBy = new GroupBy(rows.layout().slots(), List.of());
        Thresholds late = new Thresholds(2, 6, 12, 1 << 20, 1 << 30, 1, 1);
        try (Aggregator aggregator = new Aggregator(groupBy, late,
                machine.context("max_bytes_before_external_group_by = 400000"))) {
            feed(aggregator, rows, 1000);
            assertThat(texts(groupBy, aggregator)).hasSize(2000);
        }
        assertThat(machine.spilledBytes()).isZero();
    }

    private static void assertEqual(List<List<String>> actual, List<List<String>> expected, List<GroupBy.Call> calls) {
        assertThat(actual).hasSameSizeAs(expected);
        Set<String> differing = new LinkedHashSet<>();
        for (int row = 0; row < actual.size(); row++) {
            assertThat(actual.get(row).getFirst()).isEqualTo(expected.get(row).getFirst());
            for (int c = 0; c < calls.size(); c++) {
                if (!actual.get(row).get(c + 1).equals(expected.get(row).get(c + 1))) {
                    differing.add(
                            calls.get(c).function().declaredType().text() + " " + calls.get(c).function().layout());
                }
            }
        }
        assertThat(differing).as("seed %d", SEED).isEmpty();
    }

    /** Every function that takes the arguments, and with combinators those whose states are merged. */
    private static List<AggregateFunction> functions(List<Bound.Slot> arguments) {
        List<DataType> types = arguments.stream().map(Bound.Slot::type).toList();
        List<AggregateFunction> functions = new ArrayList<>();
        for (String name : AggregateRegistry.builtIn().names()) {
            bind(name, types).ifPresent(functions::add);
            for (String suffix : SUFFIXES) {
                bind(name + suffix, types).filter(function -> function.division() != Division.ROWS)
                        .ifPresent(functions::add);
            }
        }
        return functions;
    }

    private static Optional<AggregateFunction> bind(String name, List<DataType> types) {
        boolean needsParameter = name.matches("(quantiles|histogram|windowFunnel|groupArray(Last|Sorted)).*");
        Argument parameter = name.startsWith("quantiles")
                ? new Argument(NumberType.FLOAT64, ColumnShapes.ofDoubles(NumberType.FLOAT64, new double[] {0.3}, 1))
                : new Argument(NumberType.UINT8, ColumnShapes.ofBytes(new byte[] {3}, 1));
        try {
            return Optional
                    .of(AggregateRegistry.builtIn().bind(name, needsParameter ? List.of(parameter) : List.of(), types));
        } catch (UserException e) {
            return Optional.empty(); // the function takes other arguments
        }
    }

    private Batch rows(String arguments) {
        return batchOf(Answers.blocks(ROWS.replace("%s", arguments), machine.context("")).getFirst());
    }

    private static Batch batchOf(Block block) {
        List<Bound.Slot> slots = IntStream.range(0, block.columns().size())
                .mapToObj(c -> new Bound.Slot(c, block.schema().field(c).type(), "c"))
                .toList();
        return new Batch(new Layout(slots), block.columns(), block.rowCount());
    }

    private List<List<String>> run(GroupBy groupBy, Batch rows, int rangeRows, String settings) {
        try (Aggregator aggregator = fed(groupBy, rows, rangeRows, machine.context(settings))) {
            return texts(groupBy, aggregator);
        }
    }

    private static Aggregator fed(GroupBy groupBy, Batch rows, int rangeRows, QueryContext context) {
        Aggregator aggregator = new Aggregator(groupBy, TINY, context);
        feed(aggregator, rows, rangeRows);
        return aggregator;
    }

    private static void feed(Aggregator aggregator, Batch rows, int rangeRows) {
        Iterator<Batch> ranges = IntStream.range(0, rows.rowCount() / rangeRows)
                .mapToObj(i -> rows.slice(i * rangeRows, (i + 1) * rangeRows))
                .iterator();
        aggregator.read(() -> ranges.hasNext() ? RowRange.of(List.of(ranges.next())) : null, Long.MAX_VALUE);
    }

    private static List<List<String>> texts(GroupBy groupBy, Aggregator aggregator) {
        List<ValueText> writers = Stream
                .concat(groupBy.keyTypes().stream(), groupBy.calls().stream().map(call -> call.function().type()))
                .map(type -> new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC)))
                .toList();
        List<List<String>> texts = new ArrayList<>();
        ByteSink out = new ByteSink(64);
        for (GroupRows groups = aggregator.next(); groups != null; groups = aggregator.next()) {
            for (int row = 0; row < groups.rowCount(); row++) {
                List<String> values = new ArrayList<>();
                for (int c = 0; c < writers.size(); c++) {
                    out.clear();
                    if (!groups.columns().get(c).isNull(row)) {
                        writers.get(c).write(groups.columns().get(c), row, out);
                    }
                    values.add(out.copyString());
                }
                texts.add(values);
            }
        }
        return texts;
    }

    private static List<List<String>> sorted(List<List<String>> rows) {
        return rows.stream().sorted(Comparator.comparing(List::getFirst)).toList();
    }
}
