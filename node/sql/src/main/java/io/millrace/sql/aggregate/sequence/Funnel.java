package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;

/** How many steps of a chain follow each other within a window. Keeps pairs of time and step; step 0 is any other event. */
final class Funnel extends ListAccumulator {
    enum Mode {
        /** A step that repeats ends the chain. */
        STRICT_DEDUPLICATION,
        /** Any other event ends the chain, and so does a step that comes too early. */
        STRICT_ORDER,
        /** Each step needs a later time. */
        STRICT_INCREASE,
        /** With STRICT_ORDER, a step that comes too early is ignored. */
        ALLOW_REENTRY;

        static Mode of(String text) {
            for (Mode mode : values()) {
                if (mode.name().toLowerCase(Locale.ROOT).equals(text)) {
                    return mode;
                }
            }
            throw new UserException(text.equals("strict_once") ? ErrorCode.NOT_IMPLEMENTED : ErrorCode.BAD_ARGUMENTS,
                    "Aggregate function windowFunnel does not support the mode '" + text + "'. Its modes are "
                            + Arrays.toString(values()).toLowerCase(Locale.ROOT));
        }
    }

    private final int timeBytes;
    private final int stepCount;
    private final long window;
    private final Set<Mode> modes;

    Funnel(int timeBytes, int stepCount, long window, Set<Mode> modes) {
        this.timeBytes = timeBytes;
        this.stepCount = stepCount;
        this.window = window;
        this.modes = modes;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        LongInput times = LongInput.of(arguments[0], false);
        for (int row = 0; row < rowCount; row++) {
            long met = SequenceAggregates.met(arguments, 1, row);
            if (met == 0 && modes.contains(Mode.STRICT_ORDER)) {
                append(groups[row], times.at(row), 0);
            }
            for (; met != 0; met ^= Long.highestOneBit(met)) {
                append(groups[row], times.at(row), Long.SIZE - Long.numberOfLeadingZeros(met));
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        writePairs(group, timeBytes, 1, out);
    }

    @Override
    public void read(int group, StateInput in) {
        for (int left = readPairCount(in, timeBytes + 1); left > 0; left--) {
            long time = in.unsigned(timeBytes);
            long step = in.unsigned(1);
            in.require(step <= stepCount && (step > 0 || modes.contains(Mode.STRICT_ORDER)),
                    "an event is no step of the funnel");
            append(group, time, step);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.longs(NumberType.UINT8, groupCount, group -> level(sortedPairs(group, true)));
    }

    private int level(long[] events) {
        // For each step, of the latest chain that reached it: when the chain began, and when it got there.
        long[] began = new long[stepCount + 1];
        long[] reached = new long[stepCount + 1];
        int level = 0;
        for (int i = 0; i < events.length && level < stepCount; i += 2) {
            long time = events[i];
            int step = (int) events[i + 1];
            if (level > 0 && endsChain(step, level)) {
                break;
            }
            boolean follows = step > 1 && step <= level + 1 && Long.compareUnsigned(time - began[step - 1], window) <= 0
                    && (time != reached[step - 1] || !modes.contains(Mode.STRICT_INCREASE));
            if (step == 1 || follows) {
                began[step] = follows ? began[step - 1] : time;
                reached[step] = time;
                level = Math.max(level, step);
            }
        }
        return level;
    }

    private boolean endsChain(int step, int level) {
        if (step > level + 1) {
            return modes.contains(Mode.STRICT_ORDER) && !modes.contains(Mode.ALLOW_REENTRY);
        }
        return step == 0 || (step > 1 && step <= level && modes.contains(Mode.STRICT_DEDUPLICATION));
    }
}
