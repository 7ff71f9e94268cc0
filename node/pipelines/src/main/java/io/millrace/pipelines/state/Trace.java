package io.millrace.pipelines.state;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.List;

/** The figures of one pipeline in consecutive steps. NaN stands for what is not known. Immutable. */
final class Trace {
    static final int STEP_SECONDS = 10;
    static final Trace EMPTY = new Trace(0, new float[0][]);

    /** What is noted at each step, and how the values of two nodes make one. */
    enum Figure {
        RATE, LAG_MESSAGES, LAG_SECONDS, RETENTION_LEFT_SECONDS;

        /** NaN only if both are. */
        double combine(double a, double b) {
            if (Double.isNaN(a) || Double.isNaN(b)) {
                return Double.isNaN(a) ? b : a;
            }
            return switch (this) {
                case RATE, LAG_MESSAGES -> a + b;
                case LAG_SECONDS -> Math.max(a, b);
                case RETENTION_LEFT_SECONDS -> Math.min(a, b);
            };
        }
    }

    private static final Figure[] FIGURES = Figure.values();

    private final long firstStep;
    /** By figure, then by step. It may have only the first figures. */
    private final float[][] values;

    /** Takes ownership of the arrays, which are equally long. */
    Trace(long firstStep, float[][] values) {
        this.firstStep = firstStep;
        this.values = values;
    }

    /** The step in which this Unix time lies. */
    static long stepAt(long unixMs) {
        return unixMs / (STEP_SECONDS * 1000L);
    }

    long firstStep() {
        return firstStep;
    }

    long endStepExclusive() {
        return firstStep + (values.length == 0 ? 0 : values[0].length);
    }

    @SuppressWarnings("EnumOrdinal") // The figures are kept in the order of their constants.
    double value(Figure figure, long step) {
        return figure.ordinal() < values.length && step >= firstStep && step < endStepExclusive()
                ? values[figure.ordinal()][(int) (step - firstStep)]
                : Double.NaN;
    }

    /**
     * The traces of several nodes as one, within these steps. It ends with the last step that all have noted, since a sum without one of
     * them would look like a fall. A trace that has ended earlier, as that of a drained node has, holds nothing back.
     */
    static Trace sum(List<Trace> traces, long fromStep, long endStepExclusive) {
        List<Trace> inRange = traces.stream()
                .filter(each -> each.endStepExclusive() > fromStep && each.firstStep < endStepExclusive)
                .toList();
        if (inRange.isEmpty()) {
            return EMPTY;
        }
        long first = Math.max(fromStep, inRange.stream().mapToLong(Trace::firstStep).min().orElseThrow());
        long latest = Math.min(endStepExclusive,
                inRange.stream().mapToLong(Trace::endStepExclusive).max().orElseThrow());
        long end = inRange.stream().anyMatch(each -> each.endStepExclusive() == latest - 1) ? latest - 1 : latest;
        float[][] sums = new float[inRange.getFirst().values.length][(int) Math.max(0, end - first)];
        for (int figure = 0; figure < sums.length; figure++) {
            for (int i = 0; i < sums[figure].length; i++) {
                double sum = Double.NaN;
                for (Trace trace : inRange) {
                    sum = FIGURES[figure].combine(sum, trace.value(FIGURES[figure], first + i));
                }
                sums[figure][i] = (float) sum;
            }
        }
        return new Trace(first, sums);
    }

    void write(ByteWriter out) {
        out.i64(firstStep);
        out.u8(values.length);
        out.i32((int) (endStepExclusive() - firstStep));
        for (float[] figure : values) {
            for (float value : figure) {
                out.i32(Float.floatToIntBits(value));
            }
        }
    }

    static Trace read(ByteReader in) {
        long firstStep = in.i64();
        float[][] values = new float[in.u8()][in.count()];
        for (float[] figure : values) {
            for (int i = 0; i < figure.length; i++) {
                figure[i] = Float.intBitsToFloat(in.i32());
            }
        }
        return new Trace(firstStep, values);
    }
}
