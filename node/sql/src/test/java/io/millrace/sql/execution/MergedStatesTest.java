package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.aggregate.registry.BuiltInStateFunctions;
import io.millrace.sql.aggregate.registry.StateMerger;
import io.millrace.sql.function.Kernels;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.string.StringType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** For every aggregate function and combinator, the whole equals its merged pieces. */
class MergedStatesTest {
    private static final int ROWS = 60;
    /** The last group has no rows. */
    private static final int GROUPS = 4;
    private static final int[] CUTS = {0, 2, 2, 25, ROWS};
    private static final List<String> SUFFIXES = List.of("", "If", "Distinct", "Array", "OrNull", "OrDefault",
            "ForEach", "Map", "Resample", "ArgMin", "ArgMax", "ArrayIf", "OrNullForEach", "ArrayMap");
    private static final List<List<String>> PARAMETERS = List.of(List.of(), List.of("3"), List.of("0.1"),
            List.of("0.1", "0.9"));
    /** A histogram merges exactly only if it has a bin for each value. */
    private static final Map<String, List<List<String>>> OWN_PARAMETERS = Map.of("histogram", List.of(List.of("40")),
            "sequenceMatch", List.of(List.of("'(?1)(?t>1)(?2)'")), "sequenceCount", List.of(List.of("'(?1)(?2)'")));
    private static final List<Block> EVENTS = blocks("x, y = 1, y = 2", "x, y = 1, y = 2, y", "[x], [y = 1], [y = 2]",
            "[x], [y = 1], [y = 2], y");
    /** deltaSumTimestamp needs rows in the order of their times. */
    private static final List<Block> IN_ORDER = blocks("x, number", "x / 4, number, y", "[x], [number]",
            "[x], [number], y");
    private static final Map<String, List<Block>> OWN_ARGUMENTS = Map.of("sequenceMatch", EVENTS, "sequenceCount",
            EVENTS, "windowFunnel", EVENTS, "deltaSumTimestamp", IN_ORDER);
    private static final List<Block> ARGUMENTS = blocks("x", "x / 4 - 1", "toString(x)", "nullIf(x, 3)",
            "toDecimal128(x - 5, 2)", "toInt256(x - 5)",
            "toDate(x)", "(x, [toString(y)])", "x, y", "toString(x), nullIf(y, 1)", "x, y, y", "[x, y]",
            "range(y), range(y)", "[x], y", "[x], [y], y", "[[x]], [[y]]", "[[x]], [[y]], y", "[nullIf(x, 3)]",
            "map(y, x)", "map(toString(y), [x])");

    private static List<Block> blocks(String... lists) {
        return Stream.of(lists)
                .map(arguments -> Blocks.of("WITH toUInt8(number * 7 % 11) AS x, toUInt8(number % 5) AS y SELECT "
                        + arguments + " FROM numbers(" + ROWS + ")"))
                .toList();

    }

    /** groupBitmapOr and its like have no states of their own. */
    static List<String> names() {
        return AggregateRegistry.builtIn().names().stream().filter(name -> !name.matches("groupBitmap.+")).toList();
    }

    @ParameterizedTest
    @MethodSource("names")
    void theWholeEqualsItsMergedPieces(String name) {
        Set<String> checked = new HashSet<>();
        Set<List<String>> fitting = new LinkedHashSet<>();
        for (String suffix : SUFFIXES) {
            for (List<String> own : suffix.isEmpty() ? OWN_PARAMETERS.getOrDefault(name, PARAMETERS)
                    : List.copyOf(fitting).subList(0, 1)) {
                AggregateName function = new AggregateName(name + suffix,
                        suffix.equals("Resample") ? Stream.concat(own.stream(), Stream.of("1", "4", "2")).toList()
                                : own);
                for (Block rows : OWN_ARGUMENTS.getOrDefault(name, ARGUMENTS)) {
                    stateType(function, rows)
                            .ifPresent(type -> { check(type, rows); checked.add(suffix); fitting.add(own); });
                }
            }
        }
        assertThat(checked).containsAll(SUFFIXES.stream().filter(suffix -> !suffix.endsWith("Map")).toList());
    }

