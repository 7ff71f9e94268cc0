package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.function.ToLongFunction;

/** The events for an {@link EventPattern}: pairs of a time and the conditions met. A row that meets none is no event. */
final class EventSequence extends ListAccumulator {
    private final int timeBytes;
    private final NumberType result;
    private final ToLongFunction<long[]> answer;

    EventSequence(int timeBytes, NumberType result, ToLongFunction<long[]> answer) {
        this.timeBytes = timeBytes;
        this.result = result;
        this.answer = answer;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        LongInput times = LongInput.of(arguments[0], false);
        for (int row = 0; row < rowCount; row++) {
            long met = SequenceAggregates.met(arguments, 1, row);
            if (met != 0) {
                append(groups[row], times.at(row), met);
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        writePairs(group, timeBytes, Long.BYTES, out);
    }

    @Override
    public void read(int group, StateInput in) {
        for (int left = readPairCount(in, timeBytes + Long.BYTES); left > 0; left--) {
            append(group, in.unsigned(timeBytes), in.signed(Long.BYTES));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.longs(result, groupCount, group -> answer.applyAsLong(sortedPairs(group, false)));
    }
}
