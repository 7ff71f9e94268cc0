package io.millrace.jobs.statement;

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
import io.millrace.jobs.runner.DeadLetterCheck;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobTableNames;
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
 * Runs CREATE MATERIALIZED VIEW … POPULATE as a background job that gives the view each row of its source exactly once. It creates the view
 * and the job's record in one transaction, and then waits for the job's end, unless {@code wait_for_job} is off. Thread-safe.
 *
 * @param join makes this node take part in a job, even in one whose view was not created after all
 * @param inexact runs the statements that this task does not {@linkplain #takes take}
 */
public record PopulateByJob(JobServices services, LoggedDdl logged, Consumer<UUID> join,
        StatementTask<DdlStatement.CreateMaterializedView> inexact)
        implements
            StatementTask<DdlStatement.CreateMaterializedView> {
    /** The kinds of target that a job can fill exactly once. Their rows are committed in ZooKeeper, and any node can write them. */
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

    /**
     * Whether the author may read the parts of the table that stores the rows of a Distributed source, as the job would.
     * {@link DefinerNeeds} asks the same of the view's definer. A query of the Distributed table needs fewer rights.
     */
    private static boolean mayReadParts(Principal author, TableEntry table) {
        return author.may(DefinerNeeds.toFeed(table.name())) && author.seesWhole(table.database(), table.name().name());
    }

    /**
     * Returns the kind of table that would store the view's rows. A target that does not exist counts as a MergeTree table, so that the
     * statement fails as it would without POPULATE.
     */
    private TableKind kindOfTarget(DdlStatement.CreateMaterializedView view, QueryContext context) {
        QualifiedName target = view.target();
        DdlStatement.Engine engine = view.storage().engine();
        if (target == null) {
            return engine == null ? TableKind.MERGE_TREE : EngineName.require(engine.name()).kind();
        }
        QualifiedName last = ForwardingTables.of(target.inDatabase(context.currentDatabase()), catalog()).getLast();
        return catalog().entry(last).map(TableEntry::kind).orElse(TableKind.MERGE_TREE);
    }

    /** Returns the job that the statement would start. The result is empty if the source is no table whose earlier rows a job can read. */
    Optional<JobProposal> propose(DdlStatement.CreateMaterializedView view, QueryContext context) {
        Catalog catalog = catalog();
        QualifiedName name = view.name().inDatabase(context.currentDatabase());
        Optional<TableEntry> target = Optional.ofNullable(view.target())
                .flatMap(written -> catalog.entry(written.inDatabase(context.currentDatabase())));
        return sourceOf(view, context).map(source -> JobProposal.ofPopulation(name,
                catalog.entry(name).filter(old -> canRunBeside(old, view, source)).map(TableEntry::uuid), source,
                readsFinal(view, source, context), target, services::logsOf, catalog));
    }

    /** Whether the view's query, sent by itself, would read the source with FINAL. */
    private boolean readsFinal(DdlStatement.CreateMaterializedView view, TableEntry source, QueryContext context) {
        if (source.kind() != TableKind.MERGE_TREE || !services.mergeTree(source).supportsFinal()) {
            return false;
        }
        SettingValues settings = context.settings()
                .with(SettingValues.ofLenient(ViewSources
                        .settingsAround(NameQualifier.qualify(view.query(), context.currentDatabase(), Set.of()))));
        return settings.isSet(QuerySettings.FINAL) ? settings.get(QuerySettings.FINAL)
                : services.mergeTree(source).isFinalByDefault();
    }

    @Override
    public QueryResult run(DdlStatement.CreateMaterializedView written, StatementCall call) {
        QueryContext context = call.context();
        var _ = services.currentCatalog(logged.timeout(context), context);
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
        UUID id = Objects.requireNonNullElseGet(written.uuid(), services.node()::newUuid);
        Job job = Job.started(id, proposal.subject(),
                Job.Terms.of(context.principal(), settings, services.nowMs(), catalog()));
        QualifiedName first = ((Job.Populate) job.subject().work()).replaces().isEmpty() ? name
                : StandInNames.of(name, id);
        DeadLetterCheck letters = new DeadLetterCheck(services, name, proposal.source(), _ -> true);
        services.reach(JobFailpoints.BEFORE_START);
        logged.runAs(named(written, name, id, true),
                view -> named((DdlStatement.CreateMaterializedView) view, first, id, true),
                new DdlGuard((_, step) -> {
                    requireSame(proposal, written, context);
                    requireNoShardAway(proposal);
                    letters.requireNone();
                    checkTarget(id, old, proposal.written(), step.next(), settings);
                },
                        _ -> true,
                        List.of(creation(job))),
                call);
        services.reach(JobFailpoints.AFTER_START);
        join.accept(id);
        boolean wasOvertaken = written.ifNotExists()
                && catalog().entry(name).filter(now -> !now.uuid().equals(id)).isPresent();
        if (settings.get(QuerySettings.WAIT_FOR_JOB) && !wasOvertaken) {
            new JobWait(services, logged, job, context).run();
            if (old.isPresent()) {
                letters.warnOfNewOnes(context);
            }
        }
        return call.done();
    }

    /**
     * Fails if another statement has changed the view's tables since the job was proposed. A rebuild of the source, for example, gives that
     * table another UUID.
     */
    private void requireSame(JobProposal proposal, DdlStatement.CreateMaterializedView view, QueryContext context) {
        if (!propose(view, context).map(JobProposal::subject).equals(Optional.of(proposal.subject()))) {
            throw new UserException(ErrorCode.ABORTED,
                    "The tables of the view have changed just now. Nothing was done; send the statement again");
        }
    }

    private void requireNoShardAway(JobProposal proposal) {
        try {
            services.requireNoShardAway(proposal.source(), proposal.written(), catalog());
        } catch (RetriableException e) {
            throw JobServices.notRun(e);
        }
    }

    private ZnodeOp creation(Job job) {
        try {
            return services.znodes().creation(job);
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

    /** Whether the view that is being replaced can go on running until the new one is filled. That needs the same source for both. */
    private boolean canRunBeside(TableEntry old, DdlStatement.CreateMaterializedView view, TableEntry source) {
        return !old.isFilling() && !view.ifNotExists() && !TableReplacement.namesPlace(view.storage())
                && ViewSources.of(old)
                        .flatMap(name -> FillingViews.storedSource(name, catalog()))
                        .equals(Optional.of(source));
    }

    /**
     * Refuses a target that has rows already, because the job might add them a second time. This runs after the author's rights were
     * checked, so its errors tell nothing to a user who may not know it.
     */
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
                default -> true; // such a table has other rows on each node, or replaces its rows by key
            };
            if (!isEmpty && !isAllowed) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + JobTableNames.nameOf(table, after)
                                + (table.name().equals(target) ? "" : ", behind the target,")
                                + " has rows, and POPULATE would add again those that came from "
                                + ViewSources.of(view).orElseThrow() + ". Empty it first. If it has none of them, set "
                                + QuerySettings.ALLOW_POPULATE_INTO_NON_EMPTY_TABLE + " = 1");
            }
        }
    }

    private boolean hasOutgoingRows(TableEntry table) {
        try {
            return services.engineOf(table) instanceof OutboxEngine engine
                    && (engine.outbox().status().filter(status -> status.unsentBlocks() > 0).isPresent()
                            || engine.hasSentRows());
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.NETWORK_ERROR, "Cannot tell whether " + table.name()
                    + " has rows. Nothing was done; send the statement again. Cause: " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether a table has no rows, and if so marks the job as its only writer, which lets the job empty the table again if it
     * fails. The table is checked again after the mark is set. A row that this check misses is committed after the mark, and so removes it.
     */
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
        while (!services.znodes()
                .write(services.znodes()
                        .heads(job, services.logsOf(table))
                        .marking(marks -> marks.withOnlyWriter(writer)))) {
            Allowance.checkCurrent();
        }
    }

    private boolean hasRows(TableEntry table) {
        services.tables().catchUp(table);
        return !services
                .ask("SELECT '' FROM " + services.inAllShards(SqlText.name(table.name()))
                        + " LIMIT 1" + JobServices.ALL_ROWS, services.tables())
                .isEmpty();
    }
}
