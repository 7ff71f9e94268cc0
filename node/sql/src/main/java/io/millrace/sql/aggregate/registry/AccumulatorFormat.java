package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.state.StateFormat;
import org.jspecify.annotations.Nullable;

/** Checks states by reading them into an accumulator: what passes here can be merged later, because the code is the same. */
record AccumulatorFormat(AggregateFunction function, int version) implements StateFormat {
    private static final int MAX_SCRATCH_BYTES = 1 << 16;

    @Override
    public String layout() {
        return function.layout();
    }

    @Override
    public byte[] copyEmptyState() {
        return function.newAccumulator().states(1).copyBytesAt(0);
    }

    @Override
    public Checker newChecker(int sentVersion) {
        return new Checker() {
            private final StateInput in = new StateInput(sentVersion < version);
            private final ByteSink converted = new ByteSink(0);
            // Each state gets a new group in it. Dropped when it is large, and after a failure.
            private @Nullable Accumulator scratch;
            private int groupCount;

            @Override
            public int append(byte[] bytes, int from, int endExclusive, ColumnBuilder to) {
                Accumulator accumulator = scratch;
                scratch = null;
                if (accumulator == null) {
                    accumulator = function.newAccumulator();
                    groupCount = 0;
                }
                accumulator.reserve(++groupCount);
                accumulator.read(groupCount - 1, in.over(bytes, from, endExclusive));
                if (in.isOldVersion()) {
                    converted.clear();
                    accumulator.write(groupCount - 1, converted);
                    Append.bytes(to, converted.array(), 0, converted.length());
                } else {
                    Append.bytes(to, bytes, from, in.position() - from);
                }
                scratch = accumulator.sizeBytes(groupCount) < MAX_SCRATCH_BYTES ? accumulator : null;
                return in.position();
            }
        };
    }
}
