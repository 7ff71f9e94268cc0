package io.millrace.sql.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.bulk.SampleColumns;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every way to feed an accumulator gives the same result. */
class AccumulatorTest {
    private static final List<String> INTEGERS = List.of("Int8", "UInt8", "Int16", "UInt16", "Int32", "UInt32", "Int64",
            "UInt64");
    private static final List<String> NUMBERS = Stream.concat(INTEGERS.stream(), Stream.of("Float32", "Float64",
            "Int128", "Decimal(9, 2)", "Decimal(18, 2)", "Nullable(Int16)", "LowCardinality(Nullable(UInt32))"))
            .toList();
    private static final List<String> VALUES = Stream.concat(NUMBERS.stream(), Stream.of("String", "String", "DateTime",
            "Nullable(String)", "LowCardinality(String)", "LowCardinality(Nullable(String))", "UUID", "Array(UInt8)"))
            .toList();
    private static final List<String> CONDITIONS = List.of("UInt8", "Nullable(UInt8)");
    private static final int BATCH_COUNT = 3;

    /** For each argument, the types to choose from. */
    private record Call(String name, List<List<String>> arguments) {}

    private static final List<Call> CALLS = Stream.of(
            calls(List.of(NUMBERS), "sum", "avg", "sumCount", "sumOrNull", "quantileExact", "sumState", "avgState"),
            calls(List.of(VALUES), "count", "min", "max", "any", "anyLast", "any_respect_nulls", "uniq", "uniqState",
                    "minState", "maxState"),
            calls(List.of(VALUES, VALUES), "argMin", "argMax", "uniqExact"),
            calls(List.of(NUMBERS, CONDITIONS), "sumIf", "avgIf"),
            calls(List.of(VALUES, CONDITIONS), "countIf", "maxIf", "uniqIf")).flatMap(calls -> calls).toList();

    private static Stream<Call> calls(List<List<String>> arguments, String... names) {
        return Stream.of(names).map(name -> new Call(name, arguments));
    }

    @Test
    void batchesInAnyFormAndMergesGiveWhatSingleRowsGive() {
        for (int seed = 0; seed < 25 * CALLS.size(); seed++) {
            Random random = new Random(seed * 7919L);
            Call call = CALLS.get(seed % CALLS.size());
            List<DataType> types = call.arguments()
                    .stream()
                    .map(names -> DataTypes.parse(names.get(random.nextInt(names.size()))))
                    .toList();
            AggregateFunction function = AggregateRegistry.builtIn().bind(call.name(), List.of(), types);
            SampleColumns columns = new SampleColumns(random, random.nextBoolean() ? 4 : 300);
            int groupCount = new int[] {1, 3, 90}[random.nextInt(3)];
            Accumulator byRow = function.newAccumulator();
            Accumulator byBatch = function.newAccumulator();
            Accumulator merged = function.newAccumulator();
            for (int batch = 0; batch < BATCH_COUNT; batch++) {
                int rowCount = random.nextInt(4) * 40;
                Column[] arguments = types.stream().map(t -> columns.inAnyForm(t, rowCount)).toArray(Column[]::new);
                int[] groups = random.ints(rowCount, 0, groupCount).toArray();
                if (batch == 1) {
                    Arrays.fill(groups, groupCount - 1);
                    byBatch.addToGroup(arguments, groupCount - 1, rowCount);
                } else {
                    byBatch.add(arguments, groups, rowCount, groupCount);
                }
                addRowByRow(arguments, groups, groupCount, byRow);
                // Its groups are in reverse order.
                Accumulator part = function.newAccumulator();
                part.add(arguments, IntStream.of(groups).map(g -> groupCount - 1 - g).toArray(), rowCount, groupCount);
                merged.mergeAll(part, IntStream.range(0, groupCount).map(g -> groupCount - 1 - g).toArray(),
                        ColumnShapes.sequence(groupCount), groupCount, groupCount);
            }
            String what = "seed " + seed + ": " + call.name() + types;
            assertThat(results(byBatch, groupCount)).as(what).isEqualTo(results(byRow, groupCount));
            assertThat(results(merged, groupCount)).as(what).isEqualTo(results(byRow, groupCount));
        }
    }

    /** With a group to spare, so that the path for one group is not taken. */
    private static void addRowByRow(Column[] arguments, int[] groups, int groupCount, Accumulator to) {
        List<Column> flat = Stream.of(arguments).map(ColumnShapes::flat).toList();
        for (int row = 0; row < groups.length; row++) {
            int[] one = {row};
            to.add(flat.stream().map(column -> column.gather(one, 1)).toArray(Column[]::new), new int[] {groups[row]},
                    1,
                    groupCount + 1);
        }
    }

    private static List<Object> results(Accumulator accumulator, int groupCount) {
        Column result = accumulator.result(groupCount);
        return IntStream.range(0, groupCount).mapToObj(g -> SampleColumns.valueAt(result, g)).toList();
    }

    @Test
    void integersOfEachWidthAndSignGiveWhatBigIntegersGive() {
        Random random = new Random(3);
        for (int round = 0; round < 10 * INTEGERS.size(); round++) {
            DataType type = DataTypes.parse(INTEGERS.get(round % INTEGERS.size()));
            Column column = ColumnShapes.ofLongs(type, random.longs(100).toArray(), 100);
            boolean isSigned = type.shape().isSigned();
            List<BigInteger> values = IntStream.range(0, 100)
                    .mapToLong(row -> Cells.integer(column, row, isSigned))
                    .mapToObj(v -> new BigInteger(isSigned ? Long.toString(v) : Long.toUnsignedString(v)))
                    .toList();
            BigInteger sum = values.stream().reduce(BigInteger.ZERO, BigInteger::add);
            int groupCount = new int[] {1, 2, 200}[round % 3];

            assertThat(((LongColumn) resultOf("sum", type, column, groupCount)).valueAt(0)).isEqualTo(sum.longValue());
            assertThat(((DoubleColumn) resultOf("avg", type, column, groupCount)).valueAt(0))
                    .isEqualTo(sum.doubleValue() / 100);
            assertThat(Cells.integer(resultOf("min", type, column, groupCount), 0, isSigned))
                    .isEqualTo(Collections.min(values).longValue());
            assertThat(Cells.integer(resultOf("max", type, column, groupCount), 0, isSigned))
                    .isEqualTo(Collections.max(values).longValue());
        }
    }

    private static Column resultOf(String name, DataType type, Column column, int groupCount) {
        Accumulator accumulator = AggregateRegistry.builtIn().bind(name, List.of(), List.of(type)).newAccumulator();
        accumulator.add(new Column[] {column}, new int[column.rowCount()], column.rowCount(), groupCount);
        return accumulator.result(1);
    }
}
