package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** For a plain call of quantileTDigest: exact while there are few values, then a digest. Its bytes are never stored in a part. */
final class LateDigest implements QuantileSketch {
    private static final int MOST_KEPT = 1 << 16;

    private double[] kept = new double[0];
    private int count;
    private @Nullable TDigest digest;

    @Override
    public void add(double value, long second) {
        if (digest != null || count == MOST_KEPT) {
            toDigest().add(value, 0);
            return;
        }
        if (count == kept.length) {
            kept = Arrays.copyOf(kept, Math.max(4, 2 * count));
        }
        kept[count++] = value;
    }

    private TDigest toDigest() {
        if (digest == null) {
            digest = new TDigest(false);
            for (int i = 0; i < count; i++) {
                digest.add(kept[i], 0);
            }
            kept = new double[0];
            count = 0;
        }
        return digest;
    }

    @Override
    public void merge(QuantileSketch other) {
        LateDigest that = (LateDigest) other;
        for (int i = 0; i < that.count; i++) {
            add(that.kept[i], 0);
        }
        if (that.digest != null) {
            toDigest().merge(that.digest);
        }
    }

    @Override
    public void write(ByteSink out) {
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            StateBytes.putFloating(out, kept[i], Double.BYTES);
        }
        out.put(digest == null ? 0 : 1);
        if (digest != null) {
            digest.write(out);
        }
    }

    @Override
    public void read(StateInput in) {
        for (int left = in.varintCount(Double.BYTES); left > 0; left--) {
            add(in.floating(Double.BYTES), 0);
        }
        if (in.flag()) {
            toDigest().read(in);
        }
    }

    @Override
    public double at(double level) {
        if (digest != null) {
            return digest.at(level);
        }
        Arrays.sort(kept, 0, count);
        return count == 0 ? Double.NaN : QuantileRule.INTERPOLATED.interpolate(i -> kept[i], count, level);
    }

    @Override
    public long sizeBytes() {
        return digest == null ? 8L * kept.length : digest.sizeBytes();
    }
}
