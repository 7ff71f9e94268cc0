package io.millrace.sql.table;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;

/** Finds tables by name. Thread-safe. */
public interface TableResolver {

    /** Only for {@link TableOpener}, and for resolvers that stand before another. */
    Optional<TableSource> table(String database, String name);

    /**
     * The resolver for names that the query does not spell out itself, such as those in a plain view or behind a Merge table. It differs
     * only in a materialized view, where the source's own name means the inserted block, and every other way leads to the whole table.
     */
    default TableResolver indirect() {
        return this;
    }

    boolean databaseExists(String database);

    /** @throws UserException UNKNOWN_DATABASE (81) */
    default void requireDatabase(String database) {
        if (!databaseExists(database)) {
            throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + database + " does not exist");
        }
    }

    /** @throws UserException NOT_IMPLEMENTED (48) where a function may not read tables */
    default void requireTables(String function) {}

    /**
     * Where a function finds the dictionary that it names.
     *
     * @throws UserException NOT_IMPLEMENTED (48) where it may not read one
     */
    default TableResolver dictionaries(String function) {
        requireTables(function);
        return this;
    }

    /** @throws UserException NOT_IMPLEMENTED (48) where a table function may not read other nodes */
    default ClusterTables cluster(String function) {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table function " + function + " is not supported here");
    }

    /** @throws UserException NOT_IMPLEMENTED (48) where a table function may not ask Kafka's brokers */
    default TopicTables topics(String function) {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table function " + function + " is not supported here");
    }

    /** @throws UserException NOT_IMPLEMENTED (48) where the tables that a query reads must not change */
    default List<String> tableNames(String database) {
        throw namesNotListed();
    }

    /** @throws UserException as {@link #tableNames} */
    default List<String> databaseNames() {
        throw namesNotListed();
    }

    private static UserException namesNotListed() {
        return new UserException(ErrorCode.NOT_IMPLEMENTED,
                "Table function merge is not supported here, and neither is a Merge table");
    }

    /** @throws UserException NOT_IMPLEMENTED (48) where no file may be read */
    default FileTables files() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table function file is not supported here");
    }

    /** The table function {@code input}: the data that follow an INSERT. */
    default TableSource input(Schema columns) {
        throw new UserException(ErrorCode.INVALID_USAGE_OF_INPUT,
                "Table function input works only in INSERT … SELECT … FORMAT name, followed by the data");
    }

    /** Full names of tables that a mistyped name could have meant, best first; empty when none is near. */
    default List<String> similarTables(String database, String name) {
        return List.of();
    }
}
