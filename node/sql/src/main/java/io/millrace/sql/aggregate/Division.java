package io.millrace.sql.aggregate;

/** How the rows of one group may be divided among threads, files and nodes. */
public enum Division {
    /** Not at all: merged states would give another result, or written ones would lose something. One accumulator gets the rows in order. */
    ROWS,
    /** Into runs, whose states are merged in order, perhaps after they were written and read. Only the rounding of floats may differ. */
    STATES,
    /** As {@link #STATES}. Also, the result is the number of different rows of arguments that have no NULL. */
    DISTINCT_VALUES,
    /** The same, where the last argument is a condition. */
    DISTINCT_VALUES_IF
}
