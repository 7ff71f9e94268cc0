package io.millrace.sql.window;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.List;

/**
 * What a window function is computed from.
 *
 * @param arguments full columns without dictionaries, in the window's order
 */
public record WindowRows(List<Column> arguments, RowSpans partitions, RowSpans peers, RowSpans frames,
        Allowance allowance) {
    public WindowRows {
        arguments = List.copyOf(arguments);
    }

    int rowCount() {
        return partitions.rowCount();
    }
}
