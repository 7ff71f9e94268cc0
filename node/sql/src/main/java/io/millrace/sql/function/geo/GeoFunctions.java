package io.millrace.sql.function.geo;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.function.Predicate;

/** Distances on the Earth, geohashes, and whether a point lies in a shape. */
public final class GeoFunctions implements FunctionFamily {
    /** On the sphere with the surface of the WGS 84 ellipsoid. */
    private static final double METERS_PER_DEGREE = Math.toRadians(6_371_007.180918475);
    /** As in ClickHouse, points that are closer in longitude are measured on a plane. */
    private static final double FLAT_DEGREES = 13;
    private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
    private static final int GEOHASH_LENGTH = 12;
    private static final int DIGIT_BITS = 5;

    private interface Distance {
        double of(double longitudeGap, double fromLatitude, double toLatitude);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        distance(r, "greatCircleAngle", GeoFunctions::angle);
        distance(r, "greatCircleDistance", (gap, from, to) -> METERS_PER_DEGREE * angle(gap, from, to));
        distance(r, "geoDistance", GeoFunctions::onEllipsoid);
        r.add("geohashEncode", takes(NUMBER, NUMBER).optional(INTEGER),
                (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
                    DoubleInput[] in = Kernels.numbers(columns, a);
                    return Kernels.strings(n, (row, out) -> encode(in[0].at(row), in[1].at(row),
                            in.length > 2 ? (int) in[2].at(row) : 0, out));
                }));
        TupleType place = new TupleType(List.of(NumberType.FLOAT64, NumberType.FLOAT64),
                List.of("longitude", "latitude"));
        r.add("geohashDecode", takes(TEXT), (a, c) -> new Resolved(place, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            return new TupleColumn(List.of(Kernels.doubles(NumberType.FLOAT64, n, row -> decode(in, row, 0, 180)),
                    Kernels.doubles(NumberType.FLOAT64, n, row -> decode(in, row, 1, 90))), n);
        }));
        r.add("pointInEllipses", takes(NUMBER).orMore(), (a, c) -> inEllipses(a));
        Predicate<DataType> point = type -> type instanceof TupleType t && t.elements().size() == 2
                && t.elements().stream().allMatch(NUMBER);
        Predicate<DataType> ring = type -> type instanceof ArrayType array && point.test(array.element());
        Predicate<DataType> rings = type -> type instanceof ArrayType array && ring.test(array.element());
        r.add("pointInPolygon",
                takes(point, ring.or(rings).or(type -> type instanceof ArrayType array && rings.test(array.element())))
                        .optional(ring)
                        .orMore(),
                (a, c) -> {
                    if (a.size() == 2 && !ring.test(a.get(1).type())) {
                        return inPolygon(a);
                    }
                    return Composition.of(f -> f.call("pointInPolygon", f.argument(0), f.array(f.argumentsFrom(1))))
                            .resolve(a, c);
                });
    }

    private static void distance(FunctionRegistry.Registration r, String name, Distance distance) {
        r.add(name, takes(NUMBER, NUMBER, NUMBER, NUMBER), (a, c) -> {
            NumberType type = a.stream().anyMatch(x -> x.type() == NumberType.FLOAT64) ? NumberType.FLOAT64
                    : NumberType.FLOAT32;
            return new Resolved(type, (columns, n) -> {
                DoubleInput[] in = Kernels.numbers(columns, a);
                return Kernels.doubles(type, n,
                        row -> distance.of(Math.abs(Math.IEEEremainder(in[0].at(row) - in[2].at(row), 360)),
                                in[1].at(row), in[3].at(row)));
            });
        });
    }

    private static double cos(double degrees) {
        return StrictMath.cos(Math.toRadians(degrees));
    }

    private static double angle(double gap, double from, double to) {
        if (gap < FLAT_DEGREES) {
            return StrictMath.hypot(from - to, gap * cos((from + to) / 2));
        }
        double haversine = (1 - cos(from - to) + cos(from) * cos(to) * (1 - cos(gap))) / 2;
        return Math.toDegrees(2 * StrictMath.asin(Math.sqrt(Math.clamp(haversine, 0, 1))));
    }

    /** The lengths of a degree are those of the FCC's formula for short distances. */
    private static double onEllipsoid(double gap, double from, double to) {
        if (gap >= FLAT_DEGREES) {
            return METERS_PER_DEGREE * angle(gap, from, to);
        }
        double middle = (from + to) / 2;
        double north = 111_132.09 - 566.05 * cos(2 * middle) + 1.20 * cos(4 * middle);
        double east = 111_415.13 * cos(middle) - 94.55 * cos(3 * middle) + 0.12 * cos(5 * middle);
        return StrictMath.hypot(north * (from - to), east * gap);
    }

    private static void encode(double longitude, double latitude, int length, ByteSink out) {
        long bits = halvings(longitude, 180) << 1 | halvings(latitude, 90);
        for (int i = 1; i <= (length < 1 ? GEOHASH_LENGTH : Math.min(length, GEOHASH_LENGTH)); i++) {
            out.put(GEOHASH_DIGITS.charAt((int) (bits >> (DIGIT_BITS * (GEOHASH_LENGTH - i))) & 31));
        }
    }

    /** In every second bit, whether the value is in the upper half of what is left of the range. */
    private static long halvings(double value, double bound) {
        long bits = 0;
        double middle = 0;
        for (int i = 1; i <= GEOHASH_LENGTH * DIGIT_BITS / 2; i++) {
            bits = (bits << 2) | (value >= middle ? 1 : 0);
            middle += Math.scalb(value >= middle ? bound : -bound, -i);
        }
        return bits;
    }

    private static double decode(StringInput in, int row, int firstBit, double bound) {
        double middle = 0;
        for (int bit = firstBit; bit < DIGIT_BITS * Math.min(in.length(row), GEOHASH_LENGTH); bit += 2) {
            int digit = GEOHASH_DIGITS.indexOf(in.bytes()[in.start(row) + bit / DIGIT_BITS]);
            middle += Math.scalb((digit & (16 >> (bit % DIGIT_BITS))) != 0 ? bound : -bound, -1 - bit / 2);
        }
        return middle;
    }

    private static Resolved inEllipses(List<Argument> a) {
        if (a.size() < 6 || a.size() % 4 != 2) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function pointInEllipses takes 2 arguments for the point and 4 for each ellipse, passed "
                            + a.size());
        }
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            DoubleInput[] in = Kernels.numbers(columns, a);
            return Kernels.longs(Kernels.UINT8, n, row -> {
                for (int i = 2; i < in.length; i += 4) {
                    double x = (in[0].at(row) - in[i].at(row)) / in[i + 2].at(row);
                    double y = (in[1].at(row) - in[i + 1].at(row)) / in[i + 3].at(row);
                    if (x * x + y * y <= 1) {
                        return 1;
                    }
                }
                return 0;
            });
        });
    }

    private record Points(DoubleInput x, DoubleInput y) {
        static Points of(Column column, DataType type) {
            List<Column> both = ((TupleColumn) Columns.full(column)).elements();
            return new Points(DoubleInput.of(both.getFirst(), type.innerTypes().getFirst()),
                    DoubleInput.of(both.getLast(), type.innerTypes().getLast()));
        }

        /** The first ring is the outline, and the others are holes. */
        boolean cover(ArrayColumn rings, int outline, int end, double px, double py) {
            for (int ring = outline; ring < end; ring++) {
                if (surround(rings.startAt(ring), rings.endAt(ring), px, py) != (ring == outline)) {
                    return false;
                }
            }
            return outline < end;
        }

        /** Whether a ray from the point crosses the ring an odd number of times. */
        boolean surround(int from, int end, double px, double py) {
            boolean isInside = false;
            for (int i = from, j = end - 1; i < end; j = i++) {
                isInside ^= (y.at(i) > py) != (y.at(j) > py)
                        && px < x.at(i) + (x.at(j) - x.at(i)) * (py - y.at(i)) / (y.at(j) - y.at(i));
            }
            return isInside;
        }
    }

    /** The second argument is a polygon, or an array of them. */
    private static Resolved inPolygon(List<Argument> a) {
        DataType inner = a.getLast().type().innerTypes().getFirst().innerTypes().getFirst();
        boolean isMulti = inner instanceof ArrayType;
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            Points points = Points.of(columns[0], a.getFirst().type());
            int step = columns[1] instanceof ConstColumn ? 0 : 1;
            ArrayColumn shapes = ColumnShapes.compact(Cells.plain(columns[1]));
            ArrayColumn polygons = isMulti ? ColumnShapes.compact(shapes.elements()) : shapes;
            ArrayColumn rings = ColumnShapes.compact(polygons.elements());
            Points corners = Points.of(rings.elements(), isMulti ? inner.innerTypes().getFirst() : inner);
            return Kernels.longs(Kernels.UINT8, n, row -> {
                int shape = row * step;
                int end = isMulti ? shapes.endAt(shape) : shape + 1;
                for (int i = isMulti ? shapes.startAt(shape) : shape; i < end; i++) {
                    if (corners.cover(rings, polygons.startAt(i), polygons.endAt(i), points.x().at(row),
                            points.y().at(row))) {
                        return 1;
                    }
                }
                return 0;
            });
        });
    }
}
