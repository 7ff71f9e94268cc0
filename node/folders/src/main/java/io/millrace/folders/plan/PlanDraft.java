package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ShadowDefinitions;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.statement.define.DraftDdl;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Secrets;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The catalog in memory on which a plan tries its steps, and the steps that have passed. A step that is refused throws, and leaves the
 * draft as it was. Used by one thread.
 */
final class PlanDraft {
    private final Catalog live;
    private final DraftDdl ddl;
    private final Set<ObjectName> onceCreated;
    private final AuthorRights rights;
    private final List<Plan.Planned> steps = new ArrayList<>();
    private final List<Remark> denials = new ArrayList<>();
    /** The definitions that each object has had after one of its steps. */
    private final Map<ObjectName, List<Definition>> passed = new HashMap<>();
    private final Map<ObjectName, Set<Applied.Flag>> flags = new HashMap<>();
    private Catalog catalog;

    /** @param stored what an earlier apply has left, with the flags of what it still owes */
    PlanDraft(Catalog live, Map<ObjectName, Applied> stored, DraftDdl ddl) {
        this.live = live;
        this.ddl = ddl;
        this.rights = new AuthorRights(ddl.context().principal());
        this.catalog = live;
        this.onceCreated = stored.entrySet()
                .stream()
                .filter(each -> !each.getValue().has(Applied.Flag.CREATED))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        stored.forEach((object, applied) -> applied.flags().forEach(flag -> flag(object, flag)));
    }

    /** Returns the catalog after the steps so far. */
    Catalog catalog() {
        return catalog;
    }

    /** Returns the catalog before the first step. */
    Catalog live() {
        return live;
    }

    DraftDdl ddl() {
        return ddl;
    }

    AuthorRights rights() {
        return rights;
    }

