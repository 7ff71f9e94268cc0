package io.millrace.values.type.wide;

import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.FixedBytesColumn;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongBinaryOperator;

/** One wide integer that changes in place, so that loops allocate nothing. Results wrap around. Owned by one thread. */
public final class WideValue {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The least significant word first. */
    private final long[] words;
    private final byte[] bytes;

    public WideValue(int widthBytes) {
        this.words = new long[widthBytes / 8];
        this.bytes = new byte[widthBytes];
    }

    /** Takes an integer of any width, cut or extended to this one's. */
    public void load(Column column, int row, boolean isSigned) {
        if (column instanceof ConstColumn c) {
            load(c.single(), 0, isSigned);
        } else if (column instanceof FixedBytesColumn c) {
            for (int i = 0; i < words.length; i++) {
                words[i] = i < c.width() / 8 ? c.wordAt(row, i) : isSigned ? words[i - 1] >> 63 : 0;
            }
        } else {
            set(Cells.integer(column, row, isSigned), isSigned);
        }
    }

    void set(long value, boolean isSigned) {
        Arrays.fill(words, isSigned ? value >> 63 : 0);
        words[0] = value;
    }

    public void appendTo(ColumnBuilder to) {
        for (int i = 0; i < words.length; i++) {
            LONGS.set(bytes, 8 * i, words[i]);
        }
        Append.bytes(to, bytes, 0, bytes.length);
    }

    public boolean hasSignBit() {
        return words[words.length - 1] < 0;
    }

    public int bitCount() {
        int count = 0;
        for (long word : words) {
            count += Long.bitCount(word);
        }
        return count;
    }

    public int compareUnsigned(WideValue other) {
        int order = 0;
        for (int i = words.length - 1; order == 0 && i >= 0; i--) {
            order = Long.compareUnsigned(words[i], other.words[i]);
        }
        return order;
    }

    public void invert() {
        combine(this, (x, y) -> ~x);
    }

    public void negate() {
        invert();
        addAt(0, 1);
    }

    /** A bitwise operation, word by word. */
    public void combine(WideValue other, LongBinaryOperator operator) {
        for (int i = 0; i < words.length; i++) {
            words[i] = operator.applyAsLong(words[i], other.words[i]);
        }
    }

    public void add(WideValue other) {
        for (int i = 0; i < words.length; i++) {
            addAt(i, other.words[i]);
        }
    }

    public void subtract(WideValue other) {
        invert();
        add(other);
        invert();
    }

    public void multiply(WideValue other) {
        // From the top, because the products of a word change only that word and those above it.
        for (int i = words.length - 1; i >= 0; i--) {
            long word = words[i];
            words[i] = 0;
            for (int j = 0; i + j < words.length; j++) {
                addAt(i + j, word * other.words[j]);
                addAt(i + j + 1, Math.unsignedMultiplyHigh(word, other.words[j]));
            }
        }
    }

    private void addAt(int word, long addend) {
        long carry = addend;
        for (int i = word; i < words.length && carry != 0; i++) {
            words[i] += carry;
            carry = Long.compareUnsigned(words[i], carry) < 0 ? 1 : 0;
        }
    }

    /** Puts a decimal digit behind the unsigned value. Returns whether the result still fits. */
    boolean appendDigit(int digit) {
        long carry = digit;
        for (int i = 0; i < words.length; i++) {
            long high = Math.unsignedMultiplyHigh(words[i], 10);
            words[i] = words[i] * 10 + carry;
            carry = high + (Long.compareUnsigned(words[i], carry) < 0 ? 1 : 0);
        }
        return carry == 0;
    }

    /** Divides the unsigned value and returns the remainder. */
    long divide(int divisor) {
        long rest = 0;
        for (int i = words.length - 1; i >= 0; i--) {
            long high = rest << 32 | words[i] >>> 32;
            long low = (high % divisor) << 32 | words[i] & 0xFFFFFFFFL;
            words[i] = (high / divisor) << 32 | low / divisor;
            rest = low % divisor;
        }
        return rest;
    }
}
