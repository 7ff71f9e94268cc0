package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.StandInNames;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.statement.define.DraftDdl;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Property;
import io.millrace.folders.file.Declaration;
import io.millrace.folders.file.Mistake;
import io.millrace.folders.file.Place;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the plan of a folder (step 1 in {@code package-info}). It changes nothing. Used once, by the thread of a statement. */
public final class Planner {
    private final Folder folder;
    private final Map<ObjectName, Declaration> declared;
    private final Catalog live;
    /** Of all folders. */
    private final Map<ObjectName, Applied> stored;
    private final DraftDdl ddl;
    private final RowFacts rows;
    private final AuthorRights rights;
    private final Set<ObjectName> ofMirrors;
    private final RowPaths liveRows;
    private final Map<ObjectName, QualifiedName> formerNames = new HashMap<>();
    private final Map<ObjectName, ObjectComparison> comparisons = new HashMap<>();
    private final List<Mistake> mistakes;
    private final List<Remark> remarks = new ArrayList<>();

    public Planner(Folder folder, Catalog live, Map<ObjectName, Applied> stored, DraftDdl ddl, RowFacts rows) {
        this.folder = folder;
        this.declared = folder.files().declarations();
        this.live = live;
        this.stored = stored;
        this.ddl = ddl;
        this.rows = rows;
        this.rights = new AuthorRights(ddl.context().principal());
        this.ofMirrors = MirrorObjects.in(live);
        this.liveRows = new RowPaths(live);
        this.mistakes = new ArrayList<>(folder.files().mistakes());
    }

    public Plan plan() {
        declared.forEach((object, declaration) -> declaration.directives()
                .formerName()
                .map(ObjectName::table)
                .filter(former -> object.entryIn(live).isEmpty() && former.entryIn(live).isPresent()
                        && !declared.containsKey(former) && rights.sees(former))
                .ifPresent(former -> formerNames.put(object, former.name())));
        Set<ObjectName> renamed = formerNames.values().stream().map(ObjectName::table).collect(Collectors.toSet());
        Set<ObjectName> undeclared = stored.keySet()
                .stream()
                .filter(object -> ownOf(object).isPresent() && !declared.containsKey(object))
                .collect(Collectors.toSet());
        // A statement with a mistake may be the one that declares an object.
        Set<ObjectName> removed = undeclared.stream()
                .filter(object -> mistakes.isEmpty() && !renamed.contains(object)
                        && Definition.of(object, live).isPresent())
                .collect(Collectors.toSet());
        List<Remark> jobs = runningJobs(union(declared.keySet(), undeclared));
        if (!jobs.isEmpty()) {
            return Plan.withoutSteps(mistakes, jobs);
        }
        WantedCatalog wanted = new WantedCatalog(folder, live, union(removed, renamed), ofMirrors, ddl);
        mistakes.addAll(wanted.mistakes());
        wanted.objects().values().forEach(this::compare);
        if (!mistakes.isEmpty()) {
            return Plan.withoutSteps(mistakes, List.of());
        }
        remarks.addAll(wanted.waits());
        removed.forEach(this::checkRemoval);
        PlanDraft draft = new PlanDraft(live, ownRecords(), ddl);
        new StepOrder(folder, draft,
                new History.Flows(liveRows, new RowPaths(wanted.catalog()), wanted.catalog(), removed), rows,
                wanted.objects().values(), comparisons)
                .run(formerNames, new Removals(draft, wanted.waits().isEmpty() ? removed : Set.of()))
                .forEach(this::refuse);
        if (!mistakes.isEmpty()) {
            return Plan.withoutSteps(mistakes, remarks);
        }
        remarks.addAll(draft.denials().stream().distinct().toList());
        wanted.objects().keySet().stream().filter(draft.passed()::containsKey).forEach(this::checkAdoption);
        draft.steps()
                .stream()
                .map(Plan.Planned::step)
                .filter(step -> step.isDrop() && !folder.allowsDrop())
                .map(Step::object)
                .distinct()
                .forEach(object -> remarks.add(new Remark(Remark.Kind.STOP, object,
                        "A step for " + object + " drops something. To allow that, add --allow-drop.")));
        return new Plan(List.of(), remarks, draft.steps(), during(draft, wanted.objects()),
                after(wanted.objects().values()),
                undeclared.stream()
                        .filter(object -> Definition.of(object, draft.catalog()).isEmpty())
                        .collect(Collectors.toSet()));
    }

