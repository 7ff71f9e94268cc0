package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.file.Directives;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides how a materialized view that inserts run gets the rows that were there before it, or before its query. */
record History(Wanted wanted, PlanDraft draft, Flows flows, RowFacts rows, boolean overwrites) {
    /** The kinds of table that a job can fill exactly once. */
    private static final Set<TableKind> TARGETS = Set.of(TableKind.MERGE_TREE, TableKind.DISTRIBUTED, TableKind.NULL,
            TableKind.KAFKA, TableKind.ICEBERG);

    /** @param leaving the views that the files no longer have */
    record Flows(RowPaths live, RowPaths wanted, Catalog wantedCatalog, Set<ObjectName> leaving) {}

    private DdlStatement.CreateMaterializedView view() {
        return (DdlStatement.CreateMaterializedView) wanted.create();
    }

    private Directives.History said() {
        return wanted.directives().history();
    }

    private QualifiedName source() {
        return ViewSources.of(view().query()).orElseThrow();
    }

    /** Returns the table from which a job can read the view's history. */
    private Optional<TableEntry> storedSource() {
        boolean isFillable = flows.wanted()
                .reachedFrom(wanted.name())
                .stream()
                .skip(1)
                .limit(1)
                .allMatch(target -> TARGETS.contains(target.kind()));
        return FillingViews.storedSource(source(), draft.catalog())
                .filter(_ -> isFillable && view().query() instanceof Query.Select);
    }

    /** Whether the source is a Kafka table that has not begun to read. */
    private boolean isStarting(TableEntry source) {
        return source.kind() == TableKind.KAFKA && (draft.catalog().viewsOf(source.name()).findAny().isEmpty()
                || (Pauses.isPaused(source)
                        && draft.flagsOf(ObjectName.table(source.name())).contains(Applied.Flag.STARTING)));
    }

