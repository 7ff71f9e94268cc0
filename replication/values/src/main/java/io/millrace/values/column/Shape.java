package io.millrace.values.column;

import java.util.List;

/**
 * How the values of a type lie in a column. Builder, order, hash and the encoding in a part follow from the shape alone, so a new type
 * that has one of these shapes brings no code for them.
 */
public sealed interface Shape {
    /** An empty builder of columns of this shape. */
    ColumnBuilder newBuilder(int expectedRowCount);

    /** Bytes of one value; 0 where that varies. */
    default int widthBytes() {
        return 0;
    }

    /** Whether the values are numbers with a sign. */
    default boolean isSigned() {
        return false;
    }

    /** Integers of 1, 2, 4 or 8 bytes. Only those of 1 and 2 bytes may have a default other than 0. */
    record OfInteger(int widthBytes, boolean isSigned, int defaultValue) implements Shape {
        public OfInteger(int widthBytes, boolean isSigned) {
            this(widthBytes, isSigned, 0);
        }

        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return switch (widthBytes) {
                case 1 -> new ByteColumnBuilder(expectedRowCount, (byte) defaultValue);
                case 2 -> new ShortColumnBuilder(expectedRowCount, (short) defaultValue);
                case 4 -> new IntColumnBuilder(expectedRowCount);
                default -> new LongColumnBuilder(expectedRowCount);
            };
        }
    }

    /** Little-endian integers of 16 or 32 bytes. */
    record OfWideInteger(int widthBytes, boolean isSigned) implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new FixedBytesColumnBuilder(widthBytes, expectedRowCount);
        }
    }

    /** Floats of 4 or 8 bytes. In their order -0.0 equals 0.0 and NaN comes last. */
    record OfFloat(int widthBytes) implements Shape {
        @Override
        public boolean isSigned() {
            return true;
        }

        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return widthBytes == 4 ? new FloatColumnBuilder(expectedRowCount)
                    : new DoubleColumnBuilder(expectedRowCount);
        }
    }

    /** Bytes of one length, ordered byte by byte. */
    record OfFixedBytes(int widthBytes) implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new FixedBytesColumnBuilder(widthBytes, expectedRowCount);
        }
    }

    /** Two unsigned little-endian longs; the first decides the order. */
    record OfLongPair() implements Shape {
        @Override
        public int widthBytes() {
            return 16;
        }

        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new FixedBytesColumnBuilder(widthBytes(), expectedRowCount);
        }
    }

    /** Bytes of any length, ordered byte by byte. */
    record OfBytes() implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new StringColumnBuilder(expectedRowCount);
        }
    }

    /** Codes into a dictionary of plain {@code entries}. If it is nullable, code 0 is NULL. */
    record OfDictionary(Shape entries, boolean isNullable) implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new DictionaryColumnBuilder(entries, isNullable, expectedRowCount);
        }
    }

    /** A mask beside {@code values}. NULL comes last. */
    record OfNullable(Shape values) implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new NullableColumnBuilder(values.newBuilder(expectedRowCount), expectedRowCount);
        }
    }

    /** Offsets into a column of elements. Ordered element by element, then by length. */
    record OfArray(Shape element) implements Shape {
        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new ArrayColumnBuilder(element.newBuilder(expectedRowCount), expectedRowCount);
        }
    }

    /** A column for each element. Ordered element by element. */
    record OfTuple(List<Shape> elements) implements Shape {
        public OfTuple {
            elements = List.copyOf(elements);
        }

        @Override
        public ColumnBuilder newBuilder(int expectedRowCount) {
            return new TupleColumnBuilder(elements.stream().map(e -> e.newBuilder(expectedRowCount)).toList());
        }
    }
}
