package io.millrace.formats.output;

import java.util.List;

/**
 * A row held for drawing.
 *
 * @param number its number in the result, from 1
 * @param cells  the text of each field
 * @param tip    the text printed after the row
 */
record PrettyRow(long number, List<byte[]> cells, String tip) {
    PrettyRow {
        cells = List.copyOf(cells);
    }
}
