package io.millrace.sql.aggregate.state;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayBytes;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import java.lang.foreign.MemorySegment;
import java.util.function.IntToLongFunction;

/** Integers and floats of up to 8 bytes as keys: longs whose signed order is the order of the values. Immutable. */
public final class OrderedLongs {
    /** The key of every NaN. It is greater than the key of any other float. */
    private static final long NAN = Double.doubleToLongBits(Double.NaN);
    private static final long INFINITY_BITS = Double.doubleToLongBits(Double.POSITIVE_INFINITY);

    private final DataType type;
    private final int widthBytes;
    private final boolean isFloating;
    private final boolean isSigned;
    private final long flip;

    public OrderedLongs(DataType type) {
        this.type = type;
        this.widthBytes = type.shape().widthBytes();
        this.isFloating = type.shape() instanceof Shape.OfFloat;
        this.isSigned = type.shape().isSigned();
        this.flip = isSigned ? 0 : Long.MIN_VALUE;
    }

    public static boolean holds(DataType type) {
        return type.shape() instanceof Shape.OfInteger || type.shape() instanceof Shape.OfFloat;
    }

    /** The key of each row. */
    public IntToLongFunction of(Column column) {
        if (isFloating) {
            DoubleInput in = DoubleInput.of(column, type);
            return row -> ordered(Double.doubleToLongBits(in.at(row)));
        }
        LongInput in = LongInput.of(column, type);
        return row -> in.at(row) ^ flip;
    }

    /** The same for the first rows at once. */
    public long[] keysOf(Column column, int rowCount) {
        long[] keys = new long[Allowance.arrayLength(rowCount, Long.BYTES)];
        if (column instanceof DoubleColumn doubles) {
            ArrayBytes.copy(MemorySegment.ofArray(doubles.values()), (long) Double.BYTES * doubles.offset(),
                    MemorySegment.ofArray(keys), 0, (long) Double.BYTES * rowCount);
            orderBits(keys);
        } else if (isFloating) {
            DoubleInput in = DoubleInput.of(column, type);
            for (int row = 0; row < rowCount; row++) {
                keys[row] = ordered(Double.doubleToLongBits(in.at(row)));
            }
        } else {
            LongInput in = LongInput.of(column, type);
            for (int row = 0; row < rowCount; row++) {
                keys[row] = in.at(row) ^ flip;
            }
        }
        return keys;
    }

    /** Turns the bits of doubles into keys. It has no branch for NaN, so that the JIT vectorizes it. */
    private static void orderBits(long[] bits) {
        for (int i = 0; i < bits.length; i++) {
            long ifNaN = (INFINITY_BITS - (bits[i] & Long.MAX_VALUE)) >> 63;
            bits[i] = (ordered(bits[i]) & ~ifNaN) | (NAN & ifNaN);
        }
    }

    /** The key of an integer that is extended by its sign. */
    public long keyOf(long integer) {
        return integer ^ flip;
    }

    /** The mapping is its own inverse. */
    private static long ordered(long bits) {
        return bits ^ ((bits >> 63) >>> 1);
    }

    public boolean isNaN(long key) {
        return isFloating && key == NAN;
    }

    public long read(StateInput in) {
        return isFloating ? ordered(Double.doubleToLongBits(in.floating(widthBytes)))
                : in.integer(widthBytes, isSigned) ^ flip;
    }

    public void write(long key, ByteSink out) {
        if (isFloating) {
            StateBytes.putFloating(out, toDouble(key), widthBytes);
        } else {
            out.putLittleEndian(key ^ flip, widthBytes);
        }
    }

    /** The stored number, without the type's scale. */
    public double toDouble(long key) {
        if (isFloating) {
            return Double.longBitsToDouble(ordered(key));
        }
        return isSigned ? (double) key : DoubleInput.unsignedToDouble(key ^ flip);
    }

    public void append(long key, ColumnBuilder to) {
        if (!isFloating) {
            Append.bits(to, key ^ flip);
        } else if (widthBytes == Float.BYTES) {
            Append.floating(to, (float) toDouble(key));
        } else {
            Append.floating(to, toDouble(key));
        }
    }
}
