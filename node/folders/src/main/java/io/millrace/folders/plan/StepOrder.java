package io.millrace.folders.plan;

import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableKind;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Property;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the steps of a plan. It adds before it switches, and removes last, so that every state in between is a working pipeline: targets
 * first, then the tables without rows that feed them, views, jobs and drops. Used once.
 */
final class StepOrder {
    private final Folder folder;
    private final PlanDraft draft;
    private final History.Flows flows;
    private final RowFacts rows;
    private final Changes changes;
    private final ObjectSteps objects;
    private final Pauses pauses;
    private final Collection<Wanted> all;
    /** Of the objects that the cluster has. */
    private final Map<ObjectName, ObjectComparison> comparisons;

    StepOrder(Folder folder, PlanDraft draft, History.Flows flows, RowFacts rows, Collection<Wanted> all,
            Map<ObjectName, ObjectComparison> comparisons) {
        this.folder = folder;
        this.draft = draft;
        this.flows = flows;
        this.rows = rows;
        this.all = all;
        this.comparisons = comparisons;
        this.changes = new Changes(draft);
        this.objects = new ObjectSteps(draft);
        this.pauses = new Pauses(draft, flows);
    }

    /**
     * Gives the draft its steps, and returns the error of each object that cannot become what the files want.
     *
     * @param formerNames of the tables and views that are to be renamed
     */
    Map<ObjectName, UserException> run(Map<ObjectName, QualifiedName> formerNames, Removals removals) {
        all.stream()
                .filter(wanted -> wanted.object().kind() != ObjectName.Kind.TABLE)
                .forEach(this::createOrChangeOther);
        all.stream()
                .filter(wanted -> formerNames.containsKey(wanted.object()))
                .forEach(wanted -> changes.add(wanted.object(),
                        () -> objects.rename(wanted, Objects.requireNonNull(formerNames.get(wanted.object())),
                                flows.live())));
        changes.run();
        if (!changes.failures().isEmpty()) {
            return changes.failures();
        }
        all.stream()
                .filter(wanted -> !comparisons.containsKey(wanted.object()))
                .forEach(wanted -> draft.flag(wanted.object(), Applied.Flag.CREATED));
        List<ObjectComparison> changed = all.stream()
                .map(wanted -> comparisons.get(wanted.object()))
                .filter(Objects::nonNull)
                .filter(this::differs)
                .toList();
        // A table that gets rows from another takes a new column or a wider type before that one does.
        List<TableSteps> tables = changed.stream()
                .filter(this::isAlteredAsTable)
                .sorted(Comparator.comparingInt(each -> flows.wanted().reachedFrom(each.wanted().name()).size()))
                .map(each -> new TableSteps(each, draft, rows))
                .toList();
        List<TableSteps> renaming = tables.stream().filter(table -> !renamesOf(table).isEmpty()).toList();
        Predicate<TableSteps> hasRows = table -> TableSteps.hasRows(table.comparison().wanted().definition());

        all.stream().filter(StepOrder::isTable).forEach(this::createOrChangeOther);
        tables.stream().filter(hasRows).forEach(this::alter);
        pause(tables);
        tables.stream().filter(hasRows.negate()).forEach(this::alter);
        renaming.forEach(this::modifyRenamed);
        new ViewOrder(all, folder.database(), flows, object -> !comparisons.containsKey(object), this::mayPopulate)
                .sort()
                .stream()
                .filter(wanted -> wanted.object().kind() == ObjectName.Kind.TABLE && !isTable(wanted))
                .forEach(view -> createOrChangeView(view, renaming));
        renaming.forEach(table -> add(table,
                () -> table.renameColumns(view -> comparisons.containsKey(ObjectName.table(view.name())))));
        changed.stream()
                .filter(each -> each.wanted().object().kind() == ObjectName.Kind.TABLE)
                .forEach(each -> changes.add(each.wanted().object(), () -> objects.modifyCommentAndDefiner(each)));
        Predicate<ObjectName> isView = object -> object.entryIn(draft.live())
                .filter(table -> table.kind().isView())
                .isPresent();
        removals.ordered(isView).forEach(view -> changes.add(view, () -> removals.drop(view)));
        tables.stream().filter(hasRows.negate()).forEach(table -> add(table, table::dropColumns));
        tables.reversed().stream().filter(hasRows).forEach(table -> add(table, table::dropColumns));
        changes.run();
        if (changes.failures().isEmpty()) {
            finish(changed, removals.ordered(isView.negate()), removals);
        }
        return changes.failures();
    }

