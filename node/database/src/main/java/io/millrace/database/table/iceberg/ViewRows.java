package io.millrace.database.table.iceberg;

import io.millrace.values.type.Block;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The result of an incremental view after one round, in the columns of its {@link KeyedLake}. Each row has the version of the round that last
 * changed it. Used by the round's thread. A read fails if it meets the rows of a later round.
 */
public interface ViewRows {
    /**
     * Where the values of a column come from.
     *
     * @param identity changes when the values of rows may change although their versions stay
     * @param beginsNull whether the rows from before the column was added have NULL in it
     */
    record Origin(String identity, boolean beginsNull) {}

    /** Returns the time from which on the versions count. They begin anew with a new view, a restore, a recovery or a lost part. */
    long epochMs();

    /** Returns a version that no row exceeds. */
    long version();

    long rowCount();

    Origin originOf(String column);

    /**
     * Passes on the key columns of the rows that were added, changed or deleted after a version, in any order, and some perhaps several times. Those
     * of deleted rows may be missing, because the view does not keep them for ever.
     */
    void keysAfter(long version, Predicate<Block> wantsMore);

    /** Passes on the rows that were added or changed after a version, sorted by their keys. */
    void rowsAfter(long version, Consumer<Block> to);

    /** @throws UserException if the round has been cancelled */
    void checkRunning();
}
