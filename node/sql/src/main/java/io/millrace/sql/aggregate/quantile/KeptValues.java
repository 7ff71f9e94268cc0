package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;

/** All values of one group. */
sealed class KeptValues permits Reservoir {
    private static final long[] NO_WORDS = {};

    final QuantileNumbers numbers;
    long[] words = NO_WORDS;
    int count;

    KeptValues(QuantileNumbers numbers) {
        this.numbers = numbers;
    }

    /** Takes the number at {@code index} of {@code source}. */
    void add(long[] source, int index) {
        makeRoom(1);
        set(count++, source, index);
    }

    private void makeRoom(int more) {
        long length = ((long) count + more) * numbers.wordCount();
        if (length > words.length) {
            words = Arrays.copyOf(words, Allowance.grownLength(words.length, Math.max(8, length), Long.BYTES));
        }
    }

    final void set(int at, long[] source, int index) {
        int size = numbers.wordCount();
        if (size == 1) {
            words[at] = source[index];
        } else {
            System.arraycopy(source, index * size, words, at * size, size);
        }
    }

    void merge(KeptValues other) {
        for (int i = 0; i < other.count; i++) {
            add(other.words, i);
        }
    }

    void write(ByteSink out) {
        out.putVarint(count);
        writeValues(out);
    }

    final void writeValues(ByteSink out) {
        for (int i = 0; i < count; i++) {
            numbers.write(words, i, out);
        }
    }

    /** Reads a state and merges it. */
    void read(StateInput in) {
        readValues(in.varint(), in);
    }

    final void readValues(long more, StateInput in) {
        makeRoom(in.count(more, numbers.widthBytes()));
        for (long i = 0; i < more; i++) {
            numbers.read(in, words, count++);
        }
    }

    long[] sort() {
        numbers.sort(words, count);
        return words;
    }
}
