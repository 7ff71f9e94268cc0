package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;

/** DDSketch (Masson, Rim and Lee): counts values in bins whose bounds grow by the factor gamma, so the relative error is bounded. */
final class DdSketch implements QuantileSketch {
    // The bytes that start the sections of a state.
    private static final int MAPPING = 2;
    private static final int POSITIVE = 1;
    private static final int NEGATIVE = 3;
    private static final int ZEROS = 4;
    // The two forms of bins.
    private static final int SPARSE = 4;
    private static final int DENSE = 12;

    private final double accuracy;
    private final double gamma;
    private final double binsPerLog;
    private final SortedBins positive = new SortedBins();
    private final SortedBins negative = new SortedBins();
    private double zeros;

    DdSketch(double accuracy) {
        this.accuracy = accuracy;
        this.gamma = (1 + accuracy) / (1 - accuracy);
        this.binsPerLog = 1 / StrictMath.log(gamma);
    }

    @Override
    public void add(double value, long determinator) {
        if (Math.abs(value) <= Double.MIN_NORMAL * gamma) {
            zeros++;
        } else if (Double.isFinite(value)) {
            (value > 0 ? positive : negative).add((int) (StrictMath.log(Math.abs(value)) * binsPerLog), 1);
        }
    }

    @Override
    public void merge(QuantileSketch other) {
        DdSketch that = (DdSketch) other;
        positive.merge(that.positive);
        negative.merge(that.negative);
        zeros += that.zeros;
    }

    @Override
    public void write(ByteSink out) {
        out.put(MAPPING);
        StateBytes.putFloating(out, gamma, 8);
        StateBytes.putFloating(out, 0, 8);
        out.put(POSITIVE);
        writeBins(positive, out);
        out.put(NEGATIVE);
        writeBins(negative, out);
        out.put(ZEROS);
        StateBytes.putFloating(out, zeros, 8);
    }

    private static void writeBins(SortedBins bins, ByteSink out) {
        out.put(SPARSE);
        out.putVarint(bins.count());
        for (int i = 0; i < bins.count(); i++) {
            long step = (long) bins.key(i) - (i == 0 ? 0 : bins.key(i - 1));
            out.putVarint((step << 1) ^ (step >> 63));
            StateBytes.putFloating(out, bins.weight(i), 8);
        }
    }

    @Override
    public void read(StateInput in) {
        in.require(in.signed(1) == MAPPING && Math.abs(in.floating(8) / gamma - 1) < 1e-12 && in.floating(8) == 0,
                "it has another relative accuracy");
        readBins(POSITIVE, positive, in);
        readBins(NEGATIVE, negative, in);
        in.require(in.signed(1) == ZEROS, "the count of zeros is missing");
        zeros += readWeight(in);
    }

    private void readBins(int section, SortedBins bins, StateInput in) {
        in.require(in.signed(1) == section, "bins are missing");
        long form = in.signed(1);
        in.require(form == SPARSE || form == DENSE, "the form of the bins is unknown");
        int count = in.varintCount(8);
        long key = form == DENSE ? readZigzag(in) : 0;
        long step = form == DENSE ? readZigzag(in) : 0;
        double maxKey = StrictMath.log(Double.MAX_VALUE) * binsPerLog;
        for (int i = 0; i < count; i++) {
            key += form == SPARSE ? readZigzag(in) : 0;
            in.require(Math.abs((double) key) <= maxKey, "a bin is out of range");
            bins.add((int) key, readWeight(in));
            key += step;
        }
    }

    private static long readZigzag(StateInput in) {
        long bits = in.varint();
        return (bits >>> 1) ^ -(bits & 1);
    }

    private static double readWeight(StateInput in) {
        double weight = in.floating(8);
        in.require(weight >= 0, "a count is negative or not a number");
        return weight;
    }

    @Override
    public double at(double level) {
        double below = negative.total();
        double total = below + zeros + positive.total();
        if (total == 0) {
            return Double.NaN;
        }
        double rank = level * Math.max(0, total - 1);
        if (rank < below) {
            return -value(negative.keyReaching(below - rank));
        }
        return rank < below + zeros || positive.count() == 0 ? 0
                : value(positive.keyReaching(Math.nextUp(rank - zeros - below)));
    }

    private double value(int key) {
        return StrictMath.exp(key / binsPerLog) * (1 + accuracy);
    }

    @Override
    public long sizeBytes() {
        return positive.sizeBytes() + negative.sizeBytes();
    }
}
