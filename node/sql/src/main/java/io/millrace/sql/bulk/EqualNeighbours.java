package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import org.jspecify.annotations.Nullable;

/** Finds the runs of equal keys in neighbouring rows, as sorted tables and the events of one visit have them. */
final class EqualNeighbours {
    private EqualNeighbours() {}

    /** For each of the first rows, the number of its run. A run may be cut into several. Null for a column of another form. */
    static int @Nullable [] runNumbers(Column[] columns, int rowCount) {
        int[] starts = new int[Allowance.arrayLength(rowCount, Integer.BYTES)];
        for (Column column : columns) {
            if (!markChanges(column, starts)) {
                return null;
            }
        }
        for (int row = 1; row < rowCount; row++) {
            starts[row] += starts[row - 1];
        }
        return starts;
    }

    /** Sets 1 at each row that differs from the one before. */
    private static boolean markChanges(Column column, int[] starts) {
        switch (column) {
            case ConstColumn _ -> {
                // It never changes.
            }
            case DictionaryColumn c -> markChanges(new IntColumn(c.codes(), c.offset(), c.rowCount()), starts);
            case StringColumn c -> markChanges(KeyBytes.of(c, starts.length), starts);
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _ -> {
                long[] bits = new long[Allowance.arrayLength(starts.length, Long.BYTES)];
                KeyBits.read(column, bits.length, bits);
                markChanges(bits, starts);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void markChanges(long[] bits, int[] starts) {
        for (int row = 1; row < starts.length; row++) {
            long difference = bits[row] ^ bits[row - 1];
            starts[row] |= (int) ((difference | -difference) >>> 63);
        }
    }

    private static void markChanges(KeyBytes strings, int[] starts) {
        for (int row = 1; row < starts.length; row++) {
            if (starts[row] == 0
                    && !strings.isEqual(row, strings.bytes(), strings.starts()[row - 1], strings.ends()[row - 1])) {
                starts[row] = 1;
            }
        }
    }
}
