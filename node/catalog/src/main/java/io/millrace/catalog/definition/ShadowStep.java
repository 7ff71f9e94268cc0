package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A change of the catalog that a rebuild or a REPROCESS writes to the DDL log. Applying it is a pure function, so all nodes get the same
 * catalog.
 */
public sealed interface ShadowStep {
    /**
     * Returns the catalog after this change, together with the effects on tables that a node must carry out.
     *
     * @throws UserException when the step is invalid; the catalog stays as it was
     */
    CatalogStep apply(Catalog catalog);

    /**
     * Adds a REBUILD or REPROCESS to the catalog, and creates the hidden tables that this job will fill.
     *
     * @param view the view that a REPROCESS gives the stored rows of a table. It then counts as filled, as after a POPULATE: its target may
     *     get blocks that are older than the view, and could not recognize their repeats by itself
     */
    record Add(ShadowJob job, Optional<UUID> view) implements ShadowStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            ShadowRules.requireAlone(job, catalog);
            Optional<Effect.Altered> filled = view.flatMap(catalog::byUuid)
                    .map(before -> new Effect.Altered(before, before.with(TableEntry.History.FILLED)));
            return new CatalogStep(
                    filled.map(change -> catalog.with(change.after())).orElse(catalog).withJob(job.id(), job),
                    Stream.<Effect> concat(job.tables().map(Effect.Appeared::new), filled.stream()).toList());
        }
    }

    /**
     * Exchanges the table of a rebuild with the job's hidden table, which so becomes the visible one. A second swap undoes the first, and
     * so rolls the rebuild back.
     */
    record Swap(UUID job) implements ShadowStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            ShadowJob.Shadow shadow = catalog.job(job)
                    .orElseThrow(() -> new UserException(ErrorCode.ABORTED, "Job " + job + " has ended"))
                    .shadows()
                    .getFirst();
            TableEntry former = catalog.byUuid(shadow.of()).orElseThrow();
            TableEntry next = shadow.table().comment().equals(former.comment()) ? shadow.table()
                    : TableEdits.withComment(shadow.table(), former.statement().comment());
            ShadowJob swapped = new ShadowJob(job, true, List.of(next.uuid()),
                    List.of(new ShadowJob.Shadow(next.uuid(), former)));
            return new CatalogStep(catalog.with(next).withJob(job, swapped),
                    List.of(new Effect.Renamed(next.name(), next)));
        }
    }

    /** Removes a job from the catalog, and drops its hidden tables. It does nothing if they are gone already. */
    record Drop(UUID job) implements ShadowStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            return new CatalogStep(catalog.withJob(job, null),
                    catalog.job(job).stream().flatMap(ShadowJob::tables).<Effect> map(Effect.Dropped::new).toList());
        }
    }
}