    Definition definitionOf(ObjectName object) {
        return Definition.of(object, catalog)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, object + " does not exist"));
    }

    List<Plan.Planned> steps() {
        return List.copyOf(steps);
    }

    int stepCount() {
        return steps.size();
    }

    List<Remark> denials() {
        return List.copyOf(denials);
    }

    /** Returns the states that the steps give each object that has any. */
    Map<ObjectName, List<Definition>> passed() {
        return passed;
    }

    /** Notes what must be stored of an object before the first step runs. */
    void flag(ObjectName object, Applied.Flag flag) {
        flags.computeIfAbsent(object, _ -> EnumSet.noneOf(Applied.Flag.class)).add(flag);
    }

    /** Whether an apply has created the object, and the cluster has lost it since. */
    boolean wasDropped(ObjectName object) {
        return onceCreated.contains(object) && object.entryIn(live).isEmpty();
    }

    Set<Applied.Flag> flagsOf(ObjectName object) {
        return flags.getOrDefault(object, Set.of());
    }

    /** Takes a step whose statement goes through the DDL log. One that changes nothing is left out. */
    void take(Step step, Applied.Flag... settles) {
        DdlStatement statement = (DdlStatement) step.statement();
        take(step, Set.of(settles), (before, denied) -> {
            if (statement instanceof DdlStatement.CreateDatabase create) {
                orDenied(() -> ddl.requireGrants(create, before), denied);
                return before.plus(withDatabase(create, before.onlyTables(_ -> false), ddl));
            }
            DraftDdl.Drafted drafted = ddl.propose(statement, step.settings(), before);
            orDenied(() -> ddl.check(drafted, before), denied);
            Catalog next = ddl.after(drafted);
            return step.object()
                    .entryIn(next)
                    .filter(TableEntry::isFilling)
                    .map(view -> FillingViews.finish(next, view.uuid(), view.name()).next())
                    .orElse(next);
        });
    }

    /** Takes a step that rebuilds a table. Its former table stays, as in the cluster. */
    void rebuild(Step step, JobStatement.Rebuild statement) {
        take(step, Set.of(), (before, denied) -> {
            TableEntry table = TableSteps.storingTable(step.object(), before);
            TableEntry shadow = ShadowDefinitions.of(table, UUID.randomUUID(), statement.columns(),
                    statement.storage());
            UUID job = UUID.randomUUID();
            CatalogStep begun = new ShadowStep.Add(
                    new ShadowJob(job, false, List.of(table.uuid()),
                            List.of(new ShadowJob.Shadow(table.uuid(), shadow))),
                    Optional.empty()).apply(before);
            Catalog next = new ShadowStep.Swap(job).apply(begun.next()).next();
            orDenied(() -> {
                ddl.requireGrants(statement, before);
                ddl.checkTables(statement,
                        new CatalogStep(withoutJobs(next),
                                List.of(new CatalogStep.Effect.Appeared(shadow),
                                        new CatalogStep.Effect.Altered(table, shadow))),
                        before);
            }, denied);
            return next;
        });
    }

    /** Takes a step that computes the rows of these tables again. */
    void reprocess(Step step, List<TableEntry> replaced) {
        take(step, Set.of(Applied.Flag.OWES_REPROCESS), (before, denied) -> {
            orDenied(() -> ddl.requireGrants(step.statement(), before), denied);
            List<UUID> ids = replaced.stream().map(TableEntry::uuid).toList();
            var _ = new ShadowStep.Add(new ShadowJob(UUID.randomUUID(), false, ids,
                    replaced.stream().map(table -> new ShadowJob.Shadow(table.uuid(), table)).toList()),
                    Optional.empty()).apply(before);
            return before;
        });
    }

    private interface Trial {
        /** @param denied gets the error if the user may not run the step, which is then checked no further */
        Catalog run(Catalog before, Consumer<UserException> denied);
    }

    private static void orDenied(Runnable check, Consumer<UserException> denied) {
        try {
            check.run();
        } catch (UserException e) {
            if (e.code() != ErrorCode.ACCESS_DENIED) {
                throw e;
            }
            denied.accept(e);
        }
    }

    private void take(Step step, Set<Applied.Flag> settles, Trial trial) {
        ddl.context().checkRunning();
        if (Secrets.areMissingIn(step.statement())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "A step for " + step.object() + " would send "
                    + Secrets.HIDDEN
                    + " in the place of a secret. Write a variable there, such as '${password}', or use a named collection");
        }
        List<UserException> denied = new ArrayList<>();
        Catalog next;
        try {
            next = trial.run(catalog, denied::add);
        } catch (UserException e) {
            if (e.code() != ErrorCode.HAVE_DEPENDENT_OBJECTS
                    || catalog.jobs().stream().noneMatch(ShadowJob::isSwapped)) {
                throw e;
            }
            commitRebuildsFor(trial);
            next = trial.run(catalog, denied::add);
        }
        if (step.statement() instanceof DdlStatement.AlterTable alter
                && next.require(alter.name()).create().equals(catalog.require(alter.name()).create())) {
            return;
        }
        denied.forEach(e -> denials.add(new Remark(Remark.Kind.STOP, step.object(), e.describe())));
        add(step, settles, next);
    }

    private void add(Step step, Set<Applied.Flag> settles, Catalog next) {
        steps.add(new Plan.Planned(step, Definition.of(step.object(), catalog), settles));
        catalog = next;
        List<Definition> states = passed.computeIfAbsent(step.object(), _ -> new ArrayList<>());
        Definition.of(step.object(), next).ifPresent(states::add);
    }

    /** A table whose rebuild can still be rolled back takes few changes. This ends those rebuilds that stand in the way of a step. */
    private void commitRebuildsFor(Trial trial) {
        List<ShadowJob> ended = catalog.jobs().stream().filter(ShadowJob::isSwapped).toList();
        Catalog free = ended.stream().reduce(catalog, (each, job) -> each.withJob(job.id(), null), (_, last) -> last);
        var _ = trial.run(free, _ -> {});
        for (ShadowJob job : ended) {
            try {
                var _ = trial.run(free.withJob(job.id(), job), _ -> {});
            } catch (UserException inTheWay) {
                QualifiedName name = shownName(catalog.byUuid(job.uses().getFirst()).orElseThrow(), catalog);
                add(Step.of(ObjectName.table(name), new JobStatement.EndRebuild(name, false),
                        "The next step cannot run while " + name + " has its former table.")
                        .losing("The chance to roll its rebuild back."), Set.of(), catalog.withJob(job.id(), null));
            }
        }
    }

    /** The hidden table of a view goes by the name of the view. */
    static QualifiedName shownName(TableEntry table, Catalog catalog) {
        return !table.name().isInnerTable() ? table.name()
                : catalog.tables()
                        .filter(view -> view.innerTable().equals(Optional.of(table.name())))
                        .findFirst()
                        .orElse(table)
                        .name();
    }

    static Catalog withoutJobs(Catalog catalog) {
        return catalog.jobs().stream().reduce(catalog, (each, job) -> each.withJob(job.id(), null), (_, last) -> last);
    }

    /**
     * Returns a catalog with a new database, and with the tables that a mirrored one has from its start.
     *
     * @param empty has no tables. It may have the database already
     */
    static Catalog withDatabase(DdlStatement.CreateDatabase create, Catalog empty, DraftDdl ddl) {
        boolean isMirrored = CreateMirroredDatabase.isMirrored(create);
        Catalog next = CatalogMachine.propose(empty,
                new DdlStatement.CreateDatabase(true, create.name(), null, isMirrored ? null : create.engine(),
                        List.of(), null))
                .next();
        for (String part : isMirrored ? CreateMirroredDatabase.statementsOf(create).subList(1, 3)
                : List.<String> of()) {
            DraftDdl.Drafted drafted = ddl.propose((DdlStatement) SqlParser.parse(part).statement(), List.of(), next);
            if (drafted.statement() instanceof DdlStatement.CreateTable) {
                ddl.checkTables(create, drafted.step(), next);
            }
            next = drafted.step().next();
        }
        return next;
    }
}
