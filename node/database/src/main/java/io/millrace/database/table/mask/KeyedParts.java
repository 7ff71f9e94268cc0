package io.millrace.database.table.mask;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Reads the sorting keys, versions and delete flags of the parts in one snapshot of a ReplacingMergeTree. They determine which rows a query
 * with FINAL hides as deleted or replaced. Thread-safe.
 */
public interface KeyedParts {
    /** Returns the parts in groups whose key ranges overlap. Within a group, the parts are in the order of the table. */
    List<List<VisiblePart>> groups();

    /**
     * Returns the part's sparse index: a row with the first key of each granule, and a final row with the part's last key. The rows may
     * have only a prefix of the key's columns.
     */
    KeyedBlock marks(VisiblePart part);

    /**
     * Returns a reader of the sorting keys of these granules, which takes an index into the array {@code granules}. Beside the keys, each
     * block has the version as its only column, if the version is wanted and the table has one.
     */
    IntFunction<KeyedBlock> keys(VisiblePart part, int[] granules, boolean wantsVersion);

    /** Returns a column with the greatest version in each granule of the part, or empty if these versions are not known. */
    Optional<Column> greatestVersions(VisiblePart part);

    /**
     * Returns a reader that gives, for a granule's number, the flags that mark its rows as deleted. Empty if the table has no such column.
     */
    Optional<IntFunction<ByteColumn>> deleted(VisiblePart part);
}
