package io.millrace.catalog.definition;

/** What an engine does with rows that have the same sorting key. */
public enum MergeVariant {
    /** Keeps them all. */
    PLAIN,
    /** Keeps the oldest, for Join tables. */
    FIRST_ROW,
    REPLACING, SUMMING, AGGREGATING, COLLAPSING, VERSIONED_COLLAPSING, COALESCING
}
