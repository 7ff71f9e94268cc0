package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DoubleInput;

/** Counts values by the high 16 bits of their Float32. */
final class BFloat16Sketch implements QuantileSketch {
    private final SortedBins bins = new SortedBins();

    /** Between the signed 16 bits and a key in the order of the values, both ways. */
    private static int ordered(int bits) {
        return bits < 0 ? bits ^ 0x7FFF : bits;
    }

    @Override
    public void add(double value, long determinator) {
        bins.add(ordered(Float.floatToIntBits((float) value) >> 16), 1);
    }

    @Override
    public void merge(QuantileSketch other) {
        bins.merge(((BFloat16Sketch) other).bins);
    }

    @Override
    public void write(ByteSink out) {
        out.putVarint(bins.count());
        for (int i = 0; i < bins.count(); i++) {
            out.putLittleEndian(ordered(bins.key(i)), 2);
            out.putLittleEndian((long) bins.weight(i), 8);
        }
    }

    @Override
    public void read(StateInput in) {
        for (int left = in.varintCount(10); left > 0; left--) {
            bins.add(ordered((int) in.signed(2)), DoubleInput.unsignedToDouble(in.signed(8)));
        }
    }

    @Override
    public double at(double level) {
        return bins.count() == 0 ? Double.NaN
                : Float.intBitsToFloat(ordered(bins.keyReaching(Math.ceil(bins.total() * level))) << 16);
    }

    @Override
    public long sizeBytes() {
        return bins.sizeBytes();
    }
}
