package io.millrace.values.column;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.function.IntFunction;

/** Little-endian two's complement integers of 4 to 32 bytes: how decimals and wide integers are stored. */
public final class WideIntegers {
    private WideIntegers() {}

    /** Of any column that backs a decimal. */
    public static BigInteger at(Column column, int row) {
        return at(column, row, true);
    }

    /** Of any column of integers. */
    public static BigInteger at(Column column, int row, boolean isSigned) {
        return switch (column) {
            case ConstColumn c -> at(c.single(), 0, isSigned);
            case FixedBytesColumn c -> {
                byte[] big = new byte[c.width()];
                int from = c.startAt(row);
                for (int i = 0; i < big.length; i++) {
                    big[big.length - 1 - i] = c.bytes()[from + i];
                }
                yield isSigned ? new BigInteger(big) : new BigInteger(1, big);
            }
            default -> {
                long value = Cells.integer(column, row, isSigned);
                yield isSigned || value >= 0 ? BigInteger.valueOf(value) : wrap(BigInteger.valueOf(value), 8, false);
            }
        };
    }

    /** @return false when the value does not fit the builder's width */
    public static boolean append(ColumnBuilder out, BigInteger value) {
        switch (out) {
            case IntColumnBuilder b -> {
                if (value.bitLength() > 31) {
                    return false;
                }
                b.append(value.intValue());
            }
            case LongColumnBuilder b -> {
                if (value.bitLength() > 63) {
                    return false;
                }
                b.append(value.longValue());
            }
            case FixedBytesColumnBuilder b -> {
                if (value.bitLength() > b.width() * 8 - 1) {
                    return false;
                }
                appendWrapped(b, value);
            }
            default -> throw new IllegalArgumentException("not a decimal's builder: " + out.getClass().getSimpleName());
        }
        return true;
    }

    /** Appends the low bits, as many as the builder is wide. */
    public static void appendWrapped(ColumnBuilder out, BigInteger value) {
        if (out instanceof FixedBytesColumnBuilder b) {
            byte[] big = value.toByteArray();
            byte[] little = new byte[b.width()];
            byte fill = (byte) (value.signum() < 0 ? -1 : 0);
            for (int i = 0; i < little.length; i++) {
                little[i] = i < big.length ? big[big.length - 1 - i] : fill;
            }
            b.append(little, 0, little.length);
        } else {
            Append.bits(out, value.longValue());
        }
    }

    /** A column of integers of any width. Values that do not fit wrap around. */
    public static Column column(Shape shape, int rowCount, IntFunction<BigInteger> valueOfRow) {
        ColumnBuilder out = shape.newBuilder(rowCount);
        for (int row = 0; row < rowCount; row++) {
            appendWrapped(out, valueOfRow.apply(row));
        }
        return out.build();
    }

    public static boolean fits(BigInteger value, Shape shape) {
        int bits = shape.widthBytes() * 8;
        return shape.isSigned() ? value.bitLength() < bits : value.signum() >= 0 && value.bitLength() <= bits;
    }

    /** What the low bits of {@code value} mean in an integer of that width. */
    public static BigInteger wrap(BigInteger value, int widthBytes, boolean isSigned) {
        BigInteger modulus = BigInteger.ONE.shiftLeft(widthBytes * 8);
        BigInteger low = value.mod(modulus);
        return isSigned && low.testBit(widthBytes * 8 - 1) ? low.subtract(modulus) : low;
    }

    /** Appends a long to a builder of wide integers, by way of {@code scratch}, which is as long as they are. */
    public static void appendLong(ColumnBuilder out, long value, boolean isSigned, byte[] scratch) {
        if (scratch.length == 2 * Long.BYTES) {
            Append.longPair(out, value, isSigned ? value >> 63 : 0);
            return;
        }
        for (int i = 0; i < Long.BYTES; i++) {
            scratch[i] = (byte) (value >> 8 * i);
        }
        Arrays.fill(scratch, Long.BYTES, scratch.length, (byte) (isSigned && value < 0 ? -1 : 0));
        Append.bytes(out, scratch, 0, scratch.length);
    }
}
