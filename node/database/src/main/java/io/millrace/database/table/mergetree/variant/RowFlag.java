package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;

/** A column of one byte that tells live rows from those that delete or cancel another. */
public record RowFlag(String column, int live, int dead) {
    /** @throws UserException INCORRECT_DATA (117) when a row has neither value */
    public void check(Block block) {
        ByteColumn values = values(block);
        for (int row = 0; row < block.rowCount(); row++) {
            int value = dead < 0 ? values.valueAt(row) : values.unsignedAt(row);
            if (value != live && value != dead) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "Incorrect data: " + column + " = " + value + " in row " + (row + 1)
                                + " of the block (must be " + live + " or " + dead + ")");
            }
        }
    }

    public Block liveRows(Block block) {
        int[] rows = new int[block.rowCount()];
        int count = findLive(block, rows);
        return count == rows.length ? block : block.gather(rows, count);
    }

    /** Drops the rows that FINAL hides. */
    MergeRule cleanup() {
        return source -> () -> {
            KeyedBlock next = source.next();
            if (next == null) {
                return null;
            }
            int[] rows = new int[next.rowCount()];
            return KeyRule.pick(next, rows, findLive(next.block(), rows));
        };
    }

    /** Returns how many rows it has put into {@code rows}. */
    private int findLive(Block block, int[] rows) {
        ByteColumn values = values(block);
        int count = 0;
        for (int row = 0; row < rows.length; row++) {
            if (values.valueAt(row) == live) {
                rows[count++] = row;
            }
        }
        return count;
    }

    private ByteColumn values(Block block) {
        return (ByteColumn) Columns.full(block.column(column));
    }
}
