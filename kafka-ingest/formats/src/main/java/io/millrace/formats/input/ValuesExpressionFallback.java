package io.millrace.formats.input;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;

/** Evaluates what stands in VALUES and is no literal of the column's type. */
public interface ValuesExpressionFallback {
    /**
     * Where the expression at {@code from} ends: at the comma or closing parenthesis behind it; {@code endExclusive} when that is
     * not there.
     */
    int end(byte[] source, int from, int endExclusive);

    /**
     * Evaluates the expression {@code source[from, endExclusive)} and appends the value, converted to the field's type, to
     * {@code to}.
     *
     * @return false, and nothing appended, for NULL where the field cannot hold it
     * @throws UserException the expression is wrong, or cannot be converted
     */
    boolean append(byte[] source, int from, int endExclusive, Field field, ColumnBuilder to);
}