    private static Optional<StateType> stateType(AggregateName function, Block rows) {
        try {
            return Optional.of(new BuiltInStateFunctions().stateType(function,
                    rows.schema().fields().stream().map(Field::type).toList()));
        } catch (UserException e) {
            return Optional.empty(); // the function takes other arguments
        }
    }

    private static void check(StateType type, Block rows) {
        AggregateFunction function = AggregateRegistry.builtIn().bind(type.function(), type.arguments());
        Accumulator merged = function.newAccumulator();
        List<Column> states = new ArrayList<>();
        int[] reversed = IntStream.range(0, GROUPS).map(g -> GROUPS - 1 - g).toArray();
        for (int i = 1; i < CUTS.length; i++) {
            Accumulator piece = fed(function, rows, CUTS[i - 1], CUTS[i], row -> reversed[row % 3]);
            mergeAll(merged, piece, reversed);
            states.add(piece.states(GROUPS));
        }
        Column written = Casts.of(StringType.STRING, type, ZoneOffset.UTC).apply(Columns.concat(type, states));
        int[] groups = IntStream.range(0, written.rowCount()).map(row -> reversed[row % GROUPS]).toArray();
        Column mergedStates = StateMerger.of(type).orElseThrow().merge(written, groups, GROUPS);
        Accumulator read = function.newAccumulator();
        read.addStates(mergedStates, ColumnShapes.sequence(GROUPS), GROUPS, GROUPS);

        String whole = text(function, fed(function, rows, 0, ROWS, row -> row % 3));
        assertThat(text(function, merged)).as("merged %s", type.text()).isEqualTo(whole);
        assertThat(text(function, read)).as("through bytes %s", type.text()).isEqualTo(whole);
        assertThat(DataTypes.parse(type.text())).isEqualTo(type);
        checkDamaged(type, ((StringColumn) mergedStates).copyBytesAt(0));
    }

    /** A cut state is refused. A changed one is refused, or else it merges into a valid state. */
    private static void checkDamaged(StateType type, byte[] state) {
        Random random = new Random(type.text().hashCode());
        assertThat(isAccepted(type, Arrays.copyOf(state, random.nextInt(state.length)))).as("cut %s", type.text())
                .isFalse();
        for (int i = 0; i < 3; i++) {
            byte[] changed = state.clone();
            changed[random.nextInt(i == 0 ? Math.min(12, state.length) : state.length)] = (byte) random.nextInt();
            if (isAccepted(type, changed)) {
                StringColumnBuilder both = new StringColumnBuilder(2);
                both.append(changed);
                both.append(state);
                StringColumn merged = (StringColumn) StateMerger.of(type)
                        .orElseThrow()
                        .merge(both.build(), new int[2], 1);
                assertThat(isAccepted(type, merged.copyBytesAt(0))).as("merged with a changed %s", type.text())
                        .isTrue();
            }
        }
    }

    private static boolean isAccepted(StateType type, byte[] state) {
        try {
            return type.format()
                    .newChecker(type.sentVersion())
                    .append(state, 0, state.length, type.newBuilder(1)) == state.length;
        } catch (ParseFailure e) {
            return false;
        }
    }

    private static Accumulator fed(AggregateFunction function, Block rows, int from, int end,
            IntUnaryOperator groupOf) {
        Accumulator accumulator = function.newAccumulator();
        accumulator.add(rows.slice(from, end).columns().toArray(Column[]::new),
                IntStream.range(from, end).map(groupOf).toArray(), end - from, GROUPS);
        return accumulator;
    }

    @Test
    void aPlainDigestStaysSmallAndClose() {
        Block rows = new Block(new Schema(List.of(new Field("x", NumberType.UINT64))),
                List.of(Kernels.longs(NumberType.UINT64, 200_000, row -> row)), 200_000);
        AggregateFunction function = AggregateRegistry.builtIn()
                .bind("quantileTDigest", List.of(), List.of(NumberType.UINT64));
        Accumulator whole = function.newAccumulator();
        int[] groups = ColumnShapes.sequence(GROUPS);
        whole.addStates(fed(function, rows, 0, 30_000, row -> 0).states(GROUPS), groups, GROUPS, GROUPS);
        mergeAll(whole, fed(function, rows, 30_000, 60_000, row -> 0), groups);
        mergeAll(whole, fed(function, rows, 60_000, 130_000, row -> 0), groups);
        whole.addStates(fed(function, rows, 130_000, 200_000, row -> 0).states(GROUPS), groups, GROUPS, GROUPS);
        assertThat(whole.sizeBytes(GROUPS)).isLessThan(100_000);
        assertThat(DoubleInput.of(whole.result(GROUPS), function.type()).at(0)).isBetween(99_000.0, 101_000.0);
    }

