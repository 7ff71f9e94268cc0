package io.millrace.database.job;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/**
 * Refuses to rebuild a table that has detached parts. They belong to the former table, have its key and types, and would be deleted with
 * it. No part can be detached while the job runs. Any thread.
 */
record DetachedPartsCheck(JobServices shared) {
    private static final QualifiedName LIST = QualifiedName.of(SystemTables.DATABASE, "detached_parts");

    /** Asks all nodes that run. Damaged files that are only kept for inspection do not count. */
    void requireNone(TableEntry table, Catalog catalog) {
        if (shared.tables().names().builtIn(LIST).isEmpty()) {
            return; // a node that is wired without the system tables of storage has no detached parts either
        }
        List<List<String>> found = shared
                .askRunningNodes("SELECT hostName(), name FROM clusterAllReplicas(default, " + LIST
                        + ") WHERE database = " + SqlText.string(table.database()) + " AND table = "
                        + SqlText.string(table.name().name())
                        + " AND reason = '' ORDER BY ALL LIMIT 1", shared.tables());
        if (!found.isEmpty()) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "Table " + JobProposal.nameOf(table, catalog)
                    + " has detached parts, such as " + found.getFirst().getLast() + " on node "
                    + found.getFirst().getFirst() + ", and a rebuild would delete them."
                    + " Bring them back with ALTER TABLE … ATTACH PARTITION, or remove them with DROP DETACHED PARTITION;"
                    + " system.detached_parts lists them");
        }
    }
}
