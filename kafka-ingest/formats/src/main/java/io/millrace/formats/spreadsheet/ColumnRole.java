package io.millrace.formats.spreadsheet;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.wide.WideIntegerType;

/** What a column's type asks of its cells. */
enum ColumnRole {
    /** Any text fits. */
    TEXT, INTEGER, FLOAT, DECIMAL, BOOL, DATE, TIME,
    /** The type's own reader decides. */
    OTHER;

    static ColumnRole of(DataType type) {
        return switch (TypeTraits.plain(type)) {
            case StringType _ -> TEXT;
            case BoolType _ -> BOOL;
            case NumberType number -> number.isFloating() ? FLOAT : INTEGER;
            case WideIntegerType _ -> INTEGER;
            case DecimalType _ -> DECIMAL;
            case DateType _ -> DATE;
            case TimeType _ -> TIME;
            default -> OTHER;
        };
    }

    boolean isNumber() {
        return this == INTEGER || this == FLOAT || this == DECIMAL;
    }

    boolean isTime() {
        return this == DATE || this == TIME;
    }
}
