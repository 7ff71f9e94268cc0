package io.millrace.sql.group;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts strings into a new order with one copy. It reads them as they lie, where joining and then gathering them would read at random. */
final class StringScatter {
    private StringScatter() {}

    /** @param places for each row of the parts, its row in the result */
    static StringColumn of(List<Column> parts, int[] places) {
        int[] offsets = new int[Allowance.arrayLength(places.length + 1L, Integer.BYTES)];
        List<Source> sources = new ArrayList<>();
        int firstRow = 0;
        for (Column part : parts) {
            Column full = Columns.full(part);
            sources.add(full instanceof DictionaryColumn coded
                    ? new Source((StringColumn) coded.dictionary(), coded, firstRow, part.rowCount())
                    : new Source((StringColumn) full, null, firstRow, part.rowCount()));
            firstRow += part.rowCount();
        }
        sources.forEach(source -> source.putLengths(places, offsets));
        long total = 0;
        for (int row = 1; row < offsets.length; row++) {
            total += offsets[row];
            offsets[row] = (int) total;
        }
        byte[] bytes = new byte[Allowance.arrayLength(total, 1)];
        sources.forEach(source -> source.putBytes(places, offsets, bytes));
        return new StringColumn(bytes, offsets, 0, places.length);
    }

    /** @param coded null if the strings are the rows themselves */
    private record Source(StringColumn strings, @Nullable DictionaryColumn coded, int firstRow, int rowCount) {
        private int entry(int row) {
            return coded == null ? row : coded.codeAt(row);
        }

        void putLengths(int[] places, int[] offsets) {
            for (int row = 0; row < rowCount; row++) {
                offsets[places[firstRow + row] + 1] = strings.lengthAt(entry(row));
            }
        }

        void putBytes(int[] places, int[] offsets, byte[] bytes) {
            for (int row = 0; row < rowCount; row++) {
                int entry = entry(row);
                int length = strings.lengthAt(entry);
                if (length > 0) {
                    System.arraycopy(strings.bytes(), strings.startAt(entry), bytes, offsets[places[firstRow + row]],
                            length);
                }
            }
        }
    }
}
