package io.millrace.storage.merge;

import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.RowComparator;
import org.jspecify.annotations.Nullable;

/**
 * Passes the rows of a part on, and fails if they are not in key order. Keys are computed again for a merge, and may differ from those
 * of the insert, for example after a change of the time zone. Merging such a part would spread the disorder. Owned by one thread.
 */
final class OrderCheck implements SortedRows {
    private final VisiblePart part;
    private final SortedRows source;
    private @Nullable KeyedBlock lastRow;
    private long rowCount;

    OrderCheck(VisiblePart part, SortedRows source) {
        this.part = part;
        this.source = source;
    }

    @Override
    public @Nullable KeyedBlock next() {
        KeyedBlock block = source.next();
        if (block == null || block.rowCount() == 0 || block.key().size() == 0) {
            return block;
        }
        if (lastRow != null && lastRow.keyComparator(block).compare(0, 0) > 0) {
            throw reject(block, 0);
        }
        RowComparator keys = block.keyComparator(block);
        for (int row = 1; row < block.rowCount(); row++) {
            if (keys.compare(row - 1, row) > 0) {
                throw reject(block, row);
            }
        }
        lastRow = block.slice(block.rowCount() - 1, block.rowCount());
        rowCount += block.rowCount();
        return block;
    }

    private UserException reject(KeyedBlock block, int row) {
        part.stored().mergeNotes().noteUnsorted();
        return new UserException(ErrorCode.INCORRECT_DATA, "Cannot merge part " + part.name() + ": row "
                + (rowCount + row + 1) + " is not in the order of the sorting key ("
                + String.join(", ", block.key().names())
                + "). If the key depends on the time zone, give all nodes the zone that the part was written with");
    }
}
