package io.millrace.database.job;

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
import io.millrace.database.table.insert.HistoryWriter;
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

/** This node's part in one job. Each step reads the job anew, so a failed one is simply repeated. Owned by the job's thread. */
final class JobTask implements Loop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(JobTask.class);
    /** Between two looks at the job, and between two rounds while other shards are behind. */
    static final Duration INTERVAL = Duration.ofMillis(250);
    /** While a statement or inserts may be waiting. */
    private static final Duration SOON = Duration.ofMillis(10);
    /** For so long after its start, a node that lacks the lease looks for it often, so that a small job ends quickly. */
    private static final Duration QUICK_START = Duration.ofSeconds(1);
    /** Between two looks at a rebuild that only keeps its former table. */
    private static final Duration KEEPING = Duration.ofSeconds(30);
    /** Besides the errors of values, these do not go away by waiting. */
    private static final Set<ErrorCode> FINAL = EnumSet.of(ErrorCode.ACCESS_DENIED, ErrorCode.UNKNOWN_USER,
            ErrorCode.NOT_IMPLEMENTED,
            ErrorCode.LIMIT_EXCEEDED, ErrorCode.TABLE_ALREADY_EXISTS, ErrorCode.HAVE_DEPENDENT_OBJECTS,
            ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN);

    /** These tell of a disk, a node or a service, and the job waits until they are over. */
    private static final Set<ErrorCode> PASSING = EnumSet.of(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
            ErrorCode.ALL_REPLICAS_ARE_STALE, ErrorCode.KEEPER_EXCEPTION, ErrorCode.NETWORK_ERROR,
            ErrorCode.NOT_ENOUGH_SPACE, ErrorCode.REPLICA_IS_NOT_IN_QUORUM, ErrorCode.S3_ERROR,
            ErrorCode.SOCKET_TIMEOUT,
            ErrorCode.TABLE_IS_READ_ONLY, ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.TOO_FEW_LIVE_REPLICAS,
            ErrorCode.TOO_MANY_PARTS, ErrorCode.UNKNOWN_STATUS_OF_INSERT,
            ErrorCode.UNSATISFIED_QUORUM_FOR_PREVIOUS_WRITE,
            ErrorCode.MEMORY_LIMIT_EXCEEDED);
    /** Any other error fails the job when a node has met it so often without a step that worked. */
    private static final int MOST_TRIES = 5;

    private final JobServices shared;
    private final JobEnding ending;
    private final UUID id;
    private final Supplier<Catalog> followed;
    private final LogReading log;
    private final TopicBatches topics;
    private final LogRounds logRounds;
    private final TopicRounds topicRounds;
    private final Reprocessing reprocessing;
    private final PartitionSwap swap;
    private final Deadline quickUntil;
    /** The tables whose merges know the job's cursor. */
    private final Set<TableMerges> told = new LinkedHashSet<>();
    private final List<Watch> watches = new ArrayList<>();
    private int failedTries;

    /**
     * @param followed   the last catalog whose tables are open
     * @param isStopping whether the node is
     */
    JobTask(JobServices shared, DdlService ddl, UUID id, Supplier<Catalog> followed, BooleanSupplier isStopping) {
        Batches batches = new Batches(shared, isStopping);
        this.shared = shared;
        this.ending = new JobEnding(shared, ddl);
        this.id = id;
        this.followed = followed;
        this.log = new LogReading(shared, batches, id.toString());
        this.topics = new TopicBatches(shared, batches);
        this.logRounds = new LogRounds(shared, ddl, log);
        this.topicRounds = new TopicRounds(shared, ddl, topics);
        this.swap = new PartitionSwap(shared, ddl);
        this.reprocessing = new Reprocessing(shared, log, topics);
        this.quickUntil = shared.deadline(QUICK_START);
    }

    @Override
    public void run(Loop loop) {
        shared.storage().rescue().requireOff();
        Catalog catalog = followed.get();
        Optional<Versioned<Job>> running = shared.znodes().read(id).filter(job -> job.value().isRunning());
        if (running.isPresent() && JobScene.isAtWorkIn(catalog, id)) {
            work(loop, new JobScene(running.get(), catalog));
        } else {
            loop.releaseLease();
            end();
            tidyUp(loop);
        }
    }

    /** The catalog and the job change in one transaction, so it acts only if the job is the same before and after it reads the catalog. */
    private void tidyUp(Loop loop) {
        loop.pauseFor(SOON);
        Optional<Versioned<Job>> stored = shared.znodes().read(id);
        Catalog catalog = shared.catalog().require();
        if (!shared.znodes().read(id).equals(stored)) {
            return;
        }
        boolean isInCatalog = JobScene.isIn(catalog, id);
        Job job = stored.map(Versioned::value).orElse(null);
        long keptMs = Optional.ofNullable(job)
                .flatMap(Job::end)
                .map(end -> end.keptUntilMs() - shared.nowMs())
                .orElse(0L);
        if (!isInCatalog && (job == null || !job.isOpen())) {
            loop.signalStop();
        } else if (job == null) {
            var _ = ending.recordLoss(id, catalog);
        } else if (job.isRunning()) {
            var _ = isInCatalog || ending.cancel(stored.orElseThrow());
        } else if (isInCatalog && keptMs > 0 && ending.breakOf(job).isEmpty()) {
            loop.pauseFor(Duration.ofMillis(Math.min(keptMs, KEEPING.toMillis())));
        } else {
            var _ = ending.remove(stored.orElseThrow(), catalog);
        }
    }

    private void work(Loop loop, JobScene scene) {
        try {
            follow(loop, scene);
            Leases leases = new Leases(shared.node().znodes(), shared.node().ephemerals());
            if (loop.holdsLease(
                    () -> leases.contend("job-" + id + "-" + placeOf(scene), shared.storage().nodeName()))) {
                loop.pauseFor(scene.job().progress().isSealed() ? swap.advance(scene)
                        : scene.job().kind() == Job.Kind.REPROCESS ? reprocessing.advance(scene)
                                : scene.readsTopics() ? topicRounds.advance(scene) : logRounds.advance(scene));
                failedTries = 0;
            } else {
                swap.close();
                loop.pauseFor(quickUntil.isPassed() ? INTERVAL : SOON);
            }
        } catch (RequestTooLargeException e) {
            if (scene.job().progress().isSealed()) {
                throw waiting(loop, scene, e);
            }
            fail(loop, scene, new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "A step of the job is too large for ZooKeeper: " + e.getMessage(), e));
        } catch (UserException e) {
            if (scene.job().progress().isSealed() || !isFinal(scene, e)) {
                throw waiting(loop, scene, new RetriableException(String.valueOf(asDefiner(scene, e).getMessage()), e));
            }
            fail(loop, scene, asDefiner(scene, e));
        } catch (StaleBlockException e) {
            LOG.debug("A batch of job {} is read again: {}", id, e.getMessage());
            loop.pauseFor(SOON);
        } catch (UnknownOutcomeException | SupersededException e) {
            throw e; // nothing more can be written now
        } catch (RuntimeException e) {
            throw waiting(loop, scene, e);
        }
    }

    /** A try during a change of the tables does not count, because a drop can outlast all tries. */
    private boolean isFinal(JobScene scene, UserException e) {
        return HistoryWriter.isOfValue(e) || FINAL.contains(e.code())
                || (!PASSING.contains(e.code()) && !shared.tables().inserts().isOutdated(scene.catalog())
                        && ++failedTries >= MOST_TRIES);
    }

    /** One node works in each shard. A table with one log for all shards needs only one node in all. */
    private String placeOf(JobScene scene) {
        return scene.readsTopics() || scene.job().kind() == Job.Kind.REPROCESS ? shared.storage().macros().shard()
                : shared.mergeTree(scene.source()).replica().path().path();
    }

    /** What every node does, with or without the lease. */
    private void follow(Loop loop, JobScene scene) {
        List<TableEntry> withCursors = Stream
                .concat(Stream.of(scene.source()).filter(_ -> !scene.readsTopics()),
                        scene.targets().stream().map(scene::table))
                .toList();
        List<TablePath> logs = withCursors.stream().map(table -> shared.mergeTree(table).replica().path()).toList();
        if (watches.isEmpty()) {
            watches.add(shared.znodes().watch(id, loop::wake));
            logs.forEach(each -> watches.add(shared.node().znodes().watch(each.log(), loop::wake)));
        }
        for (int i = 0; i < logs.size(); i++) {
            TableMerges merges = shared.mergesOf(withCursors.get(i));
            told.add(merges);
            merges.follow(id.toString(), shared.znodes().head(logs.get(i)).value().jobs().cursorOf(id.toString()));
        }
        if (scene.job().progress().isSealed()) { // a merge would come too late for the swap
            scene.targets()
                    .forEach(target -> shared.mergesOf(scene.shadowOf(scene.table(target)))
                            .follow(id.toString(), Optional.of(JobCursor.start(id.toString(), ""))));
        }
        if (scene.readsTopics()) {
            topicRounds.followHold(scene);
        }
    }

    /** Gives up the lease, since another replica may have the part or the room, and shows the reason in {@code system.jobs}. */
    private RuntimeException waiting(Loop loop, JobScene scene, RuntimeException cause) {
        loop.releaseLease();
        if (scene.readsTopics()) {
            topics.report(scene, JobEnding.shortened(cause));
        } else {
            log.report(log.look(scene), JobEnding.shortened(cause));
        }
        return cause;
    }

    /** Everybody who may read the view sees the error, and a view behind it may run with other rights. */
    private UserException asDefiner(JobScene scene, UserException e) {
        return scene.view()
                .filter(_ -> !Definers.isRefusal(e))
                .map(view -> new ViewErrors(shared.tables().services().server().definers().of(view), scene.catalog())
                        .shown(e))
                .orElse(e);
    }

    /** If the job has changed meanwhile, nothing is written, and the next step meets the same error. */
    private void fail(Loop loop, JobScene scene, UserException e) {
        if (ending.fail(scene.stored(), e)) {
            LOG.warn("{} of {} has failed: {}", scene.job().kind(), scene.job().fullName(), e.describe());
        }
        loop.pauseFor(SOON);
    }

    @Override
    public void end() {
        told.forEach(merges -> merges.follow(id.toString(), Optional.empty()));
        told.clear();
        watches.forEach(Watch::close);
        watches.clear();
        topicRounds.release();
        swap.close();
        topics.close();
    }
}
