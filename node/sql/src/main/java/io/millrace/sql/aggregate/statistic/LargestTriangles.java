package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.List;

/**
 * Picks the points that keep the shape of a graph (Steinarsson's Largest-Triangle-Three-Buckets). The first and the last point stay.
 * Each bucket between them gives the point that makes the largest triangle with the point before and the mean of the next bucket.
 */
final class LargestTriangles extends PointList {
    private final TupleType point;
    private final long bucketCount;

    private LargestTriangles(List<DataType> types, TupleType point, long bucketCount) {
        super(types);
        this.point = point;
        this.bucketCount = bucketCount;
    }

    static AggregateFunction bind(AggregateUse use) {
        use.requireParameters(1, 1);
        use.requireArguments(2, 2);
        long bucketCount = use.integerParameter(0);
        if (bucketCount < 0) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "The number of points of " + use.name() + " is negative: " + bucketCount);
        }
        TupleType point = new TupleType(use.types().stream().map(type -> resultType(use, type)).toList(), List.of());
        List<DataType> asTicks = use.types()
                .stream()
                .map(type -> type instanceof DateTime64Type ? NumberType.INT64 : type)
                .toList();
        return use.function(new ArrayType(point), () -> new LargestTriangles(asTicks, point, bucketCount));
    }

    private static DataType resultType(AggregateUse use, DataType type) {
        if (type instanceof DateTime64Type time) {
            return new DateTime64Type(time.precision(), null);
        }
        if (TimeType.isTime(type)) {
            return type instanceof DateTimeType ? new DateTimeType(null) : type;
        }
        if (!AggregateUse.isNumeric(type)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    use.name() + " takes numbers, dates and times, not " + type.text());
        }
        return NumberType.FLOAT64;
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(point, groupCount, (group, out) -> {
            int[] picked = pick(group);
            Column points = new TupleColumn(List.of(column(group, picked, X), column(group, picked, Y)), picked.length);
            for (int i = 0; i < picked.length; i++) {
                out.appendFrom(points, i);
            }
        });
    }

    private Column column(int group, int[] points, int axis) {
        DataType type = point.innerTypes().get(axis);
        return type == NumberType.FLOAT64 ? Kernels.doubles(type, points.length, i -> value(group, points[i], axis))
                : Kernels.longs(type, points.length, i -> (long) value(group, points[i], axis));
    }

    private int[] pick(int group) {
        int[] sorted = RowSort.sort(size(group) / 2, (a, b) -> Double.compare(value(group, a, X), value(group, b, X)));
        int[] picked = Arrays.copyOf(sorted,
                Allowance.arrayLength(Math.min(bucketCount, sorted.length), Integer.BYTES));
        if (picked.length == sorted.length || picked.length < 2) {
            return picked;
        }
        double width = (sorted.length - 2.0) / (picked.length - 2);
        for (int bucket = 1; bucket < picked.length - 1; bucket++) {
            int from = 1 + (int) ((bucket - 1) * width);
            int end = 1 + (int) (bucket * width);
            int nextEnd = Math.min(1 + (int) ((bucket + 1) * width), sorted.length);
            double nextX = mean(group, sorted, end, nextEnd, X);
            double nextY = mean(group, sorted, end, nextEnd, Y);
            double lastX = value(group, picked[bucket - 1], X);
            double lastY = value(group, picked[bucket - 1], Y);
            double largest = 0;
            picked[bucket] = sorted[from];
            for (int i = from; i < end; i++) {
                double area = Math.abs((nextX - lastX) * (value(group, sorted[i], Y) - lastY)
                        - (nextY - lastY) * (value(group, sorted[i], X) - lastX));
                if (area > largest) {
                    largest = area;
                    picked[bucket] = sorted[i];
                }
            }
        }
        picked[picked.length - 1] = sorted[sorted.length - 1];
        return picked;
    }

    private double mean(int group, int[] points, int from, int endExclusive, int axis) {
        return Arrays.stream(points, from, endExclusive).mapToDouble(i -> value(group, i, axis)).sum()
                / (endExclusive - from);
    }
}
