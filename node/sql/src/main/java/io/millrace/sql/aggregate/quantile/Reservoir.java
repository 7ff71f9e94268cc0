package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import java.util.function.IntUnaryOperator;

/** A uniform sample of one group's values. Its generator (PCG, XSH-RS) has a fixed seed and is part of the state, as in ClickHouse. */
final class Reservoir extends KeptValues {
    private static final int SIZE = 8192;
    private static final long MULTIPLIER = 6364136223846793005L;
    /** A state has the generator as text: multiplier, increment, present value. */
    private static final String GENERATOR = MULTIPLIER + " 0 ";

    private long total;
    private long random = 123_459;

    Reservoir(QuantileNumbers numbers) {
        super(numbers);
    }

    private long next32() {
        long old = random;
        random *= MULTIPLIER;
        return ((old ^ (old >>> 22)) >>> (22 + (old >>> 61))) & 0xFFFFFFFFL;
    }

    private long nextBelow(long bound) {
        return bound <= 0xFFFFFFFFL ? next32() % bound : Long.remainderUnsigned((next32() << 32) + next32(), bound);
    }

    @Override
    void add(long[] source, int index) {
        total = StateBytes.addCounts(total, 1);
        if (count < SIZE) {
            super.add(source, index);
            return;
        }
        long place = nextBelow(total);
        if (place < SIZE) {
            set((int) place, source, index);
        }
    }

    @Override
    void addAll(long[] source, int from, int endExclusive) {
        for (int i = from; i < endExclusive; i++) {
            add(source, i);
        }
    }

    @Override
    void addShared(long[] source, int sourceCount) {
        addAll(source, 0, sourceCount);
    }

    @Override
    void merge(KeptValues other) {
        Reservoir that = (Reservoir) other;
        if (that.total <= SIZE) {
            super.merge(that);
        } else if (total <= SIZE) {
            long[] few = words;
            int fewCount = count;
            words = that.words.clone();
            count = SIZE;
            total = that.total;
            random = that.random;
            for (int i = 0; i < fewCount; i++) {
                add(few, i);
            }
        } else {
            total = StateBytes.addCounts(total, that.total);
            for (int i = 0; i < SIZE; i++) {
                if (nextBelow(total) < that.total) {
                    set(i, that.words, i);
                }
            }
        }
    }

    @Override
    void write(ByteSink out) {
        String generator = GENERATOR + Long.toUnsignedString(random);
        out.putLittleEndian(SIZE, 8);
        out.putLittleEndian(total, 8);
        out.putVarint(generator.length());
        out.put(generator);
        writeValues(out);
    }

    @Override
    void read(StateInput in) {
        Reservoir that = new Reservoir(numbers);
        in.require(in.signed(8) == SIZE, "the size of the sample is not " + SIZE);
        that.total = in.signed(8);
        long length = in.varint();
        in.require(length > GENERATOR.length() && length <= GENERATOR.length() + 20, "the random generator is unknown");
        that.random = 0;
        for (int i = 0; i < length; i++) {
            long c = in.signed(1);
            boolean isValue = i >= GENERATOR.length();
            in.require(isValue ? c >= '0' && c <= '9' : c == GENERATOR.charAt(i), "the random generator is unknown");
            that.random = isValue ? that.random * 10 + c - '0' : 0;
        }
        that.readValues(Math.min(SIZE, that.total), in);
        merge(that);
    }

    /** Arranges a copy: the places decide what later values replace. */
    @Override
    Ranked rank(int[] ranks) {
        long[] copy = words.clone();
        numbers.arrange(copy, count, ranks);
        return new Ranked(copy, IntUnaryOperator.identity());
    }
}