    /** Returns what this folder has stored of an object, also under its former name. */
    private Optional<Applied> ownOf(ObjectName object) {
        return Stream.concat(Stream.of(object), Stream.ofNullable(formerNames.get(object)).map(ObjectName::table))
                .map(stored::get)
                .filter(applied -> applied != null && applied.folder().equals(folder.name()))
                .findFirst();
    }

    private Map<ObjectName, Applied> ownRecords() {
        Map<ObjectName, Applied> own = new HashMap<>();
        union(stored.keySet(), formerNames.keySet())
                .forEach(object -> ownOf(object).ifPresent(applied -> own.put(object, applied)));
        return own;
    }

    /** What a job will make of the catalog is known only when it has ended. */
    private List<Remark> runningJobs(Set<ObjectName> objects) {
        Stream<TableEntry> used = Stream.concat(
                live.jobs()
                        .stream()
                        .filter(job -> !job.isSwapped())
                        .flatMap(job -> job.uses().stream())
                        .flatMap(id -> live.byUuid(id).stream()),
                live.tables()
                        .filter(TableEntry::isFilling)
                        .flatMap(view -> Stream.concat(FillingViews.readBy(view, live).stream(),
                                FillingViews.writtenBy(view, live).stream()))
                        .flatMap(name -> live.entry(name).stream()));
        return used.map(table -> PlanDraft.shownName(table, live))
                .map(name -> StandInNames.replacedBy(name).orElse(name))
                .map(ObjectName::table)
                .filter(object -> objects.contains(object) && rights.sees(object))
                .distinct()
                .map(object -> new Remark(Remark.Kind.JOB, object,
                        "A job is using " + object + ". The plan is made when that has ended."))
                .toList();
    }

    private void compare(Wanted wanted) {
        ObjectName object = wanted.object();
        ObjectName present = Optional.ofNullable(formerNames.get(object)).map(ObjectName::table).orElse(object);
        Optional<Applied> applied = ownOf(object);
        Optional<Definition> actual = Definition.of(present, live)
                .filter(_ -> !ObjectSteps.isHalfMade(wanted, applied, live));
        if (actual.isEmpty()) {
            applied.filter(last -> !last.has(Applied.Flag.CHANGING))
                    .ifPresent(_ -> remarks.add(new Remark(Remark.Kind.DRIFT, object,
                            object + " was dropped by hand. The steps create it again.")));
            return;
        }
        Applied owner = stored.get(present);
        if (owner != null && applied.isEmpty() && object.kind() != ObjectName.Kind.DATABASE) {
            remarks.add(new Remark(folder.overwrites() ? Remark.Kind.NOTE : Remark.Kind.STOP, object, object
                    + " belongs to the folder "
                    + SqlText.string(owner.folder())
                    + (folder.overwrites() ? ". This one takes it over." : ". To take it over, add --overwrite.")));
        }
        try {
            ObjectComparison comparison = new ObjectComparison(
                    new Differences(wanted, rights.controls(object, actual.get())), actual.get(), applied,
                    formerColumnsOf(wanted),
                    ofMirrors.contains(object), followsView(object), folder.overwrites());
            remarks.addAll(comparison.remarks());
            comparisons.put(object, comparison);
            if (present.entryIn(live).filter(TableEntry::isDetached).isPresent()) {
                remarks.add(new Remark(Remark.Kind.DRIFT, object, object + " was detached by hand, and stays so."));
            }
        } catch (UserException e) {
            refuse(object, e);
        }
    }

    /** A Distributed or Buffer table often copies its columns, and so has no line for a comment. It follows the table behind it. */
    private Map<String, String> formerColumnsOf(Wanted wanted) {
        Map<String, String> former = new HashMap<>();
        TableArguments.destination(wanted.definition().storage())
                .map(ObjectName::table)
                .map(declared::get)
                .ifPresent(behind -> former.putAll(behind.directives().formerColumns()));
        former.putAll(wanted.directives().formerColumns());
        return former;
    }

