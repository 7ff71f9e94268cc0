package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Refuses DDL statements that would disturb a running REBUILD or REPROCESS (a {@link ShadowJob}), and carries the allowed ones over to the
 * job's shadows, the hidden tables that it fills. All methods are pure functions.
 */
public final class ShadowRules {
    private ShadowRules() {}

    /** Whether a REPROCESS is running that will replace table partitions of this table. */
    public static boolean isBeingReprocessed(UUID table, Catalog catalog) {
        return catalog.jobs()
                .stream()
                .filter(job -> job.shadowOf(table).isPresent())
                .flatMap(job -> catalog.byUuid(job.uses().getFirst()).stream())
                .anyMatch(first -> first.kind().isView());
    }

    /**
     * Refuses to start a REBUILD or REPROCESS that would change a table which another job uses, or use a table which another job changes.
     * It also refuses to change a table whose rows a refreshable view replaces.
     */
    static void requireAlone(ShadowJob job, Catalog catalog) {
        for (UUID id : job.uses()) {
            TableEntry table = catalog.byUuid(id)
                    .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE,
                            "A table of the job was dropped meanwhile"));
            boolean isChanged = job.shadowOf(id).isPresent();
            for (ShadowJob other : catalog.jobs()) {
                if (other.shadowOf(id).isPresent() || (isChanged && other.uses().contains(id))) {
                    throw other.refusal(table.name());
                }
            }
            catalog.tables()
                    .filter(view -> (isChanged || view.equals(table)) && disturbs(view, table, catalog))
                    .findFirst()
                    .ifPresent(view -> {
                        throw view.isFilling() ? FillingViews.refusal(table.name(), view)
                                : new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                                        "Each refresh of view " + view.name() + " replaces all rows of " + table.name()
                                                + ". Replace the table or change the view, and refresh it");
                    });
        }
    }

    /**
     * Whether a view would get in the way of a job on this table: either the view is being populated and reads or writes the table, or its
     * refreshes replace all rows of the table.
     */
    private static boolean disturbs(TableEntry view, TableEntry table, Catalog catalog) {
        return view.isFilling()
                ? FillingViews.readBy(view, catalog).contains(table.name()) || catalog.reachedFrom(view).contains(table)
                : view.refresh().filter(refresh -> !refresh.isAppend()).isPresent()
                        && view.target().equals(Optional.of(table.name()));
    }

    /**
     * Refuses a change of the catalog that drops, renames or alters something which a job needs. It is allowed if it also drops all tables
     * that the job changes.
     */
    static void check(Catalog before, CatalogStep step) {
        for (ShadowJob job : before.jobs()) {
            List<TableEntry> changed = job.shadows()
                    .stream()
                    .flatMap(shadow -> step.next().byUuid(shadow.of()).stream())
                    .toList();
            for (Effect effect : changed.isEmpty() ? List.<Effect> of() : step.effects()) {
                Optional<TableEntry> disturbed = switch (effect) {
                    case Effect.Appeared(TableEntry view) ->
                        changed.stream().filter(table -> disturbs(view, table, step.next())).findFirst();
                    case Effect.Detached(TableEntry table) -> Optional.of(table);
                    case Effect.Dropped(TableEntry table) -> Optional.of(table);
                    case Effect.Renamed(QualifiedName _, TableEntry table) -> before.byUuid(table.uuid());
                    case Effect.Altered(TableEntry old, TableEntry next) -> Optional.of(old)
                            .filter(_ -> changed.contains(next) ? !onlyAddsColumns(old, next)
                                    : !next.keepsColumnsOf(old) || !next.query().equals(old.query())
                                            || KafkaKeyTables.stopsDeduplicating(old, next));
                };
                disturbed.filter(table -> job.uses().contains(table.uuid())).ifPresent(table -> {
                    throw job.refusal(table.name());
                });
            }
        }
    }

    private static boolean onlyAddsColumns(TableEntry old, TableEntry next) {
        return next.storage().equals(old.storage())
                && next.columns().stream().filter(old.columns()::contains).toList().equals(old.columns())
                && next.elements().withColumns(List.of()).equals(old.elements().withColumns(List.of()));
    }

    /**
     * Returns a change of the catalog together with its effects on shadows, the hidden copies of tables that jobs fill. A shadow gets the
     * new columns of its table, and all shadows of a job are dropped when one of that job's tables is.
     */
    public static CatalogStep withShadows(CatalogStep step) {
        Catalog next = step.next();
        List<Effect> effects = new ArrayList<>(step.effects());
        for (ShadowJob job : step.next().jobs()) {
            CatalogStep own = job.uses().stream().allMatch(id -> step.next().byUuid(id).isPresent())
                    ? withNewColumns(job, next)
                    : new ShadowStep.Drop(job.id()).apply(next);
            next = own.next();
            effects.addAll(own.effects());
        }
        return new CatalogStep(next, effects);
    }

    private static CatalogStep withNewColumns(ShadowJob job, Catalog catalog) {
        List<Effect> effects = new ArrayList<>();
        List<ShadowJob.Shadow> shadows = new ArrayList<>();
        for (ShadowJob.Shadow shadow : job.shadows()) {
            TableEntry table = shadow.table();
            List<CatalogColumn> wanted = catalog.byUuid(shadow.of()).orElseThrow().columns();
            for (int i = 0; i < wanted.size() && table.kind() != TableKind.UNREADABLE; i++) {
                if (table.column(wanted.get(i).name()).isEmpty()) {
                    List<CatalogColumn> columns = new ArrayList<>(table.columns());
                    columns.add(i, new CatalogColumn(table.nextColumnId(), wanted.get(i).declaredType(),
                            wanted.get(i).written()));
                    table = TableEdits.withColumns(table, columns, table.nextColumnId() + 1);
                }
            }
            if (!table.equals(shadow.table())) {
                effects.add(new Effect.Altered(shadow.table(), table));
            }
            shadows.add(new ShadowJob.Shadow(shadow.of(), table));
        }
        return new CatalogStep(
                effects.isEmpty() ? catalog
                        : catalog.withJob(job.id(), new ShadowJob(job.id(), job.isSwapped(), job.uses(), shadows)),
                effects);
    }
}
