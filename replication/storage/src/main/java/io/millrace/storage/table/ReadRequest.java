package io.millrace.storage.table;

import io.millrace.storage.part.TableColumn;
import java.util.List;

/**
 * What to read.
 *
 * @param columns  in the order of the blocks' fields; may be empty, for row counts alone
 * @param defaults for parts that are older than a column
 */
public record ReadRequest(List<TableColumn> columns, GranulePruner pruner, DefaultValues defaults) {
    public ReadRequest {
        columns = List.copyOf(columns);
    }

    public ReadRequest(List<TableColumn> columns) {
        this(columns, GranulePruner.NONE, DefaultValues.OF_TYPE);
    }
}
