package io.millrace.formats.parquet;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import java.util.Arrays;

/**
 * The entries that some rows have at one field, on the way from a column down to its leaves. Nobody writes the arrays.
 *
 * @param rows        where each entry's value is in the field's column, or {@link #ABSENT}
 * @param definitions of the absent entries; the others have the field's own level
 */
record ParquetEntries(int[] rows, byte[] definitions, byte[] repetitions) {
    static final int ABSENT = -1;

    static ParquetEntries ofRows(int fromRow, int count) {
        int[] rows = new int[count];
        Arrays.setAll(rows, i -> fromRow + i);
        byte[] zeros = new byte[count];
        return new ParquetEntries(rows, zeros, zeros);
    }

    int count() {
        return rows.length;
    }

    boolean hasValue() {
        for (int row : rows) {
            if (row != ABSENT) {
                return true;
            }
        }
        return false;
    }

    /** The same entries in {@link Cells#plain}. If NULL is possible, it becomes an absent entry with that level. */
    ParquetEntries inPlain(Column column, boolean isOptional, int nullDefinition) {
        if (!(column instanceof ConstColumn || column instanceof NullableColumn
                || column instanceof DictionaryColumn)) {
            return this;
        }
        int[] inner = new int[rows.length];
        byte[] levels = definitions.clone();
        for (int i = 0; i < rows.length; i++) {
            if (rows[i] == ABSENT) {
                inner[i] = ABSENT;
            } else if (isOptional && column.isNull(rows[i])) {
                inner[i] = ABSENT;
                levels[i] = (byte) nullDefinition;
            } else {
                inner[i] = Cells.plainRow(column, rows[i]);
            }
        }
        return new ParquetEntries(inner, levels, repetitions);
    }

    /**
     * An entry for each element, and an absent one for an empty array.
     *
     * @param depth the number of lists around the elements
     */
    ParquetEntries inElements(ArrayColumn array, int emptyDefinition, int depth) {
        long total = 0;
        for (int row : rows) {
            total += row == ABSENT ? 1 : Math.max(1, array.lengthAt(row));
        }
        int count = Allowance.arrayLength(total, Integer.BYTES + 2);
        ParquetEntries inner = new ParquetEntries(new int[count], new byte[count], new byte[count]);
        Arrays.fill(inner.repetitions, (byte) depth);
        int at = 0;
        for (int i = 0; i < rows.length; i++) {
            inner.repetitions[at] = repetitions[i];
            if (rows[i] == ABSENT || array.lengthAt(rows[i]) == 0) {
                inner.definitions[at] = rows[i] == ABSENT ? definitions[i] : (byte) emptyDefinition;
                inner.rows[at++] = ABSENT;
            } else {
                for (int element = array.startAt(rows[i]); element < array.endAt(rows[i]); element++) {
                    inner.rows[at++] = element;
                }
            }
        }
        return inner;
    }
}
