package io.millrace.sql.table;

import io.millrace.values.column.Column;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;

/**
 * A necessary condition of every row the query wants, for skipping parts and granules by the range of their values. Scanning
 * may ignore it: the query filters all rows itself. Immutable, thread-safe.
 */
public interface ScanPredicate {

    /** Names of the columns whose ranges tell something. */
    Set<String> columns();

    /**
     * The least and the greatest value of each granule, both included, in the column's type.
     *
     * @param unknown the granules that may have any value, whatever their rows here say
     */
    record Ranges(Column least, Column greatest, BitSet unknown) {
        public Ranges(Column least, Column greatest) {
            this(least, greatest, new BitSet());
        }
    }

    /**
     * The granules whose rows can satisfy the condition.
     *
     * @param ranges by column name; columns without known ranges are left out
     */
    BitSet mayMatch(Map<String, Ranges> ranges, int granuleCount);

    /**
     * For a source that looks rows up by key, as {@code system.zookeeper} does: the values the column must have one of, by
     * {@code column = x} or {@code column IN (…)}; a column of the scanned column's type. Empty when it is not so bound.
     */
    java.util.Optional<Column> requiredValues(String column);
}