    /** Merges each group {@code g} of {@code other} into {@code groups[g]}. */
    private static void mergeAll(Accumulator into, Accumulator other, int[] groups) {
        into.reserve(GROUPS);
        other.reserve(groups.length);
        for (int g = 0; g < groups.length; g++) {
            into.merge(groups[g], other, g);
        }
    }

    /** With long fractions rounded: their last digits depend on the order of additions. */
    private static String text(AggregateFunction function, Accumulator accumulator) {
        Block result = new Block(new Schema(List.of(new Field("x", function.type()))),
                List.of(accumulator.result(GROUPS)), GROUPS);
        return Pattern.compile("-?\\d+\\.\\d{10,}(e-\\d+)?")
                .matcher(Blocks.text(result).toString())
                .replaceAll(m -> new BigDecimal(m.group()).setScale(9, RoundingMode.HALF_EVEN)
                        .stripTrailingZeros()
                        .toPlainString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        uniq%s | number | 200000 | 262200
        uniqCombined%s(14) | number | 200000 | 32800
        quantile%s | number | 100000 | 65600
        quantileTDigest%s | number | 100000 | 16400
        quantileTiming%s | number / 10 | 10000 | 22700
        quantileBFloat16%s | number | 100000 | 16000
        quantileDD%s(0.01) | number | 100000 | 6000
        quantileDeterministic%s | number, number | 100000 | 98400
        topK%s(1) | if(number > 150000 AND number % 9 = 0, 777, number) | 777 | 2600
        """)
    void statesOfApproximateFunctionsStaySmallAndClose(String function, String arguments, double expected,
            int maxBytes) {
        Block answer = Blocks.of("SELECT length(toString(" + function.replace("%s", "MergeState")
                + "(s) AS m)), finalizeAggregation(m) FROM (SELECT " + function.replace("%s", "State") + "(" + arguments
                + ") AS s FROM numbers(200000) GROUP BY length(toString(number)))");
        assertThat(Integer.parseInt(Blocks.text(answer, 0, 0))).isLessThan(maxBytes);
        assertThat(Double.parseDouble(Blocks.text(answer, 1, 0).replaceAll("[\\[\\]]", ""))).isBetween(0.96 * expected,
                1.04 * expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        sum, UInt64 | number | 2 | 4
        sum, Decimal(30, 1) | number | 2 | 4
        max, LowCardinality(Nullable(String)) | nullIf(number, 3) | 2 | 1
        anyLast_respect_nulls, Nullable(UInt8) | nullIf(number, 3) | 2 | NULL
        groupArrayLastArray(1), Array(UInt8) | [number] | [2] | [3]
        sumMap, Tuple(k Array(UInt8), v Array(UInt64)) | ([1], [number]) | ([1],[2]) | ([1],[4])
        groupUniqArrayArrayMap, Map(LowCardinality(String), Array(UInt8)) | map('a', [1, number]) | {'a':[1,0,2]} | {'a':[1,3]}
        """)
    void simpleStatesMergeIntoTheirOwnType(String type, String value, String even, String odd) {
        Block rows = Blocks.of("SELECT CAST(" + value + " AS SimpleAggregateFunction(" + type + ")) FROM numbers(4)");
        Column merged = StateMerger.of(rows.schema().field(0).declaredType())
                .orElseThrow()
                .merge(rows.column(0), new int[] {0, 1, 0, 1}, 2);
        assertThat(merged).hasSameClassAs(rows.column(0));
        assertThat(Blocks.text(new Block(rows.schema(), List.of(merged), 2))).containsExactly(even, odd);
    }
}
