package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.definer.DefinerNeeds;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.NameQualifier;
import io.millrace.catalog.definition.StandInNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.define.TableReplacement;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * CREATE MATERIALIZED VIEW … POPULATE: step 1 of a job, and the wait for its end. Any thread.
 *
 * @param join    makes this node take part in a job, also in one that has got no view
 * @param inexact for the statements that this task does not {@linkplain #takes take}
 */
record PopulateByJob(JobServices shared, LoggedDdl logged, Consumer<UUID> join,
        StatementTask<DdlStatement.CreateMaterializedView> inexact)
        implements
            StatementTask<DdlStatement.CreateMaterializedView> {
    /** Their rows are committed in ZooKeeper, and any node can write them. */
    private static final Set<TableKind> TARGETS = EnumSet.of(TableKind.MERGE_TREE, TableKind.DISTRIBUTED,
            TableKind.NULL, TableKind.KAFKA,
            TableKind.ICEBERG);

    @Override
    public boolean takes(DdlStatement.CreateMaterializedView view, QueryContext context) {
        return view.populate() && sourceOf(view, context).isPresent() && TARGETS.contains(kindOfTarget(view, context));
    }

    private Catalog catalog() {
        return logged.catalog().catalog();
    }

    private Optional<TableEntry> sourceOf(DdlStatement.CreateMaterializedView view, QueryContext context) {
        return Optional.of(view.query())
                .filter(Query.Select.class::isInstance)
                .flatMap(query -> ViewSources.of(NameQualifier.qualify(query, context.currentDatabase(), Set.of())))
                .flatMap(name -> FillingViews.storedSource(name, catalog())
                        .filter(stored -> stored.name().equals(name) || mayReadParts(context.principal(), stored)));
    }

    /** What {@link DefinerNeeds} asks for the table behind a Distributed source. A query can do with less. */
    private static boolean mayReadParts(Principal author, TableEntry table) {
        return author.may(DefinerNeeds.toFeed(table.name())) && author.seesWhole(table.database(), table.name().name());
    }

    /** A target that is missing counts as a MergeTree table, so that the statement fails as it would without POPULATE. */
    private TableKind kindOfTarget(DdlStatement.CreateMaterializedView view, QueryContext context) {
        QualifiedName target = view.target();
        DdlStatement.Engine engine = view.storage().engine();
        if (target == null) {
            return engine == null ? TableKind.MERGE_TREE : EngineName.require(engine.name()).kind();
        }
        QualifiedName last = ForwardingTables.of(target.inDatabase(context.currentDatabase()), catalog()).getLast();
        return catalog().entry(last).map(TableEntry::kind).orElse(TableKind.MERGE_TREE);
    }

    /** Empty if the source has no history. */
    Optional<JobProposal> propose(DdlStatement.CreateMaterializedView view, QueryContext context) {
        Catalog catalog = catalog();
        QualifiedName name = view.name().inDatabase(context.currentDatabase());
        Optional<TableEntry> target = Optional.ofNullable(view.target())
                .flatMap(written -> catalog.entry(written.inDatabase(context.currentDatabase())));
        return sourceOf(view, context).map(source -> JobProposal.ofPopulation(name,
                catalog.entry(name).filter(old -> canRunBeside(old, view, source)).map(TableEntry::uuid), source,
                readsFinal(view, source, context), target, shared::logsOf, catalog));
    }

    /** Whether the view's query, sent by itself, would read the source with FINAL. */
    private boolean readsFinal(DdlStatement.CreateMaterializedView view, TableEntry source, QueryContext context) {
        if (source.kind() != TableKind.MERGE_TREE || !shared.mergeTree(source).supportsFinal()) {
            return false;
        }
        SettingValues settings = context.settings()
                .with(SettingValues.ofLenient(ViewSources
                        .settingsAround(NameQualifier.qualify(view.query(), context.currentDatabase(), Set.of()))));
        return settings.isSet(QuerySettings.FINAL) ? settings.get(QuerySettings.FINAL)
                : shared.mergeTree(source).isFinalByDefault();
    }

    @Override
    public QueryResult run(DdlStatement.CreateMaterializedView written, StatementCall call) {
        QueryContext context = call.context();
        var _ = shared.currentCatalog(logged.timeout(context), context);
        JobProposal proposal = propose(written, context).filter(_ -> takes(written, context)).orElse(null);
        if (proposal == null) {
            return inexact.run(written, call);
        }
        SettingValues settings = context.settings().with(StatementSettings.forJob(written.query()));
        QualifiedName name = call.fullName(written.name());
        Optional<TableEntry> old = catalog().entry(name);
        if (old.isPresent() && !written.orReplace()) {
            return logged.run(named(written, name, written.uuid(), false), call); // fails, or does nothing with IF NOT EXISTS
        }
        if (proposal.subject().work() instanceof Job.Populate work && work.isFinal()) {
            var _ = logged.ddl().requireLevelFor("POPULATE with FINAL");
        }
        UUID id = Objects.requireNonNullElseGet(written.uuid(), shared.node()::newUuid);
        Job job = new Job(id, proposal.subject(),
                Job.Terms.of(context.principal(), settings, shared.nowMs(), catalog()), Job.Progress.NONE,
                Optional.empty());
        QualifiedName first = ((Job.Populate) job.subject().work()).replaces().isEmpty() ? name
                : StandInNames.of(name, id);
        JobLetters letters = new JobLetters(shared, name, proposal.source(), _ -> true);
        shared.reach(JobFailpoints.BEFORE_START);
        logged.runAs(named(written, name, id, true),
                view -> named((DdlStatement.CreateMaterializedView) view, first, id, true),
                new DdlGuard((_, step) -> {
                    requireSame(proposal, written, context);
                    letters.requireNone();
                    checkTarget(id, old, proposal.written(), step.next(), settings);
                },
                        _ -> true,
                        List.of(creation(job))),
                call);
        shared.reach(JobFailpoints.AFTER_START);
        join.accept(id);
        boolean wasOvertaken = written.ifNotExists()
                && catalog().entry(name).filter(now -> !now.uuid().equals(id)).isPresent();
        if (settings.get(QuerySettings.WAIT_FOR_JOB) && !wasOvertaken) {
            new JobWait(shared, logged, job, context).run();
            if (old.isPresent()) {
                letters.warnOfNewOnes(context);
            }
        }
        return call.done();
    }

    /** Another statement has perhaps come first, and a rebuild gives a table another UUID. */
    private void requireSame(JobProposal proposal, DdlStatement.CreateMaterializedView view, QueryContext context) {
        if (!propose(view, context).map(JobProposal::subject).equals(Optional.of(proposal.subject()))) {
            throw new UserException(ErrorCode.ABORTED,
                    "The tables of the view have changed just now. Nothing was done; send the statement again");
        }
    }

    private ZnodeOp creation(Job job) {
        try {
            return shared.znodes().creation(job);
        } catch (RetriableException | UnknownOutcomeException e) {
            throw JobServices.notRun(e);
        }
    }

    private static DdlStatement.CreateMaterializedView named(DdlStatement.CreateMaterializedView view,
            QualifiedName name,
            @Nullable UUID id, boolean populates) {
        return new DdlStatement.CreateMaterializedView(view.orReplace(), view.ifNotExists(), name, id, view.cluster(),
                view.target(),
                view.definition(), view.storage(), populates, null, view.query(), view.comment(), view.security());
    }

    /** Whether a view can go on until the one that replaces it is filled. */
    private boolean canRunBeside(TableEntry old, DdlStatement.CreateMaterializedView view, TableEntry source) {
        return !old.isFilling() && !view.ifNotExists() && !TableReplacement.namesPlace(view.storage())
                && ViewSources.of(old)
                        .flatMap(name -> FillingViews.storedSource(name, catalog()))
                        .equals(Optional.of(source));
    }

    /** Runs after the author's rights were checked. */
    private void checkTarget(UUID id, Optional<TableEntry> replaced, List<TableEntry> written, Catalog after,
            SettingValues settings) {
        TableEntry view = after.byUuid(id).orElse(null);
        if (view == null || view.innerTable().isPresent()) {
            return;
        }
        QualifiedName target = FillingViews.writtenBy(view, after).getLast();
        if (replaced
                .filter(old -> old.target().isPresent() && ForwardingTables.of(old.name(), catalog()).contains(target))
                .isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + target + " already has the rows of view "
                    + replaced.get().name()
                    + ", and POPULATE would add them again. Give the new view another target, or drop the view and empty the table first");
        }

        boolean isAllowed = settings.get(QuerySettings.ALLOW_POPULATE_INTO_NON_EMPTY_TABLE);
        for (TableEntry table : written) {
            boolean isEmpty = table.isDetached() || switch (table.kind()) {
                case MERGE_TREE -> markIfEmpty(id, table);
                case KAFKA, ICEBERG -> isAllowed || !hasOutgoingRows(table);
                default -> true; // each node has its own rows, or they are replaced by key
            };
            if (!isEmpty && !isAllowed) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + JobProposal.nameOf(table, after)
                                + (table.name().equals(target) ? "" : ", behind the target,")
                                + " has rows, and POPULATE would add again those that came from "
                                + ViewSources.of(view).orElseThrow() + ". Empty it first. If it has none of them, set "
                                + QuerySettings.ALLOW_POPULATE_INTO_NON_EMPTY_TABLE + " = 1");
            }
        }
    }

    private boolean hasOutgoingRows(TableEntry table) {
        try {
            return shared.engineOf(table) instanceof OutboxEngine engine
                    && (engine.outbox().status().filter(status -> status.unsentBlocks() > 0).isPresent()
                            || engine.hasSentRows());
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.NETWORK_ERROR, "Cannot tell whether " + table.name()
                    + " has rows. Nothing was done; send the statement again. Cause: " + e.getMessage(), e);
        }
    }

    /** Names the job as the only writer of a table without rows. The mark comes first, so a row that the query misses removes it. */
    private boolean markIfEmpty(UUID job, TableEntry table) {
        if (hasRows(table)) {
            return false;
        }
        setOnlyWriter(job, table, job.toString());
        boolean isEmpty = false;
        try {
            isEmpty = !hasRows(table);
            return isEmpty;
        } finally {
            if (!isEmpty) {
                setOnlyWriter(job, table, "");
            }
        }
    }

    private void setOnlyWriter(UUID job, TableEntry table, String writer) {
        while (!shared.znodes()
                .write(shared.znodes()
                        .heads(job, shared.logsOf(table))
                        .marking(marks -> marks.withOnlyWriter(writer)))) {
            Allowance.checkCurrent();
        }
    }

    private boolean hasRows(TableEntry table) {
        shared.tables().catchUp(table);
        return !shared
                .ask("SELECT '' FROM " + shared.inAllShards(SqlText.name(table.name()))
                        + " LIMIT 1" + JobServices.ALL_ROWS, shared.tables())
                .isEmpty();
    }
}
