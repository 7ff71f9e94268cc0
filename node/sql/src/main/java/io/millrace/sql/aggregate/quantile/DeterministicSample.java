package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.hash.CityHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.RowSort;
import java.util.Arrays;

/** The values with the smallest hashes of value and determinator: a sample that does not depend on the order of rows or merges. */
final class DeterministicSample implements QuantileSketch {
    private static final int SIZE = 8192;

    private int[] hashes = new int[4];
    private double[] values = new double[4];
    private int count;
    /** No greater hash can get into the sample any more. */
    private int bound = Integer.MAX_VALUE;

    @Override
    public void add(double value, long determinator) {
        take((int) CityHash.combine(determinator, Double.doubleToLongBits(value)), value);
    }

    private void take(int hash, double value) {
        if (hash > bound) {
            return;
        }
        if (count == 2 * SIZE) {
            trim();
        } else if (count == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * count);
            values = Arrays.copyOf(values, 2 * count);
        }
        hashes[count] = hash;
        values[count++] = value;
    }

    /** Sorts by hash, and drops what is not in the sample. */
    private void trim() {
        int[] oldHashes = hashes.clone();
        double[] oldValues = values.clone();
        int[] order = RowSort.sort(count, (a, b) -> hashes[a] != hashes[b] ? Integer.compare(hashes[a], hashes[b])
                : Double.compare(values[a], values[b]));
        count = Math.min(count, SIZE);
        for (int i = 0; i < count; i++) {
            hashes[i] = oldHashes[order[i]];
            values[i] = oldValues[order[i]];
        }
        bound = count == SIZE ? hashes[SIZE - 1] : bound;
    }

    @Override
    public void merge(QuantileSketch other) {
        DeterministicSample that = (DeterministicSample) other;
        for (int i = 0; i < that.count; i++) {
            take(that.hashes[i], that.values[i]);
        }
    }

    @Override
    public void write(ByteSink out) {
        trim();
        StateBytes.putOwnMark(out);
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            out.putLittleEndian(hashes[i], 4);
            StateBytes.putFloating(out, values[i], 8);
        }
    }

    @Override
    public void read(StateInput in) {
        StateBytes.readOwnMark(in);
        long more = in.varint();
        in.require(more <= SIZE, "the sample has more than " + SIZE + " values");
        for (int left = in.count(more, 12); left > 0; left--) {
            take((int) in.signed(4), in.floating(8));
        }
    }

    @Override
    public double at(double level) {
        if (count > SIZE) {
            trim();
        }
        double[] sorted = Arrays.copyOf(values, count);
        Arrays.sort(sorted);
        return count == 0 ? Double.NaN : QuantileRule.INTERPOLATED.interpolate(i -> sorted[i], count, level);
    }

    @Override
    public long sizeBytes() {
        return 12L * hashes.length;
    }
}