    /** An object with a step becomes the folder's own, and a later apply may drop it. */
    private void checkAdoption(ObjectName object) {
        ObjectName present = Optional.ofNullable(formerNames.get(object)).map(ObjectName::table).orElse(object);
        Optional<Definition> actual = Definition.of(present, live).filter(_ -> ownOf(object).isEmpty());
        if (actual.filter(definition -> !rights.controls(object, definition)).isPresent()) {
            remarks.add(new Remark(Remark.Kind.STOP, object,
                    "The steps would make " + object + " an object of this folder. That needs the grant to drop it."));
        } else if (actual.isPresent() && object.kind() == ObjectName.Kind.DATABASE && stored.containsKey(object)
                && !folder.overwrites()) {
            remarks.add(new Remark(Remark.Kind.STOP, object, object + " belongs to the folder "
                    + SqlText.string(Objects.requireNonNull(stored.get(object)).folder())
                    + ". To take it over, add --overwrite."));
        }
    }

    /** Whether it is an Iceberg table that gets its columns from a view. */
    private boolean followsView(ObjectName object) {
        return object.entryIn(live)
                .filter(TableEntry::isKeyedLake)
                .filter(lake -> !liveRows.writersOf(lake.name()).isEmpty())
                .isPresent();
    }

    private void checkRemoval(ObjectName object) {
        rights.require(object);
        Removals.driftOf(Definition.of(object, live).orElseThrow(), ownOf(object).orElseThrow(),
                ofMirrors.contains(object) || followsView(object))
                .ifPresent(
                        property -> remarks.add(new Remark(folder.overwrites() ? Remark.Kind.DRIFT : Remark.Kind.STOP,
                                object, "The files no longer declare " + object
                                        + ", but " + property + " was changed there by hand."
                                        + (folder.overwrites() ? "" : " To drop it all the same, add --overwrite."))));
    }

    private void refuse(ObjectName object, UserException error) {
        Declaration declaration = declared.get(object);
        mistakes.add(declaration == null ? new Mistake(Place.OF_FOLDER, error) : declaration.mistake(error));
    }

    /** Step 3: the states between the steps must not count as drift, nor what the cluster has now and the steps are going to change. */
    private Map<ObjectName, Applied> during(PlanDraft draft, Map<ObjectName, Wanted> wanted) {
        Map<ObjectName, Applied> next = new HashMap<>();
        draft.passed().forEach((object, states) -> {
            if (wanted.containsKey(object) || ownOf(object).isPresent()) {
                ObjectComparison comparison = comparisons.get(object);
                Applied applied = ownOf(object).orElseGet(() -> Applied.nothingOf(folder.name()));
                ObjectName present = Optional.ofNullable(formerNames.get(object)).map(ObjectName::table).orElse(object);
                for (Definition state : Stream.concat(Definition.of(present, live).stream(), states.stream())
                        .toList()) {
                    Map<Property, String> values = state.withoutSecrets().properties();
                    values.keySet()
                            .removeIf(property -> (comparison != null && comparison.keeps(property))
                                    || Differences.isOfNode(property, state));
                    applied = applied.expecting(values);
                }
                next.put(object, draft.flagsOf(object).stream().reduce(applied, Applied::with, (_, last) -> last));
            }
        });
        next.entrySet().removeIf(each -> each.getValue().equals(stored.get(each.getKey())));
        return next;
    }

    private static Set<ObjectName> union(Set<ObjectName> first, Set<ObjectName> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet());
    }

    /** Step 5. Several folders may declare one database, and it stays with the first. */
    private Map<ObjectName, Applied> after(Collection<Wanted> all) {
        Map<ObjectName, Applied> next = new HashMap<>();
        for (Wanted wanted : all) {
            ObjectName object = wanted.object();
            Optional<Applied> own = ownOf(object);
            boolean isShared = object.kind() == ObjectName.Kind.DATABASE
                    && ((own.isEmpty() && stored.containsKey(object))
                            || object.name().name().equals(Catalog.DEFAULT_DATABASE));
            if (!isShared && own.filter(last -> last.isExactly(wanted.definition())).isEmpty()
                    && (own.filter(last -> last.has(Applied.Flag.CHANGING)).isPresent()
                            || rights.controls(object, wanted.definition()))) {
                next.put(object, Applied.of(folder.name(), wanted.definition()));
            }
        }
        return next;
    }
}
