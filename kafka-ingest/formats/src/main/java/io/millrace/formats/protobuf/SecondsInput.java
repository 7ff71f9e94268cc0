package io.millrace.formats.protobuf;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeType;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Reads a Timestamp or Duration: whole seconds in field 1, nanoseconds in field 2. Digits that the column lacks are cut off. */
final class SecondsInput extends FieldInput {
    static final int SECONDS_TAG = 1 << 3;
    static final int NANOS_TAG = 2 << 3;
    static final long NANOS_PER_SECOND = 1_000_000_000;

    private final ColumnSlot slot;
    private final long ticksPerSecond;
    private final long minSeconds;
    private final long maxSeconds;
    /** Null for a Duration. */
    private final @Nullable TimeGuard times;
    private ColumnBuilder column;
    private boolean isPresent;
    private long seconds;
    private long nanos;

    SecondsInput(FieldMatch.Seconds match, FormatSettings settings) {
        super(match.field());
        this.slot = match.slot();
        this.ticksPerSecond = Integers.powerOfTen(slot.scale());
        long limit = (slot.plain() instanceof DecimalType decimal ? Integers.powerOfTen(decimal.precision())
                : Long.MAX_VALUE) / ticksPerSecond - 1;
        boolean isDateTime = slot.plain() instanceof DateTimeType;
        this.minSeconds = isDateTime ? 0 : Math.max(-limit, ScalarInput.MIN_SECONDS);
        this.maxSeconds = isDateTime ? 0xFFFF_FFFFL : Math.min(limit, ScalarInput.MAX_SECONDS);
        this.times = slot.plain() instanceof TimeType time ? new TimeGuard(time, settings) : null;
        this.column = slot.type().newBuilder(0);
    }

    @Override
    void bind(IntFunction<ColumnBuilder> columns) {
        column = slot.builder(columns);
        isPresent = false;
    }

    @Override
    void read(ProtobufWire wire) {
        if (!isPresent) {
            isPresent = true;
            seconds = 0;
            nanos = 0;
        }
        int outer = wire.limit;
        wire.limit = wire.lengthEnd();
        while (wire.at < wire.limit) {
            int inner = wire.tag();
            switch (inner) {
                case SECONDS_TAG -> seconds = wire.varint();
                case NANOS_TAG -> nanos = (int) wire.varint();
                default -> throw wire.damaged("the field " + field + " holds something else than seconds and nanos");
            }
        }
        wire.limit = outer;
    }

    @Override
    void finish(ProtobufWire wire) {
        if (!isPresent) {
            column.appendDefault();
            return;
        }
        isPresent = false;
        if (Math.abs(nanos) >= NANOS_PER_SECOND) {
            throw doesNotFit("");
        }
        long ticks = seconds < minSeconds || seconds > maxSeconds ? edge()
                : seconds * ticksPerSecond + nanos * ticksPerSecond / NANOS_PER_SECOND;
        if (column instanceof NullableColumnBuilder nullable) {
            Append.bits(nullable.values(), ticks);
            nullable.endValue();
        } else {
            Append.bits(column, ticks);
        }
    }

    private long edge() {
        if (times == null || times.overflow() != TimeOverflow.SATURATE) {
            throw doesNotFit(times == null ? "" : times.advice());
        }
        return times.number(seconds < 0 ? Long.MIN_VALUE : Long.MAX_VALUE, 0);
    }

    private UserException doesNotFit(String advice) {
        return new UserException(ErrorCode.PROTOBUF_BAD_CAST, "The value " + seconds + " s " + nanos
                + " ns in the field " + field + " does not fit the column " + slot + advice);
    }
}
