package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.OrderedLongs;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FixedBytesColumnBuilder;
import io.millrace.values.column.FloatColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.RowSort;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * Numbers of any width as {@link #wordCount} longs each, the most significant first. The signed order of the words is the order of the
 * numbers. Doubles here are the stored numbers: the scale of a decimal is not applied. Immutable.
 */
final class QuantileNumbers {
    private final OrderedLongs narrow;
    private final int widthBytes;
    private final int wordCount;
    private final boolean isSigned;

    QuantileNumbers(DataType type) {
        this.narrow = new OrderedLongs(type);
        this.widthBytes = type.shape().widthBytes();
        this.wordCount = Math.max(1, widthBytes / Long.BYTES);
        this.isSigned = type.shape().isSigned();
    }

    int wordCount() {
        return wordCount;
    }

    int widthBytes() {
        return widthBytes;
    }

    private long flip(int word) {
        return word == 0 && isSigned ? 0 : Long.MIN_VALUE;
    }

    /** Puts the number of a row into {@code words}, and tells whether it counts: NaN does not. */
    IntPredicate loader(Column column, long[] words) {
        if (column instanceof FixedBytesColumn wide) {
            return row -> {
                for (int w = 0; w < wordCount; w++) {
                    words[w] = wide.wordAt(row, wordCount - 1 - w) ^ flip(w);
                }
                return true;
            };
        }
        IntToLongFunction keys = narrow.of(column);
        return row -> { words[0] = keys.applyAsLong(row); return !narrow.isNaN(words[0]); };
    }

    /** The numbers of all rows, also those that do not count. */
    long[] wordsOf(Column column, int rowCount) {
        if (wordCount == 1) {
            return narrow.keysOf(column, rowCount);
        }
        long[] words = new long[Allowance.arrayLength((long) rowCount * wordCount, Long.BYTES)];
        long[] number = new long[wordCount];
        IntPredicate load = loader(column, number);
        for (int row = 0; row < rowCount; row++) {
            var _ = load.test(row); // wide numbers have no NaN
            System.arraycopy(number, 0, words, row * wordCount, wordCount);
        }
        return words;
    }

    /** NaN does not count. */
    boolean counts(long[] words, int index) {
        return wordCount > 1 || !narrow.isNaN(words[index]);
    }

    void read(StateInput in, long[] words, int index) {
        if (wordCount == 1) {
            words[index] = narrow.read(in);
            return;
        }
        for (int w = wordCount - 1; w >= 0; w--) {
            words[index * wordCount + w] = in.signed(8) ^ flip(w);
        }
    }

    void write(long[] words, int index, ByteSink out) {
        if (wordCount == 1) {
            narrow.write(words[index], out);
            return;
        }
        for (int w = wordCount - 1; w >= 0; w--) {
            out.putLittleEndian(words[index * wordCount + w] ^ flip(w), 8);
        }
    }

    void append(long[] words, int index, ColumnBuilder to) {
        if (wordCount == 1) {
            narrow.append(words[index], to);
            return;
        }
        ByteSink bytes = new ByteSink(widthBytes);
        write(words, index, bytes);
        Append.bytes(to, bytes.array(), 0, widthBytes);
    }

    double toDouble(long[] words, int index) {
        if (wordCount == 1) {
            return narrow.toDouble(words[index]);
        }
        long sign = isSigned ? words[index * wordCount] >> 63 : 0;
        double magnitude = 0;
        for (int w = 0; w < wordCount; w++) {
            magnitude = magnitude * 0x1p64
                    + DoubleInput.unsignedToDouble(words[index * wordCount + w] ^ flip(w) ^ sign);
        }
        return sign == 0 ? magnitude : -magnitude - 1;
    }

    /** Reorders the numbers so that each rank holds what a sort would put there. */
    void arrange(long[] words, int count, int[] ranks) {
        if (wordCount == 1) {
            RankSelection.place(words, count, ranks);
            return;
        }
        long[] old = Arrays.copyOf(words, Allowance.arrayLength((long) count * wordCount, Long.BYTES));
        int[] order = RowSort.sort(count, (a, b) -> Arrays.compare(old, a * wordCount, (a + 1) * wordCount, old,
                b * wordCount, (b + 1) * wordCount));
        for (int i = 0; i < count; i++) {
            System.arraycopy(old, order[i] * wordCount, words, i * wordCount, wordCount);
        }
    }

    /** Appends a result. NaN stands for no rows; where the type has no NaN, that is 0. */
    static void appendResult(double value, ColumnBuilder to) {
        if (to instanceof DoubleColumnBuilder) {
            Append.floating(to, value);
        } else if (to instanceof FloatColumnBuilder) {
            Append.floating(to, (float) value);
        } else if (!(to instanceof FixedBytesColumnBuilder)) {
            Append.bits(to, (long) value);
        } else if (Double.isNaN(value)) {
            to.appendDefault();
        } else if (Double.isInfinite(value) || !WideIntegers.append(to, new BigDecimal(value).toBigInteger())) {
            throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "The quantile " + value + " does not fit its type");
        }
    }
}
