package io.millrace.sql.function;

import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;

/** What a function gives for a row that it cannot compute. Each choice is a function of its own, named with a suffix. */
public enum OnBadValue {
    THROW(""),
    NULL("OrNull"),
    ZERO("OrZero");

    private final String suffix;

    OnBadValue(String suffix) {
        this.suffix = suffix;
    }

    public String suffix() {
        return suffix;
    }

    public DataType resultType(DataType values) {
        return this == NULL ? new NullableType(values) : values;
    }

    /** @param failed 1 for each row that has no value; {@code values} has zeros there */
    public Column result(Column values, byte[] failed) {
        return this == NULL ? ColumnShapes.withMask(values, failed) : values;
    }
}
