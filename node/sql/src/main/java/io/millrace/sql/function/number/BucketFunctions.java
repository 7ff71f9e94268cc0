package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;

/** Puts values into buckets or between bounds. */
public final class BucketFunctions implements FunctionFamily {
    private static final long[] DURATIONS = {0, 1, 10, 30, 60, 120, 180, 240, 300, 600, 1200, 1800, 3600, 7200, 18_000,
        36_000};
    private static final long[] AGES = {17, 18, 25, 35, 45, 55};

    @Override
    public void register(FunctionRegistry.Registration r) {
        fixed(r, "roundDuration", NumberType.UINT16, DURATIONS);
        fixed(r, "roundAge", NumberType.UINT8, AGES);
        r.add("roundDown", takes(NUMBER, Takes.arrayOf(NUMBER)), BucketFunctions::roundDown);
        r.add("widthBucket", takes(NUMBER, NUMBER, NUMBER, INTEGER.and(type -> !TypeTraits.isSigned(type))), (a, c) -> {
            NumberType type = NumberRules.integer(false,
                    Math.min(Long.BYTES, 2 * TypeTraits.widthBytes(a.getLast().type())));
            return new Resolved(type, (columns, n) -> {
                DoubleInput[] in = Kernels.numbers(columns, a);
                return Kernels.longs(type, n,
                        row -> bucket(in[0].at(row), in[1].at(row), in[2].at(row), in[3].at(row)));
            });
        }, Trait.MAY_THROW);
        r.add("clamp", takes(ANYTHING, ANYTHING, ANYTHING), (a, c) -> {
            DataType type = Supertype.of(a.stream().map(Argument::type).toList());
            return ArgumentCasts
                    .casting(any -> type, (cast, context) -> new Resolved(type, (columns, n) -> clamp(type,
                            Columns.full(columns[0]), Columns.full(columns[1]), Columns.full(columns[2]))))
                    .resolve(a, c);
        }, Trait.MAY_THROW);
    }

    /** Values below 1 give 0. */
    private static void fixed(FunctionRegistry.Registration r, String name, NumberType type, long[] bounds) {
        r.add(name, takes(NUMBER), (a, c) -> new Resolved(type, (columns, n) -> {
            DoubleInput in = Kernels.numbers(columns, a)[0];
            return Kernels.longs(type, n, row -> {
                int at = Arrays.binarySearch(bounds, (long) in.at(row));
                return in.at(row) < 1 ? 0 : bounds[at >= 0 ? at : Math.max(0, -at - 2)];
            });
        }));
    }

    private static Resolved roundDown(List<Argument> a, FunctionContext c) {
        Column given = a.get(1).constant();
        if (given == null || ColumnShapes.compact(given).lengthAt(0) == 0) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "The bounds of function roundDown must be a constant array that is not empty");
        }
        DataType element = Signatures.element("roundDown", a, 1);
        DataType type = Supertype.of(a.getFirst().type(), element);
        Column bounds = Columns
                .full(Casts.of(element, type, c.serverZone()).apply(ColumnShapes.compact(given).elements()));
        int[] sorted = RowSort.sort(bounds.rowCount(), RowComparator.of(type, bounds, bounds));
        Conversion widen = Casts.of(a.getFirst().type(), type, c.serverZone());
        return new Resolved(type, (columns, n) -> {
            RowComparator order = RowComparator.of(type, bounds, Columns.full(widen.apply(columns[0])));
            int[] chosen = new int[n];
            Arrays.setAll(chosen, row -> {
                int at = 0;
                for (int step = Integer.highestOneBit(sorted.length); step > 0; step /= 2) {
                    at += at + step < sorted.length && order.compare(sorted[at + step], row) <= 0 ? step : 0;
                }
                return sorted[at];
            });
            return bounds.gather(chosen, n);
        });
    }

    private static long bucket(double value, double low, double high, double count) {
        if (count == 0 || Double.isNaN(value) || !Double.isFinite(low) || !Double.isFinite(high)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function widthBucket needs a number, finite bounds and at least one bucket, got "
                            + List.of(value, low, high, count));
        }
        if (value < low || low >= high) {
            return 0;
        }
        return (long) (value >= high ? count + 1 : count * ((value - low) / (high - low)) + 1);
    }

    private static Column clamp(DataType type, Column values, Column low, Column high) {
        RowComparator bounds = RowComparator.of(type, low, high);
        RowComparator withLow = RowComparator.of(type, values, low);
        RowComparator withHigh = RowComparator.of(type, values, high);
        ColumnBuilder out = type.newBuilder(values.rowCount());
        for (int row = 0; row < values.rowCount(); row++) {
            if (bounds.compare(row, row) > 0) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The minimum of function clamp is greater than the maximum");
            }
            out.appendFrom(withLow.compare(row, row) < 0 ? low : withHigh.compare(row, row) > 0 ? high : values, row);
        }
        return out.build();
    }
}
