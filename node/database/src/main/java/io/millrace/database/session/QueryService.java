package io.millrace.database.session;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Principals;
import io.millrace.sql.access.Principal;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Runs statements. Thread-safe; each call runs on the caller's thread and may block. */
public interface QueryService {

    /**
     * Runs one statement. Rows are pulled by the caller from the result, which must be closed.
     *
     * @throws UserException what the user did wrong, with ClickHouse's code; also thrown later,
     *         while rows are pulled
     */
    QueryResult execute(QueryRequest request);

    /** Logs and counts as failed a statement that an interface has rejected because one of its settings is wrong. */
    default void reportRefused(QueryRequest request, UserException reason) {}

    /** One of the sessions that {@code max_sessions_for_user} counts. Closing it again does nothing. */
    interface Place extends AutoCloseable {
        Place NONE = () -> {};

        @Override
        void close();
    }

    /**
     * For a connection that stays with one user. Never waits.
     *
     * @return {@link Place#NONE} while the node starts; ask again later
     * @throws UserException USER_SESSION_LIMIT_EXCEEDED (700)
     */
    default Place connect(Principal principal) {
        return Place.NONE;
    }

    /** Asks a running query to stop. @return whether one of that id was running */
    boolean kill(String queryId);

    /** A share of the statements' memory, for the buffers of a client interface. The caller closes it. */
    default Allowance newAllowance() {
        return Allowance.unlimited();
    }

    /** The node's users. It may wait while the node starts. */
    default Principals principals() {
        return Principals.of(() -> Directory.EMPTY);
    }

    /** Whether the database is known not to exist. Never waits. */
    default boolean lacksDatabase(String name) {
        return false;
    }

    /**
     * For the database that a client names when it connects or with a request. Drivers name {@code default} when the user gave none.
     * A user who may not see the database is not told that it is missing.
     *
     * @throws UserException UNKNOWN_DATABASE (81)
     */
    default void requireDatabase(String name, Principal initiator) {
        if (!name.equals("default") && lacksDatabase(name)
                && (initiator.isUnrestricted() || principals().admit(initiator).maySee(name))) {
            throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + name + " does not exist");
        }
    }
}
