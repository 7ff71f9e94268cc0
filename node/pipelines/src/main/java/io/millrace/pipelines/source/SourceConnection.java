package io.millrace.pipelines.source;

import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A read-only connection to a source database. One thread at a time may use it. Its methods throw a {@link UserException} if the source fails,
 * and the connection must then be closed.
 */
public sealed interface SourceConnection extends AutoCloseable permits PostgreSqlConnection, MySqlConnection {

    Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    Duration STATEMENT_TIMEOUT = Duration.ofSeconds(60);
    /** How long a read waits behind a migration that has locked its table. */
    Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

    /** Takes the values of a read, column by column and row by row. */
    interface RowTaker {
        void putNull(int column);

        /** A whole number, 0 or 1 for a boolean, or the days or ticks of the column's encoding. */
        void putLong(int column, long value);

        /** A text or bytes as they are, a number in digits, or an array as JSON. */
        void putBytes(int column, byte[] bytes, int from, int length);

        /** Returns whether it takes further rows. */
        boolean endRow();
    }

    /** Returns the names of the tables, each with its schema or database as in {@code public.orders}. */
    List<String> tableNames();

    Optional<SourceTable> table(String name);

    /** Returns what keeps the changes of all tables from arriving, in sentences. */
    List<String> serverNotes();

    /** Returns the end of the source's log. Every change that an earlier read has seen lies before it. */
    LogPlace place();

    /** Runs a SELECT of {@link SourceQueries}. */
    void read(String select, List<SourceField> columns, RowTaker taker);

    /** Returns the SQL for a value of a key, given its text in a mirror. */
    String literal(SourceField column, byte[] text);

    @Override
    void close();
}
