package io.millrace.sql.aggregate;

import io.millrace.values.column.Column;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.math.BigInteger;
import java.util.Arrays;

/** Sums of integers, also of those behind decimals, dates and times, one a group, without an upper bound. Owned by one thread. */
final class ExactSums {
    private static final BigInteger TWO_TO_64 = BigInteger.ONE.shiftLeft(64);

    private final DataType type;
    private final boolean isUnsigned64;
    /** What did not fit {@link #sums} any more. */
    private BigInteger[] carried = new BigInteger[0];
    private long[] sums = new long[0];

    ExactSums(DataType type) {
        this.type = type;
        this.isUnsigned64 = type == NumberType.UINT64;
    }

    private void ensure(int groupCount) {
        if (groupCount > sums.length) {
            int from = sums.length;
            sums = Arrays.copyOf(sums, Math.max(groupCount, from * 2));
            carried = Arrays.copyOf(carried, sums.length);
            Arrays.fill(carried, from, sums.length, BigInteger.ZERO);
        }
    }

    void add(Column column, int[] groups, int rowCount, int groupCount) {
        ensure(groupCount);
        if (!TypeTraits.isLongBacked(type)) {
            for (int i = 0; i < rowCount; i++) {
                carried[groups[i]] = carried[groups[i]].add(WideIntegers.at(column, i));
            }
            return;
        }
        LongInput in = LongInput.of(column, type);
        for (int i = 0; i < rowCount; i++) {
            int g = groups[i];
            long value = in.at(i);
            if (isUnsigned64 && value < 0) {
                carried[g] = carried[g].add(TWO_TO_64);
            }
            long sum = sums[g] + value;
            if (((sums[g] ^ sum) & (value ^ sum)) < 0) { // more than 64 bits
                carried[g] = carried[g].add(BigInteger.valueOf(sums[g]));
                sum = value;
            }
            sums[g] = sum;
        }
    }

    BigInteger sum(int group) {
        return group < sums.length ? carried[group].add(BigInteger.valueOf(sums[group])) : BigInteger.ZERO;
    }
}
