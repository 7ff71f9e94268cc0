package io.millrace.server.catalog;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.values.type.DataType;

/**
 * A column of a table: what was written of it, its resolved type, and the id its chunks carry in parts, never reused.
 */
public record CatalogColumn(int id, DataType declaredType, DdlStatement.ColumnDefinition written) {

    /** The type of the values; see {@link DataType#valueType()}. */
    public DataType type() {
        return declaredType.valueType();
    }

    public String name() {
        return written.name();
    }
}
