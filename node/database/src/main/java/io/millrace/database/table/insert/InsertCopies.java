package io.millrace.database.table.insert;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells which hidden tables get a copy of every row that is inserted into a table, in the same commit. This is how a feature keeps a second
 * table equal to the first, as the rollback of a rebuild needs it. Thread-safe.
 */
@FunctionalInterface
public interface InsertCopies {
    /** Gives no table a copy. It serves insert plans that are only checked and never get rows. */
    InsertCopies NONE = (_, _) -> List.of();

    /**
     * Serves a node that runs without the jobs feature. It refuses inserts into a rebuilt table whose old table is kept for a rollback,
     * because the other nodes count on that old table getting every row.
     */
    InsertCopies UNAVAILABLE = (table, catalog) -> {
        if (catalog.jobs()
                .stream()
                .anyMatch(job -> job.isSwapped() && job.shadowOf(table.entry().uuid()).isPresent())) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, "Inserts into " + table.entry().name()
                    + " must also reach its former table, and this node runs without the feature for that");
        }
        return List.of();
    };

    /**
     * A hidden table that gets the rows of another. Rows that it cannot take do not fail the insert, which goes on without the copy.
     *
     * @param name stands in error messages where the name of a view would
     * @param check throws a {@link UserException} for rows that the hidden table would not store as they are
     * @param onMiss learns why the hidden table goes without some rows. It is called before the insert is committed, and fails the insert
     *     if it throws
     */
    record Copy(String name, TableEntry target, Consumer<Block> check, Consumer<UserException> onMiss) {}

    List<Copy> of(TableEngine table, Catalog catalog);

    /**
     * Returns the same hidden tables, but with an {@code onMiss} that does nothing. It serves rows that are only computed again and never
     * committed, so it does not matter if a hidden table cannot take them.
     */
    default InsertCopies withoutReports() {
        return (table, catalog) -> of(table, catalog).stream()
                .map(copy -> new Copy(copy.name(), copy.target(), copy.check(), _ -> {}))
                .toList();
    }
}
