package io.millrace.sql.table;

import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a scan as numbered granules, whose columns can be read one by one, in any order and by any thread. Columns are numbered as
 * in the {@link ScanRequest}. The reader counts what it reads, and closes this after the last read has returned.
 */
public interface Granules extends AutoCloseable {
    int count();

    int rowCount(int granule);

    /** What all requested columns of the granule take in memory, by the average of its part. */
    long estimatedBytes(int granule);

    /**
     * Says that these columns of a granule are about to be read, so that a remote table can fetch them side by side. Other tables do not ask
     * which they are.
     */
    default void expect(int granule, Supplier<IntStream> columns) {}

    Column read(int granule, int column);

    /** As {@link #read}, but a column of plain strings may come as a {@code DictionaryColumn}, if it is stored so. */
    default Column readCoded(int granule, int column) {
        return read(granule, column);
    }

    /**
     * Some rows of what {@link #readCoded} gives. If they are few, a table of parts decodes only these.
     *
     * @param rows ascending, none twice
     */
    default Column readRows(int granule, int column, int[] rows) {
        return readCoded(granule, column).gather(rows, rows.length);
    }

    /**
     * The rows that have a sorting key which the {@linkplain ScanRequest#filter filter of the scan} asks for, ascending. Null if the table
     * cannot tell, or they are most of the granule. The filter must still be applied to them.
     */
    default int @Nullable [] candidates(int granule) {
        return null;
    }

    /** Whether the keys that the filter asks for are known to be only a part of this granule's. It reads nothing. */
    default boolean isSoughtIn(int granule) {
        return false;
    }

    /**
     * Reads the lengths of a column of plain strings, by granule, as an {@code IntColumn}. Empty unless that is quicker than reading the
     * strings.
     */
    default Optional<IntFunction<Column>> lengths(int column) {
        return Optional.empty();
    }

    /** For a column of integers. It is far quicker than {@link #read}, and false only if no row has the value. */
    default boolean mayContain(int granule, int column, long value) {
        return true;
    }

    /**
     * What earlier scans have noted of a condition over these columns.
     *
     * @param condition says all else on which the outcome for a row depends
     */
    default KnownOutcomes outcomesOf(String condition, List<Integer> columns) {
        return KnownOutcomes.NONE;
    }

    /** A row for each granule, with its greatest or its least value; empty unless all are known. NULLs do not count. */
    Optional<Column> bounds(int column, boolean isGreatest);

    @Override
    void close();
}
