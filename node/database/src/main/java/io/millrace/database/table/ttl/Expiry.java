package io.millrace.database.table.ttl;

import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When rows expire by one TTL expression. Immutable. */
final class Expiry {

    /** Of rows that fail the WHERE and, as in ClickHouse, of rows whose expression is zero. */
    static final long NEVER = Long.MAX_VALUE;

    /** Adding months or days can turn the order of two times, by less than this. */
    private static final long DISORDER_SECONDS = Duration.ofHours(26).toSeconds();
    private static final Set<String> CONVERSIONS = Set.of("toDate", "toDate32", "toDateTime", "toDateTime64",
            "toStartOfDay", "toStartOfHour");

    private final CompiledExpressions time;
    private final CompiledExpressions condition;
    private final boolean isDate;
    private final ZoneId zone;
    /** The time column that the expression rises with, if it is that simple. */
    private final @Nullable TableColumn risesWith;

    /** @throws UserException what is wrong with the expressions */
    Expiry(Expression expression, @Nullable Expression where, TableLayout layout, Supplier<QueryContext> contexts) {
        requireDeterministic(expression);
        CompiledExpressions written = CompiledExpressions.compile(List.of(expression), layout.schema(), contexts);
        if (written.requiredColumns().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "TTL expression " + SqlText.format(expression) + " uses no column of the table");
        }
        DataType type = written.fields().getFirst().type();
        if (!(type instanceof TimeType)) {
            throw new UserException(ErrorCode.BAD_TTL_EXPRESSION,
                    "TTL expression " + SqlText.format(expression) + " has type " + type.text()
                            + ", but must be Date, Date32, DateTime or DateTime64");
        }
        Expression yes = doesNotWrap(expression);
        Expression holds = where == null ? yes
                : Expression.FunctionCall.of("if", where, yes, Literal.IntegerLiteral.of(0));
        requireDeterministic(holds);
        this.time = CompiledExpressions.compile(List.of(expression), List.of(NumberType.INT64), layout.schema(),
                contexts);
        this.condition = CompiledExpressions.compile(List.of(holds), List.of(NumberType.UINT8), layout.schema(),
                contexts);
        this.isDate = type instanceof DateType;
        this.zone = contexts.get().serverZone();
        this.risesWith = risesWith(expression, layout);
    }

    /** A condition that is false where a time plus an interval passes the end of its type, and so lands before that time. */
    private static Expression doesNotWrap(Expression expression) {
        if (expression instanceof Expression.FunctionCall sum && sum.name().equals("plus")
                && sum.arguments().getLast() instanceof Expression.FunctionCall interval
                && interval.name().startsWith("toInterval")) {
            Expression amount = Expression.FunctionCall.of("toInt64", interval.arguments().getFirst());
            return Expression.FunctionCall.of("or",
                    Expression.FunctionCall.of("lessOrEquals", amount, Literal.IntegerLiteral.of(0)),
                    Expression.FunctionCall.of("greaterOrEquals", sum, sum.arguments().getFirst()));
        }
        return Literal.IntegerLiteral.of(1);
    }

    /** Every replica must come to the same rows, at any time. */
    static void requireDeterministic(Expression expression) {
        ExpressionTraits.findNondeterministic(expression).ifPresent(call -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A TTL must be deterministic, but it depends on " + SqlText.format(call));
        });
        if (ExpressionTraits.parts(expression).anyMatch(Expression.Subquery.class::isInstance)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A subquery in a TTL is not supported");
        }
    }

    private static @Nullable TableColumn risesWith(Expression expression, TableLayout layout) {
        if (expression instanceof Expression.Identifier name) {
            TableColumn column = layout.column(name.joined());
            return column != null && column.type() instanceof TimeType ? column : null;
        }
        return expression instanceof Expression.FunctionCall call
                && (call.name().equals("plus") || CONVERSIONS.contains(call.name()))
                && call.arguments()
                        .stream()
                        .skip(1)
                        .flatMap(ExpressionTraits::parts)
                        .noneMatch(Expression.Identifier.class::isInstance)
                                ? risesWith(call.arguments().getFirst(), layout)
                                : null;
    }

    Stream<String> requiredColumns() {
        return Stream.concat(time.requiredColumns().stream(), condition.requiredColumns().stream());
    }

    /** For each row, the time from which it is expired. */
    long[] of(Block block) {
        long[] times = times(block);
        ByteColumn holds = (ByteColumn) condition.apply(block).getFirst();
        for (int row = 0; row < times.length; row++) {
            if (times[row] == 0 || holds.valueAt(row) == 0) {
                times[row] = NEVER;
            }
        }
        return times;
    }

    private long[] times(Block block) {
        LongColumn values = (LongColumn) time.apply(block).getFirst();
        long[] times = Arrays.copyOfRange(values.values(), values.offset(), values.offset() + block.rowCount());
        for (int row = 0; isDate && row < times.length; row++) {
            long day = values.valueAt(row);
            if (row > 0 && day == values.valueAt(row - 1)) {
                times[row] = times[row - 1];
            } else if (day != 0) {
                times[row] = LocalDate.ofEpochDay(day).atStartOfDay(zone).toEpochSecond();
            }
        }
        return times;
    }

    /** The time from which all these rows are expired. Rows whose expression is zero do not count, and give zero. */
    long lastOf(Block block) {
        long[] times = times(block);
        ByteColumn holds = (ByteColumn) condition.apply(block).getFirst();
        return IntStream.range(0, times.length)
                .mapToLong(row -> holds.valueAt(row) == 0 ? NEVER : times[row])
                .max()
                .orElse(0);
    }

    /** A time before which no row of the part expires, from its statistics. */
    long notBefore(StoredPart part) {
        return endsOf(part).map(ends -> Arrays.stream(times(ends)).min().orElse(NEVER) - DISORDER_SECONDS)
                .orElse(Long.MIN_VALUE);
    }

    /** The least and greatest values of the part, or else of its granules, if the expression rises with them. */
    Optional<Block> endsOf(StoredPart part) {
        if (risesWith == null) {
            return Optional.empty();
        }
        // The greatest values too: they wrap around at the end of their type.
        Column ends = part.statistics().bounds(risesWith, new ChunkDecoder());
        if (ends == null) {
            Column least = risesWith.boundsIn(part.manifest(), false);
            Column greatest = risesWith.boundsIn(part.manifest(), true);
            if (least == null || greatest == null) {
                return Optional.empty();
            }
            ends = Columns.concat(risesWith.type(), List.of(least, greatest));
        }
        Schema schema = new Schema(List.of(new Field(risesWith.name(), risesWith.type())));
        return Optional.of(new Block(schema, List.of(ends), ends.rowCount()));
    }
}
