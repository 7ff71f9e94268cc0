package io.millrace.database.table.mergetree.variant;

import io.millrace.values.column.Column;
import java.util.List;

/** Computes one row for each run, for some columns that belong together. A result may be folded again with later rows. Immutable. */
interface ColumnFold {
    List<String> names();

    /** Takes and gives the columns of {@link #names}, without constants. */
    List<Column> fold(List<Column> columns, int[] runOfRow, int runCount);
}
