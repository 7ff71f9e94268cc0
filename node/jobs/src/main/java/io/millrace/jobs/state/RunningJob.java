package io.millrace.jobs.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A job's record together with the catalog that has its tables, both as a node has read them before deciding what to do next.
 *
 * @param stored the job with the version of its znode. Writes that follow from the decision expect this version
 * @param catalog has the job's view or its hidden tables
 */
public record RunningJob(Versioned<Job> stored, Catalog catalog) {
    /**
     * Whether the catalog still has a view or a hidden table of the job. The old table that a finished rebuild keeps for a rollback counts
     * too.
     */
    public static boolean isIn(Catalog catalog, UUID job) {
        return isAtWorkIn(catalog, job) || catalog.job(job).isPresent();
    }

    /**
     * Whether the catalog shows the job as started and unfinished: its view is still being populated, or it has hidden tables that were not
     * swapped in by a rebuild.
     */
    public static boolean isAtWorkIn(Catalog catalog, UUID job) {
        return catalog.byUuid(job).filter(TableEntry::isFilling).isPresent()
                || catalog.job(job).filter(shadows -> !shadows.isSwapped()).isPresent();
    }

    public Job job() {
        return stored.value();
    }

    /** Returns the view that the job runs. A rebuild has none. */
    public Optional<TableEntry> view() {
        return catalog.byUuid(job().subject().work() instanceof Job.Reprocess work ? work.view() : job().id());
    }

    /**
     * Returns the table whose rows the job reads.
     *
     * @throws UserException BAD_ARGUMENTS (36) if a RESTORE has put another table in its place
     */
    public TableEntry source() {
        return catalog.byUuid(job().subject().source())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "The source of the view was replaced"));
    }

    public boolean readsTopics() {
        return source().kind() == TableKind.KAFKA;
    }

    public TableEntry table(Job.Target target) {
        return catalog.byUuid(target.table()).orElseThrow();
    }

    public TableEntry shadowOf(TableEntry table) {
        return catalog.job(job().id()).flatMap(shadows -> shadows.shadowOf(table.uuid())).orElseThrow();
    }

    /**
     * Returns the query whose SETTINGS clause holds for the job. That is the view's query, or for a rebuild a plain SELECT of the table.
     */
    public Query query() {
        return view().flatMap(TableEntry::query)
                .orElseGet(() -> SmallRows.select(List.of(Literal.IntegerLiteral.of(1)),
                        FromItem.Table.of(source().name()), null));
    }
}
