package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ChangeSenders;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.jobs.runner.DeadLetterCheck;
import io.millrace.jobs.runner.DetachedPartsCheck;
import io.millrace.jobs.runner.JobEnding;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.runner.RollUpQuestions;
import io.millrace.jobs.runner.TableSwap;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.JobTableNames;
import io.millrace.jobs.state.RunningJob;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs REBUILD TABLE with its COMMIT and ROLLBACK, REPROCESS VIEW, and CANCEL JOB. Thread-safe.
 *
 * @param join makes this node take part in a job
 */
public record JobStatements(JobServices services, LoggedDdl logged,
        Consumer<UUID> join) implements StatementTask<JobStatement> {
    @Override
    public QueryResult run(JobStatement statement, StatementCall call) {
        switch (statement) {
            case JobStatement.Rebuild _,JobStatement.Reprocess _ -> start(statement, call.context());
            case JobStatement.EndRebuild end ->
                logged.discreetly(end, call.context(), () -> endRebuild(end, call.context()));
            case JobStatement.Cancel cancel -> cancel(cancel.id(), call.context());
        }
        return call.done();
    }

    /** Returns the job that a REBUILD or REPROCESS would start, or throws if that job could not be done. It changes nothing. */
    JobProposal propose(UUID id, JobStatement statement, Catalog catalog, QueryContext context) {
        JobProposal proposal = statement instanceof JobStatement.Rebuild rebuild
                ? JobProposal.ofRebuild(id, rebuild.table().inDatabase(context.currentDatabase()), rebuild,
                        secondsToKeep(context), catalog)
                : reprocessing(id, (JobStatement.Reprocess) statement, catalog, context);
        CatalogStep step = proposal.additionTo(catalog).apply(catalog);
        services.requireNoShardAway(proposal.source(), proposal.written(), catalog);
        if (statement instanceof JobStatement.Rebuild) {
            logged.discreetly(statement, context, () -> new TableSwap(services, logged.ddl(), id).check(step.next()));
            new DetachedPartsCheck(services).requireNone(proposal.source(), catalog);
        }
        return proposal;
    }

    private static long secondsToKeep(QueryContext context) {
        long seconds = context.settings().get(QuerySettings.KEEP_FORMER_TABLE_SECONDS);
        return seconds < 0 ? Long.MAX_VALUE : seconds; // the setting is unsigned, so a negative long stands for a huge number
    }

    private JobProposal reprocessing(UUID id, JobStatement.Reprocess statement, Catalog catalog, QueryContext context) {
        RequestScope scope = new RequestScope(context, catalog, services.tables()::collections);
        TableEntry view = catalog.require(scope.full(statement.view()));
        MergeTreeSource target = services.mergeTree(JobProposal.targetOf(view, catalog));
        List<Optional<String>> ids = statement.partitions()
                .stream()
                .map(partition -> target.partitionOf(partition, context))
                .toList();
        Set<String> partitions = ids.contains(Optional.empty()) ? Set.of()
                : ids.stream().flatMap(Optional::stream).collect(Collectors.toSet());
        JobProposal proposal = JobProposal.ofReprocessing(id, view, partitions, statement.isCascade(), catalog);
        // The counts and errors of the job tell about all rows of these tables, so the author must be allowed to read all of them.
        for (TableEntry table : Stream.concat(Stream.of(proposal.source()), proposal.written().stream()).toList()) {
            QualifiedName name = JobTableNames.nameOf(table, catalog);
            scope.require(name, Privilege.SELECT);
            scope.requireWhole(name);
            if (proposal.written().contains(table)) {
                scope.require(name, Privilege.INSERT, Privilege.ALTER_DELETE);
            }
        }
        proposal.otherWriter(catalog)
                .filter(_ -> context.settings().get(QuerySettings.COMPARE_BEFORE_SWAP))
                .ifPresent(other -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The rows that another view has written would be lost: "
                                    + JobTableNames.listed(List.of(other), catalog, context.principal())
                                    + ". If it has none in these table partitions, set "
                                    + QuerySettings.COMPARE_BEFORE_SWAP + " = 0");
                });
        RollUpQuestions rollUps = new RollUpQuestions(services.tableServices().contexts());
        if (context.settings().get(QuerySettings.COMPARE_BEFORE_SWAP) && proposal.written()
                .stream()
                .anyMatch(table -> !rollUps.of(table, services.mergeTree(table)).isEmpty())) {
            var _ = logged.ddl().requireLevelFor("The comparison of this roll-up");
        }
        services.tables().inserts().planner(catalog).checkRights(view);
        Set<String> used = proposal.shadows()
                .orElseThrow()
                .uses()
                .stream()
                .flatMap(each -> catalog.byUuid(each).stream())
                .map(table -> table.name().toString())
                .collect(Collectors.toSet());
        new DeadLetterCheck(services, view.name(), proposal.source(), used::contains).requireNone();
        return proposal;
    }

    /**
     * Starts a REBUILD or REPROCESS: one transaction writes the job's hidden tables to the DDL log and creates its record in ZooKeeper.
     * Then it waits for the job, unless the settings say otherwise.
     */
    private void start(JobStatement statement, QueryContext context) {
        UUID id = services.node().newUuid();
        services.reach(JobFailpoints.BEFORE_START);
        Job job = onNewestCatalog(context, catalog -> {
            JobProposal proposal = propose(id, statement, catalog, context);
            List<String> risks = new ArrayList<>();
            if (statement instanceof JobStatement.Rebuild
                    && ChangeSenders.of(proposal.source().name(), catalog).findAny().isPresent()
                    && EngineArguments.of(proposal.source().engine().orElseThrow())
                            .variant() != MergeVariant.REPLACING) {
                ExactlyOnce.allowWeaker(context.settings(), risks::add, "The rebuilt table " + proposal.source().name()
                        + " is a new one to the INCREMENTAL view that writes to it, which then sends all of its rows again.");
            }
            Job next = Job.started(id, proposal.subject(),
                    Job.Terms.of(context.principal(), context.settings(), services.nowMs(), catalog));
            if (!logged.ddl()
                    .log(catalog, proposal.additionTo(catalog),
                            List.of(services.znodes().creation(next)), services.ddlDeadline())) {
                return Optional.empty();
            }
            risks.forEach(context::notice);
            if (!proposal.leftAlone().isEmpty()) {
                context.notice("These keep what the old rows have given them: "
                        + JobTableNames.listed(proposal.leftAlone(), catalog, context.principal())
                        + ". CASCADE also reprocesses the MergeTree tables behind a target.");
            }
            if (!proposal.replacedWhole().isEmpty()) {
                context.notice("These are computed from the whole source with the present query: "
                        + JobTableNames.listed(proposal.replacedWhole(), catalog, context.principal())
                        + ". If that query changes other table partitions of the view's target, reprocess those too,"
                        + " or the tables will disagree.");
            }
            return Optional.of(next);
        });
        services.reach(JobFailpoints.AFTER_START);
        join.accept(id);
        if (context.settings().get(QuerySettings.WAIT_FOR_JOB)) {
            new JobWait(services, logged, job, context).run();
        }
    }

    private void endRebuild(JobStatement.EndRebuild statement, QueryContext context) {
        QualifiedName name = statement.table().inDatabase(context.currentDatabase());
        UUID id = onNewestCatalog(context, catalog -> {
            TableEntry named = catalog.require(name);
            UUID table = named.innerTable().map(catalog::require).orElse(named).uuid();
            Versioned<Job> stored = catalog.jobs()
                    .stream()
                    .filter(job -> job.isSwapped() && job.uses().contains(table))
                    .findFirst()
                    .flatMap(job -> services.znodes().read(job.id()))
                    .filter(job -> !statement.isRollback() || keepsFormerTable(job.value(), catalog))
                    .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Table " + name + " has no former table. A rebuild keeps one from its swap on, for "
                                    + QuerySettings.KEEP_FORMER_TABLE_SECONDS + "; see system.jobs"));
            UUID job = stored.value().id();
            boolean isLogged = statement.isRollback()
                    ? new TableSwap(services, logged.ddl(), job).rollBack(new RunningJob(stored, catalog))
                    : new JobEnding(services, logged.ddl()).remove(stored, catalog);
            return Optional.of(job).filter(_ -> isLogged);
        });
        JobWait.awaitGone(services, logged, id, context);
    }

    /**
     * Whether a rebuild still has the table that it began with, so that it can be rolled back. The job was read after the catalog, and may
     * have given that table up since.
     */
    private static boolean keepsFormerTable(Job job, Catalog catalog) {
        TableEntry hidden = catalog.job(job.id()).orElseThrow().tables().findFirst().orElseThrow();
        return job.isOpen() && hidden.uuid().equals(job.subject().source());
    }

    private void cancel(String written, QueryContext context) {
        JobEnding ending = new JobEnding(services, logged.ddl());
        UUID id = onNewestCatalog(context, catalog -> {
            Versioned<Job> stored = services.znodes()
                    .readAll()
                    .stream()
                    .filter(each -> each.value().mark().equalsIgnoreCase(written) && context.principal()
                            .maySee(each.value().subject().database(), each.value().subject().name()))
                    .findFirst()
                    .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                            "There is no job " + SqlText.string(written) + "; see the column id of system.jobs"));
            Job job = stored.value();
            new RequestScope(context, catalog, services.tables()::collections).require(job.fullName(),
                    switch (job.kind()) {
                        case POPULATE -> Privilege.DROP_VIEW;
                        case REBUILD -> Privilege.DROP_TABLE;
                        case REPROCESS -> Privilege.ALTER_VIEW_MODIFY_QUERY;
                    });
            if (job.phase() == JobPhase.REPLACING
                    || job.end().filter(end -> end.outcome() == Job.Outcome.DONE).isPresent()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "It is too late to cancel job " + job.id() + ": it "
                        + (job.isRunning() ? "is replacing table partitions" : "is done"));
            }
            return Optional.of(job.id()).filter(_ -> !job.isRunning() || ending.cancel(stored));
        });
        JobWait.awaitGone(services, logged, id, context);
    }

    /**
     * Runs an attempt on the newest catalog, and repeats it while it returns nothing because another statement came first. Then it waits
     * until all live nodes have applied what the attempt has logged.
     */
    private <T> T onNewestCatalog(QueryContext context, Function<Catalog, Optional<T>> attempt) {
        try {
            T result = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200))
                    .call(services.deadline(logged.timeout(context)), List.of(RetriableException.class), () -> {
                        context.checkRunning();
                        return attempt.apply(services.catalog().require())
                                .orElseThrow(() -> new RetriableException("other statements keep coming first"));
                    }, (last, _) -> JobServices.notRun(last));
            logged.ddl().awaitAll(logged.timeout(context));
            return result;
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The connection to ZooKeeper broke: the statement may or may not run. Look at system.jobs before sending it again. Cause: "
                            + e.getMessage(),
                    e);
        }
    }
}
