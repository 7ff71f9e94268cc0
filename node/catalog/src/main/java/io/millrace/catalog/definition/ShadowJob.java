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
 * The hidden tables of a job that rebuilds a table or reprocesses a view. They are open on all nodes, and no statement sees them. Format
 * level 8.
 *
 * @param isSwapped a rebuilt table is in its place. Its shadow is the former table, and gets a copy of every insert
 * @param uses      the tables and views that must stay as they are, among them those that have a shadow. The first is the view of a
 *                  REPROCESS, or the table of a rebuild
 */
public record ShadowJob(UUID id, boolean isSwapped, List<UUID> uses, List<Shadow> shadows) {
    public ShadowJob {
        uses = List.copyOf(uses);
        shadows = List.copyOf(shadows);
    }

    /** @param table has the name of the table that it is a shadow {@code of} */
    public record Shadow(UUID of, TableEntry table) {}

    public Optional<TableEntry> shadowOf(UUID table) {
        return shadows.stream().filter(shadow -> shadow.of().equals(table)).map(Shadow::table).findFirst();
    }

    public Stream<TableEntry> tables() {
        return shadows.stream().map(Shadow::table);
    }

    /** For a statement that would disturb this job. */
    public UserException refusal(QualifiedName table) {
        return new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "This statement cannot run on " + table + (isSwapped
                ? " while its rebuild can be rolled back. End that with REBUILD TABLE " + SqlText.name(table)
                        + " COMMIT"
                : " while a job uses it. Wait for the job in system.jobs, or end it with CANCEL JOB '" + id + "'"));
    }
}
