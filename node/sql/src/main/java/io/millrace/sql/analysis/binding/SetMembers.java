package io.millrace.sql.analysis.binding;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.cast.TextCasts;
import io.millrace.values.column.Column;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneId;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the members of a set into values of the type on the left of IN, so that rows and indexes are searched without a cast. A member
 * that equals no value of that type is left out: 300 for a UInt8, noon for a Date, or a text that cannot be read. Immutable.
 */
final class SetMembers {
    private final DataType from;
    private final DataType to;
    private final ZoneId zone;
    /** Of a member and what it has become; null if {@code =} refuses the types. */
    private final @Nullable Resolved equality;

    /** Both types are without Nullable and LowCardinality. */
    SetMembers(DataType from, DataType to, FunctionContext context) {
        this.from = from;
        this.to = to;
        this.zone = context.serverZone();
        this.equality = from.equals(to) ? null : equality(from, to, context);
    }

    private static @Nullable Resolved equality(DataType from, DataType to, FunctionContext context) {
        // NaN is in a set that has it.
        String function = NumberRules.isFloating(from) && NumberRules.isFloating(to) ? "isNotDistinctFrom" : "equals";
        try {
            Resolved equality = FunctionBinder.bind(function, List.of(new Argument(from, null), new Argument(to, null)),
                    context);
            // Arrays and tuples are refused only when they are compared.
            Column _ = equality.kernel().apply(new Column[] {from.newBuilder(0).build(), to.newBuilder(0).build()}, 0);
            return equality;
        } catch (UserException _) {
            return null;
        }
    }

    /** Whether the types differ, and {@code =} takes them. */
    boolean isComparable() {
        return equality != null;
    }

    /**
     * @param members without NULL
     * @param leftOut gets the rows whose results mean nothing
     */
    Column convert(Column members, BitSet leftOut) {
        if (from.equals(to)) {
            return members;
        }
        if (members.rowCount() == 0) {
            return to.newBuilder(0).build();
        }
        if (NumberRules.isFloating(from) && to instanceof DecimalType) {
            // By its digits: a cast would cut 0.29, which is a little less, to 0.28.
            Conversion print = Casts.of(from, StringType.STRING, zone);
            Conversion parse = TextCasts.fromTextOrDefault(to, zone, true, true);
            return cast(members, 0, column -> parse.apply(print.apply(column)), leftOut);
        }
        // Names of Enums and the zone of a midnight are those of the common type. Numbers need no such step.
        DataType common = from instanceof EnumType || TimeType.isTime(from)
                ? Supertype.findToCompare(from, to).orElse(from)
                : from;
        Conversion toCommon = Casts.of(from, common, zone);
        if (StringType.isStringLike(common) && to.canBeNullable() && to != StringType.STRING) {
            return read(Columns.full(toCommon.apply(members)), common, leftOut);
        }
        Conversion onward = Casts.of(common, to, zone);
        return cast(members, 0, column -> onward.apply(toCommon.apply(column)), leftOut);
    }

    private Column read(Column texts, DataType type, BitSet leftOut) {
        Column given = to instanceof FixedStringType ? Casts.of(type, StringType.STRING, zone).apply(texts) : texts;
        Column values = TextCasts.fromTextOrNull(new NullableType(to), zone, true, true).apply(given);
        IntStream.range(0, values.rowCount()).filter(values::isNull).forEach(leftOut::set);
        Column plain = ColumnShapes.withoutNulls(values);
        if (to instanceof EnumType) { // its reader also takes digits, which are no name
            RowComparator names = RowComparator.of(StringType.STRING,
                    Casts.of(type, StringType.STRING, zone).apply(texts),
                    Casts.of(to, StringType.STRING, zone).apply(plain));
            IntStream.range(0, plain.rowCount()).filter(row -> names.compare(row, row) != 0).forEach(leftOut::set);
        }
        return plain;
    }

    /** Finds the members that the conversion refuses, by bisection. */
    private Column cast(Column members, int firstRow, Conversion conversion, BitSet leftOut) {
        int count = members.rowCount();
        try {
            Column values = Columns.full(conversion.apply(members));
            if (equality != null) {
                byte[] truths = LogicFunctions.truths(equality.kernel().apply(new Column[] {members, values}, count),
                        equality.type(), count);
                IntStream.range(0, count).filter(row -> truths[row] != 1).forEach(row -> leftOut.set(firstRow + row));
            }
            return values;
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            if (count == 1) {
                leftOut.set(firstRow);
                return Columns.defaults(to, 1).single();
            }
            return Columns.concat(to, List.of(cast(members.slice(0, count / 2), firstRow, conversion, leftOut),
                    cast(members.slice(count / 2, count), firstRow + count / 2, conversion, leftOut)));
        }
    }
}
