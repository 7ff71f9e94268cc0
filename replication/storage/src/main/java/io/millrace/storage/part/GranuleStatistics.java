package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.column.FloatColumnBuilder;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.sort.OrderedCodes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.RowComparator;
import java.util.Arrays;

/**
 * The smallest and the largest value of each granule of one column, NULLs aside (NULL when there is nothing else). A granule
 * with a NaN has the bounds -inf and +inf, so that no comparison is decided by them. Owned by one thread.
 */
final class GranuleStatistics {
    private static final int[] NO_CODES = {};

    private final DataType plain;
    private final DataType type;
    private final ColumnBuilder min;
    private final ColumnBuilder max;
    private long[] codes = new long[0];
    /** By dictionary code: the number of the last granule that had it. */
    private int[] seen = new int[0];
    private int granules;
    /** Rows of the granule that is looked at; -1 if it has no value. */
    private int lowRow;
    private int highRow;

    GranuleStatistics(DataType type, int granuleCount) {
        this.type = type;
        this.plain = type instanceof NullableType n ? n.inner() : type;
        this.min = type.newBuilder(granuleCount);
        this.max = type.newBuilder(granuleCount);
    }

    /** Kept for whatever compares as a number, and for anything that is part of the sorting key or the partition key. */
    static boolean isKept(DataType type, boolean isInKey) {
        DataType plain = type instanceof NullableType n ? n.inner() : type;
        return OrderedCodes.isSupported(plain) || isInKey;
    }

    void add(Column granule) {
        if (granule instanceof ConstColumn c) {
            // A constant is neither a float nor nullable, except in a dictionary.
            addBounds(c.single(), c.single().isNull(0) ? -1 : 0, 0);
        } else if (OrderedCodes.isSupported(plain)) {
            addCodes(granule);
        } else {
            addCompared(granule);
        }
    }

    /** Takes the values of two rows. {@code low} is negative if the granule has only NULLs, and then both bounds are NULL. */
    private void addBounds(Column granule, int low, int high) {
        if (low < 0) {
            min.appendDefault();
            max.appendDefault();
        } else {
            min.appendFrom(granule, low);
            max.appendFrom(granule, high);
        }
    }

    private void addCodes(Column granule) {
        int rowCount = granule.rowCount();
        if (codes.length < rowCount) {
            codes = new long[rowCount];
        }
        Column values = granule instanceof NullableColumn n ? n.values() : granule;
        OrderedCodes.load(plain, values, codes);
        if (granule instanceof NullableColumn n) {
            findExtremes(codes, rowCount, n.nulls(), n.offset());
        } else {
            findExtremes(codes, rowCount);
        }
        if (lowRow >= 0 && codes[highRow] == OrderedCodes.NAN && isFloat()) {
            appendInfinity(min, Double.NEGATIVE_INFINITY);
            appendInfinity(max, Double.POSITIVE_INFINITY);
        } else {
            addBounds(granule, lowRow, highRow);
        }
    }

    /** The first rows that have the lowest and the highest code. */
    private void findExtremes(long[] of, int rowCount) {
        long lowest = of[0];
        long highest = lowest;
        for (int i = 1; i < rowCount; i++) {
            long code = of[i];
            lowest = Math.min(lowest, code);
            highest = Math.max(highest, code);
        }
        lowRow = indexOf(lowest, of);
        highRow = indexOf(highest, of);
    }

    private static int indexOf(long code, long[] of) {
        int at = 0;
        while (of[at] != code) {
            at++;
        }
        return at;
    }

    /** The same for rows that are not NULL; -1 if there are none. */
    private void findExtremes(long[] of, int rowCount, byte[] nulls, int offset) {
        int least = -1;
        int most = -1;
        for (int i = 0; i < rowCount; i++) {
            if (nulls[offset + i] == 0) {
                least = least < 0 || of[i] < of[least] ? i : least;
                most = most < 0 || of[i] > of[most] ? i : most;
            }
        }
        lowRow = least;
        highRow = most;
    }

    private boolean isFloat() {
        return plain.shape() instanceof Shape.OfFloat;
    }

    private static void appendInfinity(ColumnBuilder to, double value) {
        switch (to) {
            case FloatColumnBuilder b -> b.append((float) value);
            case DoubleColumnBuilder b -> b.append(value);
            case NullableColumnBuilder b -> {
                appendInfinity(b.values(), value);
                b.endValue();
            }
            default -> throw new IllegalStateException("not a float");
        }
    }

    /** Whether the entry did not occur before in this granule. */
    private boolean isFirst(int code) {
        if (code >= seen.length) {
            seen = Arrays.copyOf(seen, Math.max(code + 1, seen.length * 2));
        }
        boolean first = seen[code] != granules;
        seen[code] = granules;
        return first;
    }

    private void addCompared(Column granule) {
        granules++;
        RowComparator comparator = RowComparator.of(type, granule, granule);
        int low = -1;
        int high = -1;
        int[] codes = granule instanceof DictionaryColumn d ? d.codes() : NO_CODES;
        int offset = granule instanceof DictionaryColumn d ? d.offset() : 0;
        int last = -1;
        for (int i = 0; i < granule.rowCount(); i++) {
            if (codes.length > 0) {
                int code = codes[offset + i];
                if (code == last || !isFirst(code)) {
                    continue;
                }
                last = code;
            }
            if (granule.isNull(i)) {
                continue;
            }
            if (low < 0) {
                low = i;
                high = i;
            } else if (comparator.compare(i, high) > 0) { // first, as rows are often in order
                high = i;
            } else if (comparator.compare(i, low) < 0) {
                low = i;
            }
        }
        addBounds(granule, low, high);
    }

    Column min() {
        return trimmed(min);
    }

    Column max() {
        return trimmed(max);
    }

    /** A copy without the builder's spare room, for what stays in memory as long as the part. */
    static Column trimmed(ColumnBuilder builder) {
        Column column = builder.build();
        return column.gather(ColumnShapes.sequence(column.rowCount()), column.rowCount());
    }
}
