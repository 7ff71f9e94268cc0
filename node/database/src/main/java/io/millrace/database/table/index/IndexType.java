package io.millrace.database.table.index;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One type of skip index with its arguments, for expressions of given types. Immutable.
 *
 * @param <S> a decoded summary
 */
interface IndexType<S> {

    /** Gathers one summary. Owned by one thread. */
    interface Collector {
        /**
         * @param values a full column for each expression
         * @return false if the summary cannot describe these values
         */
        boolean add(List<Column> values);

        void write(ByteWriter out);
    }

    Collector newCollector();

    S read(ByteReader in);

    /**
     * A test that is false only if no row of a summary can satisfy the goal. Empty if this index cannot tell.
     */
    Optional<Predicate<S>> probe(Goal goal, IndexedExpressions indexed);
}
