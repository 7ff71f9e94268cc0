package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DoubleInput;
import java.util.Arrays;

/** Dunning's t-digest: neighbouring values join into centroids, which are small near both ends. The constants are ClickHouse's. */
final class TDigest implements QuantileSketch {
    private static final float EPSILON = 0.01f;
    private static final int MAX_CENTROIDS = 2048;
    private static final int MAX_UNMERGED = 2048;
    private static final int MAX_READ = 65_536;

    /** Two floats each, mean and weight, packed so that longs sort by mean. */
    private long[] centroids = new long[4];
    private int count;
    private int unmerged;
    private double total;
    private final boolean isWeighted;

    TDigest(boolean isWeighted) {
        this.isWeighted = isWeighted;
    }

    /** Maps a float's bits to an int in the same order, and back: it is its own inverse. */
    private static int ordered(int bits) {
        return bits ^ ((bits >> 31) >>> 1);
    }

    private static long centroid(double mean, double weight) {
        return (long) ordered(Float.floatToIntBits((float) mean)) << 32
                | Float.floatToIntBits((float) Math.min(weight, Float.MAX_VALUE));
    }

    private float mean(int index) {
        return Float.intBitsToFloat(ordered((int) (centroids[index] >> 32)));
    }

    private float weight(int index) {
        return Float.intBitsToFloat((int) centroids[index]);
    }

    @Override
    public void add(double value, long weight) {
        if (!isWeighted || weight != 0) {
            take(value, isWeighted ? DoubleInput.unsignedToDouble(weight) : 1);
        }
    }

    private void take(double mean, double weight) {
        if (count == centroids.length) {
            centroids = Arrays.copyOf(centroids, 2 * count);
        }
        centroids[count++] = centroid(mean, weight);
        total += weight;
        if (++unmerged > MAX_UNMERGED) {
            compress();
        }
    }

    private void compress() {
        if (unmerged == 0) {
            return;
        }
        unmerged = 0;
        Arrays.sort(centroids, 0, count);
        join(0);
        if (count > MAX_CENTROIDS) {
            join(4 * total / MAX_CENTROIDS);
        }
    }

    /** Joins neighbours while their weight is within the bound for their place, or within {@code leastBound}. */
    private void join(double leastBound) {
        int done = 0;
        double before = 0;
        double mean = mean(0);
        double weight = weight(0);
        for (int i = 1; i < count; i++) {
            double low = (before + weight / 2) / total;
            double high = (before + weight + weight(i) / 2) / total;
            double bound = Math.max(leastBound, total * EPSILON * 4 * Math.min(low * (1 - low), high * (1 - high)));
            if (weight + weight(i) <= bound && (mean == mean(i) || Double.isFinite(mean - mean(i)))) {
                weight += weight(i);
                mean += mean == mean(i) ? 0 : weight(i) * (mean(i) - mean) / weight;
            } else {
                centroids[done++] = centroid(mean, weight);
                before += weight;
                mean = mean(i);
                weight = weight(i);
            }
        }
        centroids[done] = centroid(mean, weight);
        count = done + 1;
    }

    @Override
    public void merge(QuantileSketch other) {
        TDigest that = (TDigest) other;
        for (int i = 0; i < that.count; i++) {
            take(that.mean(i), that.weight(i));
        }
    }

    @Override
    public void write(ByteSink out) {
        compress();
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            StateBytes.putFloating(out, mean(i), 4);
            StateBytes.putFloating(out, weight(i), 4);
        }
    }

    @Override
    public void read(StateInput in) {
        long more = in.varint();
        in.require(more <= MAX_READ, "it has too many centroids");
        for (int left = in.count(more, 8); left > 0; left--) {
            double mean = in.floating(4);
            double weight = in.floating(4);
            in.require(!Double.isNaN(mean) && weight > 0 && Double.isFinite(weight), "a centroid is impossible");
            take(mean, weight);
        }
    }

    @Override
    public double at(double level) {
        compress();
        double rank = level * total;
        double before = 0;
        for (int i = 0; i < count; i++) {
            if (before + weight(i) / 2 >= rank) {
                return i == 0 ? mean(0) : between(i, before, rank);
            }
            before += weight(i);
        }
        return count == 0 ? Double.NaN : mean(count - 1);
    }

    /** Between a centroid and the one before it, which meet at the rank {@code border}. A single value is not spread out. */
    private double between(int index, double border, double rank) {
        double left = border - (weight(index - 1) == 1 ? 0 : weight(index - 1) / 2);
        double right = border + (weight(index) == 1 ? 0 : weight(index) / 2);
        if (rank <= left || rank >= right) {
            return mean(rank <= left ? index - 1 : index);
        }
        double share = ((float) rank - (float) left) / (float) (right - left);
        return (float) ((1 - share) * mean(index - 1) + share * mean(index));
    }

    @Override
    public long sizeBytes() {
        return 8L * centroids.length;
    }
}
