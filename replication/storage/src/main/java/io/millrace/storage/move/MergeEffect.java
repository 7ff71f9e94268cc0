package io.millrace.storage.move;

/** What the merges of a table may do to its rows. It decides whether copies of a merge's sources are valid for its result. */
public enum MergeEffect {
    /** Rows are not combined. One that is missing after a merge was removed on purpose, by a TTL or DEDUPLICATE, and must not come back. */
    KEEPS_ROWS,
    /** Rows that are combined move together, so the target can combine them as well. */
    COMBINES_WITHIN_SLOTS,
    /** Rows of several slots may be combined, or a row's slot may change. Only copies of the present parts count. */
    MIXES_SLOTS
}
