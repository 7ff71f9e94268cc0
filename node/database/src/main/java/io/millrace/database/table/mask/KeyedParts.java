package io.millrace.database.table.mask;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** What masks are made of, for the parts of one snapshot. Any thread. */
public interface KeyedParts {
    /** Each in the order of the table. */
    List<List<VisiblePart>> groups();

    /** A row for the first key of each granule, and one for the last key. It may have only the first columns of the key. */
    KeyedBlock marks(VisiblePart part);

    /** Reads these granules, by their place in the array. A block has the version as its only column, if that is wanted and there is one. */
    IntFunction<KeyedBlock> keys(VisiblePart part, int[] granules, boolean wantsVersion);

    /** A row for each granule. Empty if they are not known. */
    Optional<Column> greatestVersions(VisiblePart part);

    /** Reads which rows of a granule are deleted. Empty if the table has no such column. */
    Optional<IntFunction<ByteColumn>> deleted(VisiblePart part);
}
