package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.number.NumberType;

/** Pairs of start and end: the length that they cover together, or the most that are open at once. */
final class TimeSpans extends ListAccumulator {
    enum Answer {
        LENGTH, PEAK, PEAK_POSITION
    }

    private final NumberBits ends;
    private final Answer answer;

    TimeSpans(NumberBits ends, Answer answer) {
        this.ends = ends;
        this.answer = answer;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Kernels.RowToLong starts = ends.rows(arguments[0], ends.type());
        Kernels.RowToLong stops = ends.rows(arguments[1], ends.type());
        for (int row = 0; row < rowCount; row++) {
            long start = starts.apply(row);
            long stop = stops.apply(row);
            boolean isTurned = answer == Answer.LENGTH && ends.isLess(stop, start);
            append(groups[row], isTurned ? stop : start, isTurned ? start : stop);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        StateBytes.putOwnMark(out);
        out.putVarint(size(group) / 2);
        for (int i = 0; i < size(group); i++) {
            ends.write(at(group, i), out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        StateBytes.readOwnMark(in);
        for (int left = in.varintCount(2 * ends.type().widthBytes()); left > 0; left--) {
            append(group, ends.read(in), ends.read(in));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        NumberType wide = answer == Answer.LENGTH && ends.type().isFloating() ? NumberType.FLOAT64 : NumberType.UINT64;
        return (answer == Answer.PEAK_POSITION ? ends : new NumberBits(wide)).column(groupCount, this::sweep);
    }

    private long sweep(int group) {
        // Starts have even places. At the same point, ends come first.
        int[] points = RowSort.sort(size(group), (a, b) -> {
            int order = ends.compare(at(group, a), at(group, b));
            return order != 0 ? order : b % 2 - a % 2;
        });
        long open = 0;
        long opened = 0;
        long length = 0;
        long peak = 0;
        long peakPosition = 0;
        for (int point : points) {
            long position = at(group, point);
            if (point % 2 == 0) {
                opened = open++ == 0 ? position : opened;
            } else if (--open == 0) {
                length = ends.plus(length, ends.minus(position, opened));
            }
            if (open > peak) {
                peak = open;
                peakPosition = position;
            }
        }
        return switch (answer) {
            case LENGTH -> length;
            case PEAK -> peak;
            case PEAK_POSITION -> peakPosition;
        };
    }
}
