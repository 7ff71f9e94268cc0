package io.millrace.storage.table;

import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;

/** The values of a column that a part lacks, or has in another type, because an ALTER lies between them. */
@FunctionalInterface
public interface DefaultValues {
    /** The type's own default. */
    DefaultValues OF_TYPE = (column, rowCount) -> Columns.defaults(column.type(), rowCount);

    /** A column of {@code rowCount} rows in the column's type; a ConstColumn will do. */
    Column valuesOf(TableColumn column, int rowCount);

    /** The values of a column that the part lacks. */
    default Column missing(TableColumn column, PartManifest part, int rowCount) {
        return valuesOf(column, rowCount);
    }

    /** Stored values in the column's type, where {@link TableColumn#isCurrentIn} is false. */
    default Column cast(TableColumn column, PartManifest part, DataType storedType, Column values) {
        throw new IllegalStateException("column " + column.name() + " is " + storedType.text() + " in part "
                + part.partId() + " and " + column.type().text() + " in the table");
    }
}