    private void finish(List<ObjectComparison> changed, List<ObjectName> dropped, Removals removals) {
        all.stream()
                .filter(wanted -> wanted.definition().isKafka())
                .forEach(queue -> changes.add(queue.object(), () -> pauses.resume(queue)));
        all.stream()
                .filter(StepOrder::isRunByInserts)
                .forEach(view -> changes.add(view.object(), () -> historyOf(view).reprocessIfOwed()));
        changes.run();
        dropped.forEach(object -> changes.add(object, () -> removals.drop(object)));
        changed.forEach(each -> changes.add(each.wanted().object(), () -> {
            List<Property> left = List.copyOf(each.openIn(draft.definitionOf(each.wanted().object())));
            if (!left.isEmpty()) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "No statement changes " + TableSteps.listed(left) + " of " + each.wanted().object()
                                + " in this way. Declare an object with another name");
            }
        }));
        changes.run();
    }

    private boolean differs(ObjectComparison comparison) {
        Definition now = draft.definitionOf(comparison.wanted().object());
        return !comparison.openIn(now).isEmpty() || !comparison.isInOrder(now);
    }

    private static boolean isTable(Wanted wanted) {
        return wanted.create() instanceof DdlStatement.CreateTable table && table.as() == null;
    }

    private static boolean isRunByInserts(Wanted wanted) {
        return wanted.create() instanceof DdlStatement.CreateMaterializedView view && view.refresh() == null;
    }

    private boolean mayPopulate(Wanted wanted) {
        ObjectComparison comparison = comparisons.get(wanted.object());
        return isRunByInserts(wanted) && (comparison == null || viewStepsOf(comparison).needsReplacement());
    }

    private boolean isAlteredAsTable(ObjectComparison comparison) {
        Wanted wanted = comparison.wanted();
        return isTable(wanted)
                || (wanted.create() instanceof DdlStatement.CreateMaterializedView view && view.target() == null
                        && (view.refresh() == null || view.refresh().isAppend())
                        && !viewStepsOf(comparison).needsReplacement());
    }

    private History historyOf(Wanted view) {
        return new History(view, draft, flows, rows, folder.overwrites());
    }

    private ViewSteps viewStepsOf(ObjectComparison comparison) {
        return new ViewSteps(comparison, draft, historyOf(comparison.wanted()));
    }

    private void add(TableSteps table, Runnable attempt) {
        changes.add(table.comparison().wanted().object(), attempt);
    }

    private void createOrChangeOther(Wanted wanted) {
        ObjectComparison comparison = comparisons.get(wanted.object());
        if (comparison == null) {
            changes.add(wanted.object(), () -> {
                if (wanted.definition().isKafka() && !wanted.definition().settings().containsKey(ReadSettings.PAUSED)
                        && pauses.startsWithSeveralViews(wanted.name())) {
                    pauses.createPaused(wanted);
                } else {
                    objects.create(wanted);
                }
            });
        } else if (!isTable(wanted)) {
            changes.add(wanted.object(), () -> objects.change(comparison));
        }
    }

    /** A rebuild comes last, because its former table would keep the others from running. */
    private void alter(TableSteps table) {
        Stream.<Runnable> of(table::dropElements, table::addColumns, table::addAliases, table::modifyColumns,
                table::modifySettings, table::modifyTtl,
                table::addElements, table::rebuild).forEach(attempt -> add(table, attempt));
    }

    private Map<String, String> renamesOf(TableSteps table) {
        return table.comparison().renamesIn(draft.definitionOf(table.comparison().wanted().object()));
    }

    /** What else the file changes in a renamed column follows the rename at once, before the views get their last query. */
    private void modifyRenamed(TableSteps table) {
        Wanted wanted = table.comparison().wanted();
        changes.addAfterRenames(wanted.object(),
                () -> TableSteps.hasRows(wanted.definition()) && !renamesOf(table).isEmpty(), () -> {
                    table.modifyColumns();
                    table.rebuild();
                });
    }

    private void pause(List<TableSteps> tables) {
        Set<QualifiedName> exchanging = tables.stream()
                .filter(table -> !TableSteps.hasRows(table.comparison().wanted().definition())
                        && table.exchangesColumns())
                .map(table -> table.comparison().wanted().name())
                .collect(Collectors.toSet());
        Stream.concat(comparisons.keySet().stream(), flows.leaving().stream())
                .filter(object -> object.entryIn(draft.catalog())
                        .filter(table -> table.kind() == TableKind.KAFKA && !table.isDetached())
                        .isPresent())
                .sorted(Comparator.comparing(ObjectName::toString))
                .forEach(object -> {
                    QualifiedName queue = object.name();
                    if (pauses.startsWithSeveralViews(queue) || pauses.handsOverSeveralViews(queue)) {
                        changes.add(object,
                                () -> pauses.pause(queue, "Its views must begin and end at the same message."));
                    } else if (!exchanging.isEmpty() && flows.live()
                            .reachedFrom(queue)
                            .stream()
                            .anyMatch(table -> exchanging.contains(table.name()))) {
                        changes.add(object, () -> pauses.pause(queue,
                                "No message may be read between the steps that add a column and drop another."));
                    }
                });
    }

    private void createOrChangeView(Wanted wanted, List<TableSteps> renaming) {
        ObjectComparison comparison = comparisons.get(wanted.object());
        List<QualifiedName> targets = ForwardingTables.of(wanted.name(), flows.wantedCatalog());
        List<TableSteps> written = renaming.stream()
                .filter(table -> targets.indexOf(table.comparison().wanted().name()) > 0)
                .toList();
        Supplier<Map<String, String>> renames = () -> renamesWrittenBy(wanted, written);
        // The new name may be an alias so far, and what a view writes to an alias is lost.
        BooleanSupplier awaitsRename = () -> !renames.get().isEmpty();
        if (comparison == null) {
            changes.addAfterRenames(wanted.object(), awaitsRename,
                    isRunByInserts(wanted) ? () -> historyOf(wanted).create(Optional.empty())
                            : () -> objects.create(wanted));
        } else if (!written.isEmpty() || differs(comparison)) {
            ViewSteps view = viewStepsOf(comparison);
            changes.add(wanted.object(), () -> view.bridge(renames.get()));
            changes.addAfterRenames(wanted.object(), awaitsRename, view::change);
            changes.add(wanted.object(), view::modifyRefresh);
        }
    }

    /** Returns the former names of the columns that a view is going to write, and that these tables have yet to rename. */
    private Map<String, String> renamesWrittenBy(Wanted view, List<TableSteps> tables) {
        Map<String, String> renames = new TreeMap<>();
        tables.forEach(table -> renames.putAll(renamesOf(table)));
        if (!renames.isEmpty()) {
            renames.keySet()
                    .retainAll(draft.ddl()
                            .describe(((DdlStatement.CreateMaterializedView) view.create()).query(),
                                    flows.wantedCatalog())
                            .names());
        }
        return renames;
    }
}
