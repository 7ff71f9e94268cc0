package io.millrace.sql.table;

/** For each of some {@link Granules}, whether a row meets one condition, as far as scans have noted it. For any thread. */
public interface KnownOutcomes {
    /** Knows nothing, and keeps nothing. */
    KnownOutcomes NONE = new KnownOutcomes() {};

    default boolean hasNoRow(int granule) {
        return false;
    }

    default boolean hasRow(int granule) {
        return false;
    }

    default void note(int granule, boolean hasRow) {}
}
