package io.millrace.jobs.runner;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.SystemTables;
import io.millrace.jobs.state.JobTableNames;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/**
 * Refuses to rebuild a table that has detached parts. They would stay with the old table that the rebuild replaces, whose key and types
 * they have, and would be deleted with it. No part can be detached while the job runs. Thread-safe.
 */
public record DetachedPartsCheck(JobServices services) {
    private static final QualifiedName LIST = QualifiedName.of(SystemTables.DATABASE, "detached_parts");

    /** Throws if a running node has a detached part of the table. Damaged files that are only kept for inspection do not count. */
    public void requireNone(TableEntry table, Catalog catalog) {
        if (services.tables().names().builtIn(LIST).isEmpty()) {
            return; // a node that is wired without the system tables of storage has no detached parts either
        }
        List<List<String>> found = services
                .askRunningNodes("SELECT hostName(), name FROM clusterAllReplicas(default, " + LIST
                        + ") WHERE database = " + SqlText.string(table.database()) + " AND table = "
                        + SqlText.string(table.name().name())
                        + " AND reason = '' ORDER BY ALL LIMIT 1", services.tables());
        if (!found.isEmpty()) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "Table " + JobTableNames.nameOf(table, catalog)
                    + " has detached parts, such as " + found.getFirst().getLast() + " on node "
                    + found.getFirst().getFirst() + ", and a rebuild would delete them."
                    + " Bring them back with ALTER TABLE … ATTACH PARTITION, or remove them with DROP DETACHED PARTITION;"
                    + " system.detached_parts lists them");
        }
    }
}
