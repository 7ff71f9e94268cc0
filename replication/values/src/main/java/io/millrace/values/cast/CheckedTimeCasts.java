package io.millrace.values.cast;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeRange;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneId;

/** Casts under {@code date_time_overflow_behavior = 'throw'}. As in ClickHouse, that concerns only casts of a time to Date or DateTime. */
final class CheckedTimeCasts {
    private CheckedTimeCasts() {}

    /** The conversion, failing with VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE (321) where it would move a value to the edge. */
    static Conversion of(DataType from, DataType to, ZoneId zone, Conversion conversion) {
        if (!(from instanceof DateType || from instanceof DateTime64Type)
                || !(to == DateType.DATE || to instanceof DateTimeType)) {
            return conversion;
        }
        TimeRange fitting = TimeRange.ofCast(from, (TimeType) to, zone);
        TimeGuard guard = new TimeGuard((TimeType) to,
                FormatSettings.defaults(zone).with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "throw"));
        return column -> {
            LongInput values = LongInput.of(column, from);
            for (int row = 0; row < column.rowCount(); row++) {
                long value = values.at(row);
                // The value under a NULL is zero. West of Greenwich its day is the one before 1970.
                if (!fitting.holds(value) && value != 0) {
                    try {
                        guard.outOfRange(() -> TimeGuard.shown((TimeType) from, value), 0);
                    } catch (ParseFailure e) {
                        throw e.toUser();
                    }
                }
            }
            return conversion.apply(column);
        };
    }
}
