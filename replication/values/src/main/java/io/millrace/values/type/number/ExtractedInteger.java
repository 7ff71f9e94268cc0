package io.millrace.values.type.number;

import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ReadContext;

/** An integer as JSONExtract takes it: also from a boolean, and with its fraction cut off. Owned by one thread. */
final class ExtractedInteger {
    private final IntegerRange range;
    private final DoubleColumnBuilder scratch = new DoubleColumnBuilder(1);
    private final FloatReader floats;
    private long value;

    ExtractedInteger(ReadContext context, NumberType type) {
        this.range = new IntegerRange(type, type.text(), context.settings);
        this.floats = new FloatReader(context, scratch, NumberType.FLOAT64);
    }

    /** Whether the type holds the number, which is then the {@link #value}. */
    boolean read(JsonKind kind, byte[] b, int from, int endExclusive) {
        long digits = 0;
        int p = from;
        while (p < endExclusive && JsonScan.isDigit(b[p])) {
            digits = digits * 10 + b[p++] - '0';
        }
        if (p > from && p == endExclusive) { // the usual case, in one pass
            value = digits;
            return range.holds(b, from, endExclusive, digits, false);
        }
        if (Integers.isInteger(b, from, endExclusive)) {
            value = Integers.sum(b, from, endExclusive);
            boolean isNegative = b[from] == '-';
            return range.holds(b, from, endExclusive, isNegative ? -value : value, isNegative);
        }
        scratch.clear();
        if (!floats.extract(kind, b, from, endExclusive)) {
            return false;
        }
        double number = scratch.build().valueAt(0);
        value = number >= 0x1p63 ? (long) (number - 0x1p63) ^ Long.MIN_VALUE : (long) number;
        return range.holds(number);
    }

    long value() {
        return value;
    }
}
