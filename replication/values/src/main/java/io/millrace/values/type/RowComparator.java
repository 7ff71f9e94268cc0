package io.millrace.values.type;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Compares a row of one column with a row of another of the same type, in the order that the type's {@link Shape} gives. */
@FunctionalInterface
public interface RowComparator {
    int compare(int leftRow, int rightRow);

    /** Costs nothing to make. Either column may be a constant, a dictionary or nullable, whether the other is or not. */
    static RowComparator of(DataType type, Column left, Column right) {
        return of(type.shape(), left, right);
    }

    private static RowComparator of(Shape shape, Column left, Column right) {
        if (left instanceof ConstColumn c) {
            RowComparator one = of(shape, c.single(), right);
            return (i, j) -> one.compare(0, j);
        }
        if (right instanceof ConstColumn c) {
            RowComparator one = of(shape, left, c.single());
            return (i, j) -> one.compare(i, 0);
        }
        RowComparator values = values(shape, ColumnShapes.withoutNulls(left), ColumnShapes.withoutNulls(right));
        if (!isNullable(left) && !isNullable(right)) {
            return values;
        }
        return (i, j) -> {
            boolean isLeftNull = left.isNull(i);
            boolean isRightNull = right.isNull(j);
            return isLeftNull || isRightNull ? Boolean.compare(isLeftNull, isRightNull) : values.compare(i, j);
        };
    }

    private static boolean isNullable(Column column) {
        return column instanceof NullableColumn || column instanceof DictionaryColumn d && d.isNullable();
    }

    private static RowComparator values(Shape shape, Column left, Column right) {
        if (left instanceof DictionaryColumn l && right instanceof DictionaryColumn r) {
            RowComparator entries = values(shape, l.dictionary(), r.dictionary());
            boolean isOne = l.dictionary().equals(r.dictionary());
            return (i, j) -> isOne && l.codeAt(i) == r.codeAt(j) ? 0 : entries.compare(l.codeAt(i), r.codeAt(j));
        }
        if (left instanceof DictionaryColumn d) {
            RowComparator entries = values(shape, d.dictionary(), right);
            return (i, j) -> entries.compare(d.codeAt(i), j);
        }
        if (right instanceof DictionaryColumn d) {
            RowComparator entries = values(shape, left, d.dictionary());
            return (i, j) -> entries.compare(i, d.codeAt(j));
        }
        return switch (shape) {
            case Shape.OfInteger s -> integers(left, right, s.isSigned());
            case Shape.OfWideInteger s -> wideIntegers((FixedBytesColumn) left, (FixedBytesColumn) right, s.isSigned());
            case Shape.OfFloat s -> floats(left, right);
            case Shape.OfFixedBytes s -> fixedBytes((FixedBytesColumn) left, (FixedBytesColumn) right);
            case Shape.OfLongPair s -> longPairs((FixedBytesColumn) left, (FixedBytesColumn) right);
            case Shape.OfBytes s -> bytes((StringColumn) left, (StringColumn) right);
            case Shape.OfDictionary s -> values(s.entries(), left, right);
            case Shape.OfNullable s -> values(s.values(), left, right);
            case Shape.OfArray s -> arrays(s, (ArrayColumn) left, (ArrayColumn) right);
            case Shape.OfTuple s -> tuples(s, (TupleColumn) left, (TupleColumn) right);
        };
    }

    private static RowComparator integers(Column left, Column right, boolean isSigned) {
        long flip = isSigned ? 0 : Long.MIN_VALUE;
        if (left instanceof LongColumn l && right instanceof LongColumn r) {
            return (i, j) -> Long.compare(l.valueAt(i) ^ flip, r.valueAt(j) ^ flip);
        }
        if (left instanceof IntColumn l && right instanceof IntColumn r) {
            return (i, j) -> Long.compare(l.valueAt(i) ^ flip, r.valueAt(j) ^ flip);
        }
        if (left instanceof ShortColumn l && right instanceof ShortColumn r) {
            return (i, j) -> Long.compare(l.valueAt(i) ^ flip, r.valueAt(j) ^ flip);
        }
        if (left instanceof ByteColumn l && right instanceof ByteColumn r) {
            return (i, j) -> Long.compare(l.valueAt(i) ^ flip, r.valueAt(j) ^ flip);
        }
        return (i, j) -> Long.compare(Cells.integer(left, i, isSigned) ^ flip,
                Cells.integer(right, j, isSigned) ^ flip);
    }

    private static RowComparator wideIntegers(FixedBytesColumn l, FixedBytesColumn r, boolean isSigned) {
        int top = l.width() / 8 - 1;
        long flip = isSigned ? 0 : Long.MIN_VALUE;
        return (i, j) -> {
            int order = Long.compare(l.wordAt(i, top) ^ flip, r.wordAt(j, top) ^ flip);
            for (int word = top - 1; order == 0 && word >= 0; word--) {
                order = Long.compareUnsigned(l.wordAt(i, word), r.wordAt(j, word));
            }
            return order;
        };
    }

    /** Adding 0.0 makes -0.0 and 0.0 the same; compare() puts NaN last. */
    private static RowComparator floats(Column left, Column right) {
        if (left instanceof FloatColumn l && right instanceof FloatColumn r) {
            return (i, j) -> Float.compare(l.valueAt(i) + 0.0f, r.valueAt(j) + 0.0f);
        }
        DoubleColumn l = (DoubleColumn) left;
        DoubleColumn r = (DoubleColumn) right;
        return (i, j) -> Double.compare(l.valueAt(i) + 0.0, r.valueAt(j) + 0.0);
    }

    private static RowComparator fixedBytes(FixedBytesColumn l, FixedBytesColumn r) {
        return (i, j) -> Arrays.compareUnsigned(l.bytes(), l.startAt(i), l.startAt(i + 1), r.bytes(), r.startAt(j),
                r.startAt(j + 1));
    }

    private static RowComparator longPairs(FixedBytesColumn l, FixedBytesColumn r) {
        return (i, j) -> {
            int order = Long.compareUnsigned(l.wordAt(i, 0), r.wordAt(j, 0));
            return order != 0 ? order : Long.compareUnsigned(l.wordAt(i, 1), r.wordAt(j, 1));
        };
    }

    private static RowComparator bytes(StringColumn l, StringColumn r) {
        return (i, j) -> Arrays.compareUnsigned(l.bytes(), l.startAt(i), l.endAt(i), r.bytes(), r.startAt(j),
                r.endAt(j));
    }

    private static RowComparator arrays(Shape.OfArray shape, ArrayColumn l, ArrayColumn r) {
        RowComparator elements = of(shape.element(), l.elements(), r.elements());
        return (i, j) -> {
            int count = Math.min(l.lengthAt(i), r.lengthAt(j));
            for (int e = 0; e < count; e++) {
                int c = elements.compare(l.startAt(i) + e, r.startAt(j) + e);
                if (c != 0) {
                    return c;
                }
            }
            return Integer.compare(l.lengthAt(i), r.lengthAt(j));
        };
    }

    private static RowComparator tuples(Shape.OfTuple shape, TupleColumn l, TupleColumn r) {
        List<RowComparator> elements = new ArrayList<>();
        for (int e = 0; e < shape.elements().size(); e++) {
            elements.add(of(shape.elements().get(e), l.elements().get(e), r.elements().get(e)));
        }
        return (i, j) -> {
            for (RowComparator element : elements) {
                int c = element.compare(i, j);
                if (c != 0) {
                    return c;
                }
            }
            return 0;
        };
    }
}
