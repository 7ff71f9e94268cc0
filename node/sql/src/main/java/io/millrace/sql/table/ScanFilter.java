package io.millrace.sql.table;

import io.millrace.sql.expression.Bound;
import java.util.Map;

/**
 * The condition that a query applies to the rows of a scan, for skip indexes. It may also read slots of other tables.
 *
 * @param columns the names of the table's columns by slot
 */
public record ScanFilter(Bound condition, Map<Integer, String> columns) {

    public ScanFilter {
        columns = Map.copyOf(columns);
    }
}
