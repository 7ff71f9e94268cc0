package io.millrace.sql.table;

import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;

/**
 * A second form of a table's rows that parts may have: grouped, or in another order. Its expressions are named by their
 * {@link io.millrace.sql.expression.Fingerprints fingerprints}, so a plain column of the table has its own name. Thread-safe.
 */
public interface TableProjection {

    /** The parts of a table at one moment. Close it when both sources have been read. */
    interface Split extends AutoCloseable {
        /** The rows of the projection, in those parts that have it. */
        TableSource projected();

        /** The rows of the other parts, as the table gives them; empty if there are none. */
        Optional<TableSource> rest();

        @Override
        void close();
    }

    String name();

    /** If so, its columns are keys and the states of aggregate calls, and equal keys may occur in many rows. */
    boolean isAggregating();

    Schema schema();

    /** It was made only of the rows that meet all these conditions. */
    List<String> conditions();

    /**
     * @param replaced what the query would ask of the table itself
     * @param columns  a part counts only if its projection has these
     */
    Split split(ScanRequest replaced, List<String> columns, QueryContext context);
}
