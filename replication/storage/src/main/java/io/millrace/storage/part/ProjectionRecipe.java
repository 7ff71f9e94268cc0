package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;

/** How to derive the rows of one projection from those of a part. What they mean is known only to the recipe's provider. Immutable. */
public interface ProjectionRecipe {

    /** Reasons to write a part, for which a table may leave its projections out. */
    enum Occasion {
        INSERT, MERGE, LIGHTWEIGHT_DELETE
    }

    /**
     * Makes the rows of one piece, in any order. Owned by one thread. If a value makes it throw a {@code UserException}, the part goes
     * without the projection.
     */
    interface Piece {
        /** @param granule has at least the recipe's sources */
        void add(Block granule);

        /** What it holds in memory, roughly. */
        long sizeBytes();

        int rowCount();

        /** All rows of one column of the schema. */
        Column copyColumn(int position);
    }

    /** The name in the table's definition. */
    String name();

    /** Everything that decides which rows there are. A part has this projection if it has one with the same signature. */
    String signature();

    /** The table's columns that it reads. */
    List<TableColumn> sources();

    /** The name of a column is everything that its values depend on. A part has those columns that it has by such a name. */
    Schema schema();

    /** A piece is sorted by so many columns, from the first. */
    int keyCount();

    /** What each row of a piece takes in memory whatever its values are, roughly. */
    long emptyStateBytes();

    boolean isBuiltOn(Occasion occasion);

    Piece newPiece();
}
