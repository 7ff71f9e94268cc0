package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.LongInput;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Sums of integers of any width, also of those behind decimals, dates and times. In memory a sum has one word more than in a state, so
 * it does not overflow there. Owned by one thread.
 */
final class ExactSums {
    private final boolean isSigned;
    private final int wordCount;
    /** Two's complement, the lowest word of each group first. */
    private long[] words = new long[0];

    ExactSums(boolean isSigned, int stateBytes) {
        this.isSigned = isSigned;
        this.wordCount = stateBytes / Long.BYTES + 1;
    }

    void resize(int capacity) {
        words = Arrays.copyOf(words, Allowance.arrayLength((long) capacity * wordCount, Long.BYTES));
    }

    void add(Column column, int[] groups, int rowCount, int groupCount) {
        if (column instanceof FixedBytesColumn wide) {
            for (int i = 0; i < rowCount; i++) {
                addWide(groups[i], wide, i);
            }
            return;
        }
        if (!(column instanceof LongColumn) && groupCount <= rowCount / 4) {
            long[] sums = new long[groupCount]; // of narrow integers, which cannot overflow in one batch
            IntegerSum.addByGroup(column, isSigned, groups, rowCount, sums);
            for (int g = 0; g < groupCount; g++) {
                addWord(g, 0, sums[g], true);
            }
            return;
        }
        LongInput in = LongInput.of(column, isSigned);
        if (wordCount == 2) { // the usual avg: the carry needs no loop
            long signMask = isSigned ? -1 : 0;
            for (int i = 0; i < rowCount; i++) {
                int at = groups[i] * 2;
                long value = in.at(i);
                long carry = addAt(at, value) + ((value >> 63) & signMask);
                words[at + 1] += carry;
            }
            return;
        }
        for (int i = 0; i < rowCount; i++) {
            addWord(groups[i], 0, in.at(i), isSigned);
        }
    }

    void addToGroup(Column column, int group, int rowCount) {
        switch (column) {
            case FixedBytesColumn wide -> {
                for (int i = 0; i < rowCount; i++) {
                    addWide(group, wide, i);
                }
            }
            case LongColumn c -> addHalves(c.values(), c.offset(), c.offset() + rowCount, group);
            default -> addWord(group, 0, IntegerSum.total(column, isSigned, rowCount), true);
        }
    }

    /** The sums of the low and of the high halves cannot overflow, so the loop has no carry and is vectorized. */
    private void addHalves(long[] values, int from, int end, int group) {
        long flip = isSigned ? Long.MIN_VALUE : 0; // adds 2^31 to each high half, which makes it unsigned
        long low = 0;
        long high = 0;
        for (int i = from; i < end; i++) {
            low += values[i] & 0xFFFF_FFFFL;
            high += (values[i] ^ flip) >>> 32;
        }
        high -= (flip >>> 32) * (end - from);
        addWord(group, 0, low, false);
        addWord(group, 0, high << 32, false);
        addWord(group, 1, high >> 32, true);
    }

    private void addWide(int group, FixedBytesColumn wide, int row) {
        int top = wide.width() / Long.BYTES - 1;
        for (int w = 0; w <= top; w++) {
            addWord(group, w, wide.wordAt(row, w), isSigned && w == top);
        }
    }

    private void addWord(int group, int word, long value, boolean hasSign) {
        int at = group * wordCount + word;
        long carry = addAt(at, value) + (hasSign ? value >> 63 : 0);
        while (carry != 0 && ++at < (group + 1) * wordCount) {
            carry = addAt(at, carry) + (carry >> 63);
        }
    }

    /** Returns the carry of an unsigned addition. */
    private long addAt(int at, long value) {
        long old = words[at];
        long sum = old + value;
        words[at] = sum;
        return ((old & value) | ((old | value) & ~sum)) >>> 63;
    }

    void merge(int group, ExactSums other, int otherGroup) {
        for (int w = 0; w < wordCount; w++) {
            addWord(group, w, other.words[otherGroup * wordCount + w], false);
        }
    }

    void mergeAll(ExactSums other, int[] otherGroups, int[] groups, int count) {
        if (wordCount > 2) {
            for (int i = 0; i < count; i++) {
                merge(groups[i], other, otherGroups[i]);
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            int at = groups[i] * 2;
            int from = otherGroups[i] * 2;
            long carry = addAt(at, other.words[from]);
            words[at + 1] += other.words[from + 1] + carry;
        }
    }

    /** A sum that does not fit wraps around, as in ClickHouse. */
    void write(int group, ByteSink out) {
        for (int w = 0; w < wordCount - 1; w++) {
            out.putLittleEndian(words[group * wordCount + w], Long.BYTES);
        }
    }

    void read(int group, StateInput in) {
        for (int w = 0; w < wordCount - 1; w++) {
            addWord(group, w, in.signed(Long.BYTES), isSigned && w == wordCount - 2);
        }
    }

    /** What {@link #write} loses of a sum, in units of the spare word. */
    long carry(int group) {
        int spare = (group + 1) * wordCount - 1;
        return words[spare] - (isSigned ? words[spare - 1] >> 63 : 0);
    }

    void addCarry(int group, long carry) {
        words[(group + 1) * wordCount - 1] += carry;
    }

    /** Whether the sum is a signed integer of so many words. */
    boolean fits(int group, int count) {
        int at = group * wordCount;
        for (int w = count; w < wordCount; w++) {
            if (words[at + w] != words[at + count - 1] >> 63) {
                return false;
            }
        }
        return true;
    }

    double toDouble(int group) {
        return fits(group, 1) ? (double) words[group * wordCount] : sum(group).doubleValue();
    }

    BigInteger sum(int group) {
        if (fits(group, 1)) {
            return BigInteger.valueOf(words[group * wordCount]);
        }
        ByteBuffer bigEndian = ByteBuffer.allocate(wordCount * Long.BYTES);
        for (int w = wordCount - 1; w >= 0; w--) {
            bigEndian.putLong(words[group * wordCount + w]);
        }
        return new BigInteger(bigEndian.array());
    }

    long sizeBytes() {
        return 8L * words.length;
    }
}
