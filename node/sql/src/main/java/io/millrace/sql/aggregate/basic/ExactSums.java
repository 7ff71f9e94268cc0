package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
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

    void add(Column column, int[] groups, int rowCount) {
        if (column instanceof FixedBytesColumn wide) {
            int top = wide.width() / Long.BYTES - 1;
            for (int i = 0; i < rowCount; i++) {
                for (int w = 0; w <= top; w++) {
                    addWord(groups[i], w, wide.wordAt(i, w), isSigned && w == top);
                }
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
