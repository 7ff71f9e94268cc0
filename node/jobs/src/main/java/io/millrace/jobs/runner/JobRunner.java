package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.jobs.decision.EndingStep;
import io.millrace.jobs.decision.JobStep;
import io.millrace.jobs.decision.ReprocessDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.RunningJob;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does this node's part of one job. Each step reads the job anew, decides what comes next, and carries that out, so a step that has failed
 * is simply repeated. The job's thread owns this object.
 */
final class JobRunner implements Loop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    /**
     * The pause between two looks at a job that waits. It is also the pause between two passes over the source's new rows in a shard that
     * has caught up, while other shards have not.
     */
    static final Duration INTERVAL = Duration.ofMillis(250);
    /** The pause at times when a statement or inserts may be waiting for the job. */
    private static final Duration SOON = Duration.ofMillis(10);
    /**
     * For this long after the runner has started, it looks often whether this node has got the lease, the right to do the job's work in its
     * shard, so that a small job ends quickly.
     */
    private static final Duration QUICK_START = Duration.ofSeconds(1);
    /** The longest pause between two looks at a finished rebuild that only keeps the old table for a rollback. */
    private static final Duration KEEPING = Duration.ofSeconds(30);
    /** These errors do not go away by waiting, so they fail the job at once. So does any error that a value in the rows has caused. */
    private static final Set<ErrorCode> FINAL = EnumSet.of(ErrorCode.ACCESS_DENIED, ErrorCode.UNKNOWN_USER,
            ErrorCode.NOT_IMPLEMENTED,
            ErrorCode.LIMIT_EXCEEDED, ErrorCode.TABLE_ALREADY_EXISTS, ErrorCode.HAVE_DEPENDENT_OBJECTS,
            ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN);

    /** These errors tell of trouble with a disk, a node or a service. The job waits for as long as they last. */
    private static final Set<ErrorCode> TRANSIENT = EnumSet.of(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
            ErrorCode.ALL_REPLICAS_ARE_STALE, ErrorCode.KEEPER_EXCEPTION, ErrorCode.NETWORK_ERROR,
            ErrorCode.NOT_ENOUGH_SPACE, ErrorCode.REPLICA_IS_NOT_IN_QUORUM, ErrorCode.S3_ERROR,
            ErrorCode.SOCKET_TIMEOUT,
            ErrorCode.TABLE_IS_READ_ONLY, ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.TOO_FEW_LIVE_REPLICAS,
            ErrorCode.TOO_MANY_PARTS, ErrorCode.UNKNOWN_STATUS_OF_INSERT,
            ErrorCode.UNSATISFIED_QUORUM_FOR_PREVIOUS_WRITE,
            ErrorCode.MEMORY_LIMIT_EXCEEDED);
    /**
     * An error that is not known to be either permanent or transient fails the job once a node has met it this often, with no successful
     * step in between.
     */
    private static final int MOST_TRIES = 5;

    private final JobServices services;
    private final UUID id;
    private final Supplier<Catalog> openedCatalog;
    private final JobEnding ending;
    private final Cutover cutover;
    private final LogSteps logSteps;
    private final TopicBatches topics;
    private final TopicSteps topicSteps;
    private final ReprocessSteps reprocessSteps;
    private final PartitionSwap swap;
    private final Deadline quickUntil;
    /** The merge schedulers of these tables were told which parts the job needs unmerged, and must be told when the job ends. */
    private final Set<TableMerges> notifiedMerges = new LinkedHashSet<>();
    private final List<Watch> watches = new ArrayList<>();
    private int failedTries;

    /**
     * Makes the runner of one job, which has done nothing yet.
     *
     * @param openedCatalog gives the newest catalog whose tables are open on this node
     * @param isStopping tells whether the node is stopping
     */
    JobRunner(JobServices services, DdlService ddl, UUID id, Supplier<Catalog> openedCatalog,
            BooleanSupplier isStopping) {
        Batches batches = new Batches(services, isStopping);
        RoundTimers timers = new RoundTimers(services);
        this.services = services;
        this.id = id;
        this.openedCatalog = openedCatalog;
        this.ending = new JobEnding(services, ddl);
        this.cutover = new Cutover(services, ddl);
        this.logSteps = new LogSteps(services, batches, timers);
        this.topics = new TopicBatches(services, batches);
        this.topicSteps = new TopicSteps(services, batches, topics, timers, cutover);
        this.reprocessSteps = new ReprocessSteps(services, logSteps, topics);
        this.swap = new PartitionSwap(services, ddl);
        this.quickUntil = services.deadline(QUICK_START);
    }

    @Override
    public void run(Loop loop) {
        services.storage().rescue().requireOff();
        Catalog catalog = openedCatalog.get();
        Optional<Versioned<Job>> stored = services.znodes().read(id).filter(job -> job.value().isRunning());
        if (stored.isPresent() && RunningJob.isAtWorkIn(catalog, id)) {
            work(loop, new RunningJob(stored.get(), catalog));
        } else {
            loop.releaseLease();
            end();
            tidyUp(loop);
        }
    }

    private void work(Loop loop, RunningJob running) {
        boolean mustGoOn = running.job().phase() == JobPhase.REPLACING;
        try {
            follow(loop, running);
            Leases leases = new Leases(services.node().znodes(), services.node().ephemerals());
            if (loop.holdsLease(
                    () -> leases.contend("job-" + id + "-" + placeOf(running), services.storage().nodeName()))) {
                loop.pauseFor(Duration.ZERO);
                Optional<UserException> loss = mustGoOn ? swap.lossOfShard(running) : Optional.empty();
                loss.ifPresentOrElse(e -> fail(loop, running, e),
                        () -> decide(running).ifPresent(step -> carryOut(step, running, loop)));
                failedTries = 0;
            } else {
                swap.close();
                loop.pauseFor(quickUntil.isPassed() ? INTERVAL : SOON);
            }
        } catch (RequestTooLargeException e) {
            if (mustGoOn) {
                throw waiting(loop, running, e);
            }
            fail(loop, running, new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "A step of the job is too large for ZooKeeper: " + e.getMessage(), e));
        } catch (UserException e) {
            if (mustGoOn || !isFinal(running, e)) {
                throw waiting(loop, running,
                        new RetriableException(String.valueOf(asDefiner(running, e).getMessage()), e));
            }
            fail(loop, running, asDefiner(running, e));
        } catch (StaleBlockException e) {
            LOG.debug("A batch of job {} is read again: {}", id, e.getMessage());
            loop.pauseFor(SOON);
        } catch (UnknownOutcomeException | SupersededException e) {
            throw e; // ZooKeeper would not take a report of the reason now
        } catch (RuntimeException e) {
            throw waiting(loop, running, e);
        }
    }

    /**
     * Reads the state of the job's tables or topics, and returns what this node does next for the job. The result is empty if the job has
     * changed during that reading.
     */
    private Optional<JobStep> decide(RunningJob running) {
        Job job = running.job();
        return switch (job.kind()) {
            case POPULATE, REBUILD ->
                Optional.of(running.readsTopics() ? topicSteps.look(job).next() : logSteps.look(running).next());
            case REPROCESS -> job.phase() == JobPhase.REPLACING ? Optional.of(ReprocessDecision.whileReplacing(job))
                    : reprocessSteps.look(running).map(ReprocessDecision::next);
        };
    }

    /** Carries out one step of the job. The next step follows at once, unless this one asks the loop for a pause. */
    private void carryOut(JobStep step, RunningJob running, Loop loop) {
        switch (step) {
            case JobStep.Wait _ -> loop.pauseFor(INTERVAL);
            case JobStep.StartInLog(HeadAndEnd position) -> logSteps.start(running, position);
            case JobStep.OpenRound(HeadAndEnd position, JobCursor cursor) -> logSteps.openRound(position, cursor);
            case JobStep.BoundRound(HeadAndEnd position, JobCursor cursor) -> logSteps.boundRound(position, cursor);
            case JobStep.CopyParts(JobCursor cursor) -> loop.pauseFor(logSteps.copy(running, cursor));
            case JobStep.CompareRebuild(HeadAndEnd position, JobCursor cursor) ->
                logSteps.compare(running, position, cursor);
            case JobStep.Freeze(JobHeads heads) -> cutover.freeze(running, heads);
            case JobStep.Thaw(JobHeads heads) -> cutover.thaw(heads);
            case JobStep.CutOverLogs(JobHeads heads) -> cutover.commit(running, heads);
            case JobStep.ClaimTopics _ -> {
                var _ = topics.isStillComplete(running);
                loop.pauseFor(INTERVAL);
            }
            case JobStep.OpenTopicRound _ -> loop.pauseFor(topicSteps.openRound(running));
            case JobStep.CopyMessages _ -> loop.pauseFor(topics.copy(running));
            case JobStep.Hold _ -> topicSteps.hold(running);
            case JobStep.EndHold _ -> topicSteps.endHold(running);
            case JobStep.CutOverTopics cutOver -> topicSteps.cutOver(running, cutOver.ledgers());
            case JobStep.FreezeTargets(JobHeads targets, JobHeads sources) ->
                ifAllClaimed(running, loop, () -> reprocessSteps.freeze(running, targets, sources));
            case JobStep.BoundHistory(JobHeads targets, JobHeads sources) ->
                ifAllClaimed(running, loop, () -> reprocessSteps.bound(running, targets, sources));
            case JobStep.CompareTargets _ -> reprocessSteps.compare(running);
            case JobStep.Seal _ -> loop.pauseFor(reprocessSteps.seal(running));
            case JobStep.ReplacePartitions replace -> loop.pauseFor(swap.replace(running, replace));
            case JobStep.FinishReprocess _ -> swap.finish(running);
        }
    }

    /**
     * Runs a step that fixes which messages a REPROCESS reads, unless its topics have got partitions that no shard has taken yet. Those of this
     * shard are then added to the job, and the runner waits for the other shards to add theirs.
     */
    private void ifAllClaimed(RunningJob running, Loop loop, Runnable step) {
        if (!running.readsTopics() || topics.isStillComplete(running)) {
            step.run();
        } else {
            loop.pauseFor(INTERVAL);
        }
    }

    /**
     * Cleans up after a job that has ended, or handles one whose record in ZooKeeper and catalog disagree about whether it runs. The
     * catalog and the job change in one transaction, but cannot be read in one. So this acts only if the job is the same before and after
     * the catalog is read. A write that fails is decided anew by the next call.
     */
    private void tidyUp(Loop loop) {
        loop.pauseFor(SOON);
        Optional<Versioned<Job>> stored = services.znodes().read(id);
        Catalog catalog = services.catalog().require();
        if (!services.znodes().read(id).equals(stored)) {
            return;
        }
        Optional<Job> job = stored.map(Versioned::value);
        boolean isRollbackLost = job.filter(each -> !each.isRunning())
                .map(services.znodes()::heads)
                .flatMap(JobHeads::rollbackLoss)
                .isPresent();
        long nowMs = services.nowMs();
        switch (EndingStep.of(job, RunningJob.isIn(catalog, id), isRollbackLost, nowMs)) {
            case STOP -> loop.signalStop();
            case AWAIT_TABLES -> loop.pauseFor(SOON);
            case KEEP_FORMER_TABLE -> loop.pauseFor(Duration.ofMillis(
                    Math.min(job.flatMap(Job::end).orElseThrow().keptUntilMs() - nowMs, KEEPING.toMillis())));
            case RECORD_LOSS -> {
                var _ = ending.recordLoss(id, catalog);
            }
            case CANCEL -> {
                var _ = ending.cancel(stored.orElseThrow());
            }
            case REMOVE -> {
                var _ = ending.remove(stored.orElseThrow(), catalog);
            }
        }
    }

    /**
     * Whether an error should fail the job. A try during a change of the tables does not count, because a DROP can take longer than all
     * tries.
     */
    private boolean isFinal(RunningJob running, UserException e) {
        return HistoryWriter.isOfValue(e) || FINAL.contains(e.code())
                || (!TRANSIENT.contains(e.code()) && !services.tables().inserts().isOutdated(running.catalog())
                        && ++failedTries >= MOST_TRIES);
    }

    /**
     * Returns the name of the shard or log for which this node competes for the job's lease, which picks the one node that does the work
     * there. One node works in each shard, but a table with one log for all shards needs only one node in all.
     */
    private String placeOf(RunningJob running) {
        return running.readsTopics() || running.job().kind() == Job.Kind.REPROCESS ? services.ownShard()
                : services.ownLogOf(running.source()).path();
    }

    /**
     * Does what every node must do for a job, even if another node copies the rows. It watches the job and its tables' logs, keeps this
     * node from merging parts that the job needs as they are, and pauses this node's Kafka consumers when the job asks for that.
     */
    private void follow(Loop loop, RunningJob running) {
        Job job = running.job();
        List<TableEntry> withCursors = Stream
                .concat(Stream.of(running.source()).filter(_ -> !running.readsTopics()),
                        job.targets().stream().map(running::table))
                .toList();
        List<TablePath> logs = withCursors.stream().map(services::ownLogOf).toList();
        if (watches.isEmpty()) {
            watches.add(services.znodes().watch(id, loop::wake));
            logs.forEach(each -> watches.add(services.node().znodes().watch(each.log(), loop::wake)));
        }
        for (int i = 0; i < logs.size(); i++) {
            TableMerges merges = services.mergesOf(withCursors.get(i));
            notifiedMerges.add(merges);
            merges.follow(job.mark(), services.rounds().head(logs.get(i)).value().jobs().cursorOf(job.mark()));
        }
        if (job.phase() == JobPhase.REPLACING) {
            // The parts of the hidden tables are being copied, so merging them now would be in vain. Telling the merges that the job has
            // read nothing yet stops them all.
            job.targets()
                    .forEach(target -> services.mergesOf(running.shadowOf(running.table(target)))
                            .follow(job.mark(), Optional.of(JobCursor.start(job.mark(), ""))));
        }
        if (running.readsTopics()) {
            topicSteps.followHold(running);
        }
    }

    /**
     * Handles an error that the job will wait out, and returns it for the caller to throw. This node gives up its lease on the job's work,
     * since another replica may have a missing part or more room on its disk, and it stores the reason for {@code system.jobs}.
     */
    private RuntimeException waiting(Loop loop, RunningJob running, RuntimeException cause) {
        loop.releaseLease();
        if (running.readsTopics()) {
            topics.report(running, JobEnding.shortened(cause));
        } else {
            logSteps.report(running, JobEnding.shortened(cause));
        }
        return cause;
    }

    /**
     * Returns an error as the definer of the job's view may see it. A view further down the chain may run with more rights, and its error
     * must not show their data to the readers of {@code system.jobs}.
     */
    private UserException asDefiner(RunningJob running, UserException e) {
        return running.view()
                .filter(_ -> !Definers.isRefusal(e))
                .map(view -> new ViewErrors(services.tableServices().server().definers().of(view), running.catalog())
                        .shown(e))
                .orElse(e);
    }

    /** Ends the job as failed. If the job has changed meanwhile, nothing is written, and the next step meets the same error. */
    private void fail(Loop loop, RunningJob running, UserException e) {
        if (ending.fail(running.stored(), e)) {
            LOG.warn("{} of {} has failed: {}", running.job().kind(), running.job().fullName(), e.describe());
        }
        loop.pauseFor(SOON);
    }

    @Override
    public void end() {
        notifiedMerges.forEach(merges -> merges.follow(id.toString(), Optional.empty()));
        notifiedMerges.clear();
        watches.forEach(Watch::close);
        watches.clear();
        topicSteps.releaseConsumers();
        swap.close();
        topics.close();
    }
}
