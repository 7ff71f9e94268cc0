package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OneValueTest {
    private static final int ROWS = 1024;
    private static final List<String> FUNCTIONS = List.of("toDate(t)", "toYear(t)", "toYYYYMM(t)", "toYYYYMMDD(t)",
            "toStartOfMonth(t)", "toStartOfQuarter(t)", "toStartOfYear(t)");

    private static CompiledExpressions compile(Block block, List<String> texts) {
        return CompiledExpressions.compile(texts.stream().map(SqlParser::parseExpression).toList(), block.schema(),
                () -> QueryContext.builder(Principal.NODE).build());
    }

    private static Block block(String type, Column times) {
        return new Block(new Schema(List.of(new Field("t", DataTypes.parse(type)))), List.of(times), times.rowCount());
    }

    private static IntColumn seconds(Random random, long from, long span) {
        int[] values = new int[ROWS];
        for (int i = 0; i < ROWS; i++) {
            values[i] = (int) Math.clamp(from + (long) (random.nextDouble() * span), 0L, 0xFFFF_FFFFL);
        }
        return new IntColumn(values, 0, ROWS);
    }

    private static ShortColumn days(Random random, int from, int span) {
        short[] values = new short[ROWS];
        for (int i = 0; i < ROWS; i++) {
            values[i] = (short) Math.min(from + random.nextInt(span), 0xFFFF);
        }
        return new ShortColumn(values, 0, ROWS);
    }

    /** How many of the functions were found to have one value; they have the one that every row has. */
    private static int constants(Block block) {
        CompiledExpressions expressions = compile(block, FUNCTIONS);
        List<Column> found = expressions.applyOrConstant(block);
        Schema schema = new Schema(expressions.fields());
        assertThat(Blocks.text(new Block(schema, found, ROWS)))
                .isEqualTo(Blocks.text(new Block(schema, expressions.apply(block), ROWS)));
        return (int) found.stream().filter(c -> c instanceof ConstColumn).count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTC", "America/New_York", "Asia/Kolkata", "Pacific/Apia", "Africa/Casablanca",
        "America/St_Johns"})
    void isWhatEveryRowHas(String zone) {
        Random random = new Random(5);
        int constants = 0;
        for (int i = 0; i < 30; i++) {
            long span = 1L << random.nextInt(33);
            constants += constants(block("DateTime('" + zone + "')", seconds(random, random.nextLong(1L << 32), span)));
        }
        for (long edge : new long[] {0, 0xFFFF_FFFFL - 5000}) {
            constants += constants(block("DateTime('" + zone + "')", seconds(random, edge, 5000)));
        }
        assertThat(constants).isGreaterThan(40);
    }

    /** At one minute past midnight of 1 November 2009 it became one past eleven of 31 October. */
    @Test
    void aClockThatIsPutBackToTheMonthBeforeMakesTwoPartitions() {
        long before = Instant.parse("2009-11-01T02:30:30Z").getEpochSecond();
        int[] values = new int[ROWS];
        for (int i = 0; i < ROWS; i++) {
            values[i] = (int) (before + 40L * i);
        }
        Block block = block("DateTime('America/St_Johns')", new IntColumn(values, 0, ROWS));
        CompiledExpressions month = compile(block, List.of("toYYYYMM(t)"));
        assertThat(Blocks.text(new Block(new Schema(month.fields()), month.apply(block), ROWS)))
                .contains("200910", "200911");
        assertThat(month.applyOrConstant(block)).noneMatch(c -> c instanceof ConstColumn);
    }

    @Test
    void isWhatEveryDayHas() {
        Random random = new Random(6);
        int constants = 0;
        for (int i = 0; i < 40; i++) {
            constants += constants(block("Date", days(random, random.nextInt(1 << 16), 1 << random.nextInt(17))));
        }
        assertThat(constants).isGreaterThan(40);
    }

    @Test
    void otherExpressionsAreComputedRowByRow() {
        Block block = block("DateTime('UTC')", seconds(new Random(7), 1_700_000_000L, 1));
        assertThat(compile(block, List.of("t", "toHour(t)", "toYYYYMM(t) + 1", "toYYYYMM(toDate(t))"))
                .applyOrConstant(block)).noneMatch(c -> c instanceof ConstColumn);
        assertThat(compile(block, List.of("toYYYYMM(t, 'Asia/Tokyo')")).applyOrConstant(block).getFirst())
                .isInstanceOf(ConstColumn.class);
    }
}
