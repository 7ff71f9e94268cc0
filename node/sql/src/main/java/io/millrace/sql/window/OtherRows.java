package io.millrace.sql.window;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Signatures;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.util.function.IntToLongFunction;

/** Functions that read one other row of the partition. */
final class OtherRows {
    private OtherRows() {}

    static WindowFunction inPartition(WindowUse use, int direction) {
        use.require(use.frame() == null, "takes no frame. Use lagInFrame or leadInFrame");
        return shifted(use, WindowFrame.WHOLE, direction);
    }

    /** Arguments: value, offset, default. */
    static WindowFunction shifted(WindowUse use, WindowFrame frame, int direction) {
        int count = use.arguments().size();
        if (count < 1 || count > 3) {
            throw use.refusal(
                    count < 1 ? ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION : ErrorCode.TOO_MANY_ARGUMENTS_FOR_FUNCTION,
                    "takes 1 to 3 arguments, not " + count);
        }
        if (count > 1) {
            use.requireInteger(1);
        }
        DataType type = use.type(0);
        Conversion toDefault = count == 3 ? defaultConversion(use) : null;
        return new WindowFunction(type, frame, rows -> {
            IntToLongFunction offsets = count > 1 ? offsets(use, rows, 0) : _ -> 1;
            Column defaults = toDefault == null ? Columns.defaults(type, rows.rowCount())
                    : toDefault.apply(rows.arguments().get(2));
            return pick(type, rows, row -> row + direction * offsets.applyAsLong(row), defaults);
        });
    }

    private static Conversion defaultConversion(WindowUse use) {
        String problem = "needs a default that fits " + use.type(0).text() + ", not " + use.type(2).text();
        DataType common;
        try {
            common = Supertype.of(use.type(0), use.type(2));
        } catch (UserException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Window function " + use.name() + " " + problem, e);
        }
        // As in ClickHouse, decimals of one scale and width count as one type.
        use.require(common.equals(use.type(0)) || TypeTraits.plain(common) instanceof DecimalType wide
                && TypeTraits.plain(use.type(0)) instanceof DecimalType own && wide.scale() == own.scale()
                && wide.widthBytes() == own.widthBytes() && common.isNullable() == use.type(0).isNullable(), problem);
        return Casts.of(use.type(2), use.type(0), use.serverZone());
    }

    static WindowFunction nth(WindowUse use) {
        Signatures.count(use.name(), use.arguments(), 2, 2);
        use.requireInteger(1);
        DataType type = use.type(0);
        return new WindowFunction(type, use.frameOrDefault(), rows -> {
            IntToLongFunction places = offsets(use, rows, 1);
            return pick(type, rows, row -> rows.frames().start(row) + places.applyAsLong(row) - 1,
                    Columns.defaults(type, rows.rowCount()));
        });
    }

    private static IntToLongFunction offsets(WindowUse use, WindowRows rows, int least) {
        LongInput offsets = LongInput.of(rows.arguments().get(1), use.type(1));
        return row -> {
            if (offsets.at(row) < least) {
                throw use.refusal(ErrorCode.BAD_ARGUMENTS,
                        "needs an offset of at least " + least + ", not " + offsets.at(row));
            }
            return Math.min(offsets.at(row), WindowFrame.UNBOUNDED);
        };
    }

    private static Column pick(DataType type, WindowRows rows, IntToLongFunction source, Column defaults) {
        ColumnBuilder out = type.newBuilder(rows.rowCount());
        for (int row = 0; row < rows.rowCount(); row++) {
            long from = source.applyAsLong(row);
            if (from >= rows.frames().start(row) && from < rows.frames().end(row)) {
                out.appendFrom(rows.arguments().getFirst(), (int) from);
            } else {
                out.appendFrom(defaults, row);
            }
        }
        return out.build();
    }

    /** Arguments: value, time, and the interval that the rate is given for. */
    static WindowFunction derivative(WindowUse use) {
        Signatures.count(use.name(), use.arguments(), 2, 3);
        use.require(AggregateUse.isNumeric(use.type(0)), "needs a number as argument 1, not " + use.type(0).text());
        DataType time = use.type(1);
        use.require(time instanceof DateTimeType || time instanceof DateTime64Type,
                "needs a DateTime or DateTime64 as argument 2, not " + time.text());
        double intervalSeconds = use.arguments().size() == 3 ? use.arguments().get(2).number() : 1;
        double intervalTicks = intervalSeconds
                * (time instanceof DateTime64Type fine ? Math.pow(10, fine.precision()) : 1);
        Conversion toFloat = Casts.of(use.type(0), NumberType.FLOAT64, use.serverZone());
        return new WindowFunction(NumberType.FLOAT64, WindowFrame.WHOLE, rows -> {
            DoubleInput values = DoubleInput.of(toFloat.apply(rows.arguments().getFirst()), NumberType.FLOAT64);
            LongInput ticks = LongInput.of(rows.arguments().get(1), time);
            return Kernels.doubles(NumberType.FLOAT64, rows.rowCount(), row -> {
                long elapsed = row == rows.partitions().start(row) ? 0 : ticks.at(row) - ticks.at(row - 1);
                double rate = elapsed > 0 ? (values.at(row) - values.at(row - 1)) / (double) elapsed * intervalTicks
                        : 0;
                return rate > 0 ? rate : 0;
            });
        });
    }
}
