package io.millrace.values.type.state;

import io.millrace.values.column.ColumnBuilder;

/** The bytes of one aggregate function's states. Thread-safe. */
public interface StateFormat {
    /** Equal for functions that can use each other's states, such as {@code sum} and {@code sumIf}. */
    String layout();

    /** ClickHouse's number for the layout, which the type's text shows; 0 for most functions. */
    int version();

    /** The state of no rows; at least one byte. */
    byte[] copyEmptyState();

    /** @param sentVersion of the bytes to be read: {@link #version()} or 0 */
    Checker newChecker(int sentVersion);

    /** Owned by one thread. */
    interface Checker {
        /**
         * Checks the state that starts at {@code from}, appends it in the present version, and returns the position after it.
         *
         * @throws ParseFailure if the bytes are no state, or end too early
         */
        int append(byte[] bytes, int from, int endExclusive, ColumnBuilder to);
    }
}
