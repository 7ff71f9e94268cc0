package io.millrace.database.table.mergetree;

import io.millrace.storage.part.PartLayout;
import io.millrace.values.type.Block;
import java.util.function.IntUnaryOperator;

/**
* Some rows of one granule, in their order.
*
* @param places gives the place of a row in the granule, which also counts the rows that a pending DELETE hides
*/
record GranuleSlice(Block rows, int granule, IntUnaryOperator places) {

    /** Neighbouring rows. */
    static GranuleSlice of(Block rows, int granule, int fromRow) {
        return new GranuleSlice(rows, granule, row -> fromRow + row);
    }

    long offsetInPart(int row) {
        return (long) granule * PartLayout.GRANULE_ROWS + places.applyAsInt(row);
    }
}
