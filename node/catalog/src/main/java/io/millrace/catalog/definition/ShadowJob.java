package io.millrace.catalog.definition;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What the catalog has of a job that rebuilds a table or reprocesses a view: its hidden tables, called shadows. They are open on all nodes,
 * but no statement can name them. Nodes can read this record from format level 8 (release 0.4) on.
 *
 * @param isSwapped whether a rebuild has put the new table in the place of the old. The shadow is then the old table, and gets a copy of
 *     every insert, so that the rebuild can be rolled back
 * @param uses the tables and views that must stay as they are, among them those that have a shadow. The first is the view of a REPROCESS,
 *     or the table of a rebuild
 */
public record ShadowJob(UUID id, boolean isSwapped, List<UUID> uses, List<Shadow> shadows) {
    public ShadowJob {
        uses = List.copyOf(uses);
        shadows = List.copyOf(shadows);
    }

    /** A hidden table of a job, and the UUID of the visible table whose new or former rows it holds. Both tables have the same name. */
    public record Shadow(UUID of, TableEntry table) {}

    public Optional<TableEntry> shadowOf(UUID table) {
        return shadows.stream().filter(shadow -> shadow.of().equals(table)).map(Shadow::table).findFirst();
    }

    public Stream<TableEntry> tables() {
        return shadows.stream().map(Shadow::table);
    }

    /** Returns the error for a statement that would disturb this job by changing the given table. */
    public UserException refusal(QualifiedName table) {
        return new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "This statement cannot run on " + table + (isSwapped
                ? " while its rebuild can be rolled back. End that with REBUILD TABLE " + SqlText.name(table)
                        + " COMMIT"
                : " while a job uses it. Wait for the job in system.jobs, or end it with CANCEL JOB '" + id + "'"));
    }
}
