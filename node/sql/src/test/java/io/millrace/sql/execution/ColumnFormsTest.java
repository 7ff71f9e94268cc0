package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Constants and coded strings take shorter ways through functions, and must give the same answers. */
class ColumnFormsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final Block WORDS = Blocks.of("SELECT arrayJoin(['', '7', '12', '12', 'x', 'Grüße']) AS s");

    private final Random random = new Random(SEED);

    private static List<String> evaluate(Block block, List<String> expressions) {
        CompiledExpressions compiled = CompiledExpressions.compile(
                expressions.stream().map(SqlParser::parseExpression).toList(), block.schema(),
                () -> QueryContext.builder(Principal.NODE).build());
        return Blocks.text(new Block(new Schema(compiled.fields()), compiled.apply(block), block.rowCount()));
    }

    private static Block block(Column strings) {
        return new Block(WORDS.schema(), List.of(strings), strings.rowCount());
    }

    private DictionaryColumn coded(int firstEntry, int endEntryExclusive) {
        return new DictionaryColumn(WORDS.column(0), false, random.ints(43, firstEntry, endEntryExclusive).toArray(), 3,
                40);
    }

    @Test
    void codedStringsGiveWhatPlainOnesGive() {
        List<String> expressions = List.of("s", "s != ''", "'12' = s", "s < '7'", "length(s)", "lower(upper(s))",
                "s IN ('7', 'x')", "upper(s) NOT IN ('X')", "s LIKE '%2'", "concat(s, '-', s)", "splitByChar('2', s)",
                "toLowCardinality(s)", "nullIf(s, '12')", "if(s = '', 'none', s)", "if(s = '7', toUInt8(s), 0)",
                "arrayMap(x -> concat(x, s), ['a', 'b'])", "toFixedString(s, 8)");
        for (int round = 0; round < 5; round++) {
            DictionaryColumn coded = coded(round, 6);

            assertThat(evaluate(block(coded), expressions)).as("seed %d", SEED)
                    .isEqualTo(evaluate(block(coded.copyFlat()), expressions));
        }
    }

    @Test
    void onlyEntriesThatARowHasCanFail() {
        assertThat(evaluate(block(coded(1, 4)), List.of("toUInt8(s)"))).containsOnly("7", "12");
        assertThatThrownBy(() -> evaluate(block(coded(1, 5)), List.of("toUInt8(s)"))).isInstanceOf(UserException.class)
                .hasMessageContaining("x");
    }

    @Test
    void longIntegersCompareWithConstantsByValue() {
        List<BigInteger> edges = Stream.of(BigInteger.ZERO, BigInteger.TWO.pow(63), BigInteger.TWO.pow(63).negate(),
                BigInteger.TWO.pow(64), BigInteger.valueOf(random.nextLong()))
                .flatMap(edge -> Stream.of(edge.subtract(BigInteger.ONE), edge, edge.add(BigInteger.ONE)))
                .toList();
        for (String type : List.of("Int64", "UInt64")) {
            List<BigInteger> values = edges.stream().filter(value -> fits(type, value)).toList();
            Block block = Blocks.of(values.stream()
                    .map(value -> "to" + type + "('" + value + "')")
                    .collect(Collectors.joining(", ", "SELECT arrayJoin([", "]) AS x")));
            for (String other : List.of("Int64", "UInt64")) {
                edges.stream().filter(value -> fits(other, value)).forEach(constant -> {
                    String text = "to" + other + "('" + constant + "')";
                    List<String> comparisons = Stream.of("x = $", "x != $", "x < $", "x <= $", "$ < x", "$ <= x")
                            .map(each -> each.replace("$", text))
                            .toList();

                    assertThat(evaluate(block, comparisons)).as("seed %d: %s and %s", SEED, type, text)
                            .isEqualTo(values.stream().map(value -> outcomes(value.compareTo(constant))).toList());
                });
            }
        }
    }

    private static boolean fits(String type, BigInteger value) {
        return type.equals("Int64") ? value.bitLength() < 64 : value.signum() >= 0 && value.bitLength() <= 64;
    }

    private static String outcomes(int order) {
        boolean[] holds = {order == 0, order != 0, order < 0, order <= 0, order > 0, order >= 0};
        return IntStream.range(0, holds.length).mapToObj(i -> holds[i] ? "1" : "0").collect(Collectors.joining("|"));
    }
}
