package io.millrace.database.session;

import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a statement answers. Owned by the caller, one thread at a time. */
public sealed interface QueryResult extends AutoCloseable {

    /** Counters so far; final once the last block was pulled. */
    QueryProgress progress();

    @Override
    void close();

    /** A statement without rows: DDL, INSERT, SET. */
    record Done(QueryProgress progress) implements QueryResult {
        @Override
        public void close() {
            // nothing is held
        }
    }

    /** Rows, block by block. */
    non-sealed interface Rows extends QueryResult {
        Schema schema();

        /** The statement's FORMAT clause, which wins over every default. */
        Optional<String> format();

        /** The settings in force for output (session, request and SETTINGS clause merged). */
        SettingValues settings();

        /** The next block with at least one row, or null at the end. */
        @Nullable
        Block next();

        /** Runs work on the answer, such as formatting rows, within the statement's resource limits. */
        default <R, X extends Throwable> R during(ScopedValue.CallableOp<R, X> work) throws X {
            return work.call();
        }

        /** Called before the first block if the client will see {@link #rowsBeforeLimit}. Counting them all may take longer. */
        default void showRowsBeforeLimit() {}

        /** Rows there would have been without LIMIT, at least; empty when there was none. Valid after the end. */
        Optional<Long> rowsBeforeLimit();

        /** The row of WITH TOTALS. Valid after the end. */
        default Optional<Block> totals() {
            return Optional.empty();
        }

        /** With the setting {@code extremes}, two rows: the minima and the maxima. Valid after the end. */
        default Optional<Block> extremes() {
            return Optional.empty();
        }
    }
}
