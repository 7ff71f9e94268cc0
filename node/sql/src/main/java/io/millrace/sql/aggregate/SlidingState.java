package io.millrace.sql.aggregate;

import io.millrace.values.column.Column;
import java.util.Optional;

/** The state of one frame that moves over known rows: they can also leave it. Owned by one thread. */
public interface SlidingState {
    /** An accumulator that has such a state, because its own is too large to copy for every frame. */
    interface Source {
        /** @param arguments all rows, as for {@link Accumulator#add} */
        Optional<SlidingState> slideOver(Column[] arguments, int rowCount);
    }

    /** @param change 1 when the row enters, -1 when it leaves */
    void count(int row, int change);

    /** Notes the function's value for the rows that are in the frame now. */
    void emit();

    /** One row for each call of {@link #emit}. */
    Column results();
}
