package io.millrace.clustertests.history;

/** A read that breaks a promise. */
public record Anomaly(Kind kind, String message) {
    public enum Kind {
        /** A table lacks a row in the end. */
        LOST_ROW,
        /** A read lacks a row that it must have, and has no notice about that. */
        SHORT_ANSWER,
        /** A read has a row more often than it can have been committed. */
        DUPLICATE,
        /** A read has a row that was never committed to its table, or a table has a deleted row in the end. */
        UNEXPECTED_ROW,
        /** A row has another value than was inserted, or that of a query which its view did not have then. */
        WRONG_VALUE
    }
}
