package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.state.StateFormat;
import java.time.ZoneOffset;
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
        boolean showsEnums = TypeTraits.contains(function.type(), EnumType.class::isInstance);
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
                if (showsEnums) {
                    checkValues(accumulator, in);
                }
                if (in.isOldVersion()) {
                    converted.clear();
                    accumulator.write(groupCount - 1, converted);
                    Append.bytes(to, converted.array(), 0, converted.length());
                } else {
                    Append.bytes(to, bytes, from, in.position() - from);
                }
                scratch = !showsEnums && accumulator.sizeBytes(groupCount) < MAX_SCRATCH_BYTES ? accumulator : null;
                return in.position();
            }
        };
    }

    /** Accumulators know only shapes. Whether a number is an element of its enum is checked here, on the result of the only group. */
    private void checkValues(Accumulator accumulator, StateInput in) {
        ByteSink result = new ByteSink(0);
        DataType type = function.type();
        FormatSettings settings = FormatSettings.defaults(ZoneOffset.UTC);
        type.newWriter(settings).binary(accumulator.result(1), 0, result);
        try {
            type.newReader(new ReadContext(settings), type.newBuilder(1)).binary(result.array(), 0, result.length());
        } catch (ParseFailure e) {
            throw new ParseFailure(e.code(), String.valueOf(e.getMessage()), in.position());
        }
    }
}
