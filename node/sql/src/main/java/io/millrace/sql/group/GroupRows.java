package io.millrace.sql.group;

import io.millrace.values.column.Column;
import java.util.List;

/** Finished groups: a column for each key, then one for each call. */
public record GroupRows(List<Column> columns, int rowCount) {
    public GroupRows {
        columns = List.copyOf(columns);
    }

    public long sizeBytes() {
        return columns.stream().mapToLong(Column::sizeBytes).sum();
    }
}
