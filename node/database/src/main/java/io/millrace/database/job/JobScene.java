package io.millrace.database.job;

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
 * A running job and its tables, as one step has read them. Pure.
 *
 * @param catalog has the job's view or shadows
 */
record JobScene(Versioned<Job> stored, Catalog catalog) {
    /** Whether the job has anything in this catalog, be it only a former table. */
    static boolean isIn(Catalog catalog, UUID job) {
        return isAtWorkIn(catalog, job) || catalog.job(job).isPresent();
    }

    /** Whether the catalog is from between the start of the job and its cut or swap. */
    static boolean isAtWorkIn(Catalog catalog, UUID job) {
        return catalog.byUuid(job).filter(TableEntry::isFilling).isPresent()
                || catalog.job(job).filter(shadows -> !shadows.isSwapped()).isPresent();
    }

    Job job() {
        return stored.value();
    }

    /** Empty for a rebuild. */
    Optional<TableEntry> view() {
        return catalog.byUuid(job().subject().work() instanceof Job.Reprocess work ? work.view() : job().id());
    }

    /** @throws UserException BAD_ARGUMENTS (36) if a RESTORE has put another table in its place */
    TableEntry source() {
        return catalog.byUuid(job().subject().source())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "The source of the view was replaced"));
    }

    boolean readsTopics() {
        return source().kind() == TableKind.KAFKA;
    }

    /** The tables whose table partitions are replaced. */
    List<Job.Target> targets() {
        return job().subject().work() instanceof Job.Reprocess work ? work.targets() : List.of();
    }

    TableEntry table(Job.Target target) {
        return catalog.byUuid(target.table()).orElseThrow();
    }

    TableEntry shadowOf(TableEntry table) {
        return catalog.job(job().id()).flatMap(shadows -> shadows.shadowOf(table.uuid())).orElseThrow();
    }

    /** Its settings hold for the job. */
    Query query() {
        return view().flatMap(TableEntry::query)
                .orElseGet(() -> SmallRows.select(List.of(Literal.IntegerLiteral.of(1)),
                        FromItem.Table.of(source().name()), null));
    }
}