    /** Creates the view, or one that takes the place of the view with another target. */
    void create(Optional<Step> replacing) {
        boolean replaces = replacing.isPresent();
        String why = replacing.map(Step::reason).orElse("The view is new.");
        Function<Step, Step> withLoss = step -> replacing.filter(Step::isDrop)
                .map(old -> step.dropping(old.loss()))
                .orElse(step);
        requireNoDouble();
        Optional<TableEntry> source = storedSource();
        boolean isStarting = source.filter(this::isStarting).isPresent();
        if (source.isEmpty() || isStarting || said() == Directives.History.NONE) {
            draft.take(withLoss.apply(wanted.step(wanted.replacing(replaces, false), why + (isStarting
                    ? " It gets the messages from the position of the group."
                    : said() == Directives.History.NONE ? " The file wants no history."
                            : " No job can give it the earlier rows of " + source() + ", so it gets only new ones."))));
            return;
        }
        List<TableEntry> reached = flows.wanted().reachedFrom(wanted.name());
        List<TableEntry> written = reached.stream()
                .filter(table -> !table.kind().isView() && table.passesTo().isEmpty() && table.kind() != TableKind.NULL)
                .toList();
        Predicate<TableEntry> isShared = table -> flows.wanted().otherWriterOf(table, reached).isPresent();
        // A topic or a lake counts as occupied if the comment says what to do about its rows. Otherwise POPULATE checks that it is empty.
        boolean saysKeepOrAdd = said() == Directives.History.KEEP || said() == Directives.History.ADD;
        Optional<TableEntry> occupied = written.stream()
                .filter(table -> !isNew(table)
                        && (hasRows(table) || isShared.test(table) || (saysKeepOrAdd && isLiveTopicOrLake(table))))
                .findFirst();
        if (occupied.isPresent() && said() != Directives.History.ADD) {
            if (said() == Directives.History.UNSAID) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The view would write to "
                        + draft.rights().nameOf(occupied.get())
                        + ", which has rows or another view. Say in a comment before it what to do: '-- history: add' if none of those rows are its own,"
                        + " '-- history: keep' to write only new rows, or '-- history: reprocess' to compute all of them again");
            }
            draft.take(withLoss
                    .apply(wanted.step(wanted.replacing(replaces, false), why + " Its target has rows already.")));
            oweReprocessIfSaid();
            return;
        }
        boolean adds = occupied.isPresent()
                || written.stream().anyMatch(table -> isShared.test(table) || (isNew(table) && hasRows(table)));
        if (adds && !overwrites && written.stream().anyMatch(this::mayHaveRows) && rows.hasFailedJob(wanted.name())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An earlier job of the view has failed, and may have left rows in a target that others write to."
                            + " See system.jobs. Delete those rows, and then add --overwrite");
        }
        if (adds && !overwrites && written.stream().anyMatch(this::mayHaveRows) && draft.wasDropped(wanted.object())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The view has been there before, so its target may have its history already."
                            + " Write '-- history: keep' or '-- history: reprocess' before it. Or delete its rows, and then add --overwrite");
        }
        Step step = withLoss
                .apply(wanted.step(wanted.replacing(replaces, true), why + " It gets the history of " + source() + ".")
                        .over(source.get().name()));
        Step filling = adds ? step.with(QuerySettings.ALLOW_POPULATE_INTO_NON_EMPTY_TABLE, true) : step;
        if (view().target() == null) {
            draft.take(filling);
        } else {
            draft.take(filling, Applied.Flag.CREATED);
        }
    }

    /** Fills a new hidden table for the view, which takes the place of the old one when it has caught up. */
    void replace(String why) {
        requireNoDouble();
        TableEntry source = storedSource().filter(table -> !isStarting(table))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "No job can compute the rows of the view again from " + source()
                                + ". To keep them as they are, write '-- history: keep' before it"));
        Step step = wanted
                .step(wanted.replacing(true, true), why + " Its rows are computed again from " + source() + ".")
                .over(source.name());
        boolean hasOtherSource = !ViewSources.of(draft.catalog().require(wanted.name())).equals(Optional.of(source()));
        draft.take(hasOtherSource ? step.dropping("The rows that it has from its former source.")
                : source.kind() == TableKind.KAFKA ? step.dropping("The rows of messages that Kafka no longer has.")
                        : TtlClauses.of(source).changesRows()
                                ? step.dropping("The rows that come from what has expired in " + source.name() + ".")
                                : step.losing("The rows that come from what has been deleted from " + source.name()
                                        + ", if anything has."));
    }

    /** Changes the query of a view whose target stays. */
    void modifyQuery() {
        requireSaid();
        requireNoDouble();
        draft.take(ViewSteps.modifyQuery(wanted, view().query(), "The file has another query."
                + (said().keepsRows() ? " The rows of the old one stay." : "")));
        oweReprocessIfSaid();
    }

    /** Refuses another query, unless the file says what becomes of the rows of the old one. */
    void requireSaid() {
        if (said() != Directives.History.REPROCESS && !said().keepsRows()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The query of the view has changed. Say in a comment before it what becomes of the rows"
                            + " that it has written: '-- history: keep' or '-- history: reprocess'");
        }
    }

    private void oweReprocessIfSaid() {
        if (said() == Directives.History.REPROCESS) {
            draft.flag(wanted.object(), Applied.Flag.OWES_REPROCESS);
        }
    }

    void reprocessIfOwed() {
        if (!draft.flagsOf(wanted.object()).contains(Applied.Flag.OWES_REPROCESS) || said().keepsRows()) {
            return;
        }
        String otherwise = ". To keep the rows as they are, write '-- history: keep'";
        RowPaths flow = new RowPaths(draft.catalog());
        List<TableEntry> reached = flow.reachedFrom(wanted.name());
        List<TableEntry> replaced = reached.stream().filter(table -> table.kind() == TableKind.MERGE_TREE).toList();
        Optional<TableEntry> source = storedSource();
        if (source.isEmpty() || reached.stream()
                .skip(1)
                .filter(table -> table.kind() != TableKind.DISTRIBUTED)
                .limit(1)
                .noneMatch(replaced::contains)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "REPROCESS needs a view without UNION, from a MergeTree or Kafka table to a MergeTree table"
                            + otherwise);
        }
        replaced.forEach(table -> flow.otherWriterOf(table, reached).ifPresent(other -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "REPROCESS would lose the rows that " + draft.rights().nameOf(other) + " writes" + otherwise);
        }));
        Step step = wanted.step(
                new JobStatement.Reprocess(wanted.name(), List.of(DdlStatement.PartitionChoice.All.ALL),
                        replaced.size() > 1),
                "The file says that the rows of the view are computed again.").over(source.get().name());
        draft.reprocess(
                wanted.directives().compares()
                        ? step.losing("The rows of the old query. The job fails if a total would get smaller.")
                        : step.with(QuerySettings.COMPARE_BEFORE_SWAP, false)
                                .losing("The rows of the old query, also those that " + source() + " no longer has."),
                replaced);
    }

    private boolean isNew(TableEntry table) {
        QualifiedName name = table.name().isInnerTable() ? flows.wanted().writersOf(table.name()).getFirst().name()
                : table.name();
        return (table.name().isInnerTable() && name.equals(wanted.name()))
                || draft.flagsOf(ObjectName.table(name)).contains(Applied.Flag.CREATED);
    }

    private boolean hasRows(TableEntry table) {
        return liveNameOf(table).flatMap(rows::sizeOf).filter(size -> size.rowCount() > 0).isPresent();
    }

    private boolean mayHaveRows(TableEntry table) {
        return hasRows(table) || isLiveTopicOrLake(table);
    }

    /** Whether it is a Kafka or Iceberg table that the cluster has already. A plan cannot count the rows that such a table has sent. */
    private boolean isLiveTopicOrLake(TableEntry table) {
        return (table.kind() == TableKind.KAFKA || table.kind() == TableKind.ICEBERG) && liveNameOf(table).isPresent();
    }

    /** Returns the name that a table has in the cluster. The result is empty if the plan has yet to create the table. */
    private Optional<QualifiedName> liveNameOf(TableEntry table) {
        Optional<QualifiedName> stored = !table.name().isInnerTable() ? Optional.of(table.name())
                : Optional.of(flows.wanted().writersOf(table.name()).getFirst().name())
                        .filter(view -> !view.equals(wanted.name()))
                        .flatMap(draft.live()::entry)
                        .flatMap(TableEntry::innerTable);
        return stored.filter(name -> draft.live().entry(name).isPresent());
    }

    /** Refuses a view that takes over from another in a way that would give the target some rows twice. */
    private void requireNoDouble() {
        QualifiedName target = view().target();
        List<TableEntry> former = target == null ? wanted.object().entryIn(draft.live()).stream().toList()
                : flows.live().writersOf(ForwardingTables.of(target, flows.wantedCatalog()).getLast());
        for (TableEntry old : former) {
            boolean isSameView = old.name().equals(wanted.name());
            QualifiedName oldSource = ViewSources.of(old).orElse(null);
            if (oldSource == null || !(isSameView || flows.leaving().contains(ObjectName.table(old.name())))) {
                continue;
            }
            if (!isSameView && oldSource.equals(source())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The view has the source and the target of " + old.name() + ", which the files no longer have."
                                + " One could not take over from the other at the same row. Write '-- renamed from "
                                + old.name() + "' before it");
            }
            if (!oldSource.equals(source()) && said() != Directives.History.ADD && rereads(oldSource)) {
                throw TableSteps.otherGroup(wanted.object());
            }
        }
        flows.leaving()
                .stream()
                .flatMap(object -> object.entryIn(draft.live()).stream())
                .filter(this::isBypassed)
                .findFirst()
                .ifPresent(old -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The view is on a new way from the source of " + old.name()
                                    + " to its target, and the files no longer have that view."
                                    + " Rows would take both ways until it is dropped. Write '-- renamed from "
                                    + old.name() + "' before the view that writes to that target");
                });
    }

    /** Whether the rows of another view's source will reach its target through this view. */
    private boolean isBypassed(TableEntry other) {
        BiPredicate<QualifiedName, QualifiedName> reaches = (from,
                to) -> flows.wanted().reachedFrom(from).stream().anyMatch(table -> table.name().equals(to));
        return other.target().isPresent()
                && ViewSources.of(other).filter(source -> reaches.test(source, wanted.name())).isPresent()
                && reaches.test(wanted.name(), ForwardingTables.of(other.name(), draft.live()).getLast());
    }

    /** Whether the view's source reads a topic of another Kafka table, with another group. */
    private boolean rereads(QualifiedName other) {
        List<Definition> queues = Stream
                .of(Definition.of(ObjectName.table(other), draft.live()),
                        Definition.of(ObjectName.table(source()), draft.catalog()))
                .flatMap(Optional::stream)
                .filter(Definition::isKafka)
                .toList();
        Function<Definition, List<String>> topics = queue -> List
                .of(TableSteps.settingOf(queue, "kafka_topic_list", draft).orElse("").strip().split("\\s*,\\s*", -1));
        return queues.size() == 2
                && !Collections.disjoint(topics.apply(queues.getFirst()), topics.apply(queues.getLast()))
                && !TableSteps.groupOf(queues.getFirst(), draft).equals(TableSteps.groupOf(queues.getLast(), draft));
    }
}
