package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.hash.IntHash;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * For times in milliseconds: whole numbers up to 30,000. Above 5672 values ClickHouse only counts them, from 1024 on in steps of 16
 * that it shows by a value near them, and so does this.
 */
final class TimingSketch implements QuantileSketch {
    private static final int MOST_TINY = 31;
    private static final int MOST_KEPT = 5672;
    private static final int STEPS_START = 1024;
    private static final int STEP = 16;
    private static final int END = 30_000;
    private static final int BIN_COUNT = STEPS_START + (END - STEPS_START) / STEP;
    // The first byte of a state.
    private static final int TINY = 1;
    private static final int KEPT = 2;
    private static final int COUNTED = 3;

    private long count;
    private short[] kept = new short[4];
    /** Null while the values are kept. Values of {@link #END} have no bin. */
    private long @Nullable [] bins;
    private final boolean isWeighted;

    TimingSketch(boolean isWeighted) {
        this.isWeighted = isWeighted;
    }

    @Override
    public void add(double value, long weight) {
        if (value < 0) {
            return;
        }
        int time = (int) Math.min(value, END);
        long times = !isWeighted ? 1 : weight < 0 ? Long.MAX_VALUE : weight;
        if (bins != null || times > MOST_KEPT) {
            countIn(toBins(), time, times);
            count = StateBytes.addCounts(count, times);
        } else {
            for (long i = 0; i < times; i++) {
                take(time);
            }
        }
    }

    private void take(int value) {
        if (bins != null || count == MOST_KEPT) {
            countIn(toBins(), value, 1);
        } else {
            if (count == kept.length) {
                kept = Arrays.copyOf(kept, 2 * kept.length);
            }
            kept[(int) count] = (short) value;
        }
        count = StateBytes.addCounts(count, 1);
    }

    private static void countIn(long[] bins, int value, long times) {
        if (value < END) {
            bins[value < STEPS_START ? value : STEPS_START + (value - STEPS_START) / STEP] += times;
        }
    }

    private long[] toBins() {
        if (bins == null) {
            bins = new long[BIN_COUNT];
            for (int i = 0; i < (int) count; i++) {
                countIn(bins, kept[i], 1);
            }
            kept = new short[0];
        }
        return bins;
    }

    @Override
    public void merge(QuantileSketch other) {
        TimingSketch that = (TimingSketch) other;
        long[] more = that.bins;
        if (more == null) {
            for (int i = 0; i < (int) that.count; i++) {
                take(that.kept[i]);
            }
            return;
        }
        long[] own = toBins();
        Arrays.setAll(own, bin -> own[bin] + more[bin]);
        count = StateBytes.addCounts(count, that.count);
    }

    @Override
    public void write(ByteSink out) {
        int kind = bins != null ? COUNTED : count > MOST_TINY ? KEPT : TINY;
        out.put(kind);
        out.putLittleEndian(count, kind == TINY ? 2 : 8);
        if (bins != null) {
            for (long bin : bins) {
                out.putLittleEndian(bin, 8);
            }
        } else {
            for (int i = 0; i < (int) count; i++) {
                out.putLittleEndian(kept[i], 2);
            }
        }
    }

    @Override
    public void read(StateInput in) {
        long kind = in.signed(1);
        in.require(kind >= TINY && kind <= COUNTED, "its kind is unknown");
        long more = in.unsigned(kind == TINY ? 2 : 8);
        if (kind == COUNTED) {
            in.require(more > BIN_COUNT / 2, "it has bins for too few values");
            long[] own = toBins();
            for (int bin = 0; bin < BIN_COUNT; bin++) {
                own[bin] += in.signed(8);
            }
            count = StateBytes.addCounts(count, more);
            return;
        }
        for (int left = in.count(more, 2); left > 0; left--) {
            int value = (int) in.unsigned(2);
            in.require(value <= END, "a time is above " + END);
            take(value);
        }
    }

    @Override
    public double at(double level) {
        if (bins == null) {
            Arrays.sort(kept, 0, (int) count);
            return count == 0 ? Double.NaN : kept[QuantileRule.EXACT.index((int) count, level)];
        }
        long left = Math.max(1, (long) Math.ceil(count * level));
        for (int bin = 0; bin < BIN_COUNT; bin++) {
            left -= bins[bin];
            if (left <= 0) {
                int step = bin - STEPS_START;
                return step < 0 ? bin : STEPS_START + step * STEP + (int) (IntHash.hash32(step, 0) % STEP) - STEP / 2;
            }
        }
        return END;
    }

    @Override
    public long sizeBytes() {
        return bins == null ? 2L * kept.length : 8L * BIN_COUNT;
    }
}
