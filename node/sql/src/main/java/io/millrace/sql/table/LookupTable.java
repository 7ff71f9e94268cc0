package io.millrace.sql.table;

import io.millrace.sql.syntax.FromItem;

/** A table that can be searched by key in memory. Thread-safe. */
public interface LookupTable extends TableSource {
    /** What the table is made for. */
    sealed interface Purpose {
        /** The right side of IN. */
        record Membership() implements Purpose {}

        /** The right side of one kind of JOIN. */
        record Joining(FromItem.JoinStrictness strictness, FromItem.JoinKind kind) implements Purpose {}
    }

    Purpose purpose();

    /** The stored columns of the rows that the table has now. The same object for as long as they do not change. */
    KeyedRows lookup(QueryContext context);
}
