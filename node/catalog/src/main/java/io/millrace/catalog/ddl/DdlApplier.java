package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.AccessStep;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ShadowRules;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.ddl.IndexedStatement;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.znode.SessionState;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps 3 to 5 of DDL on this node. Owned by the thread {@code ddl}, which {@link #run} is; {@link #wake} is for any thread.
 * What is durable: the catalog with its log index. A crash between storing and publishing leaves the result unpublished for
 * good; the initiator stops waiting when it sees that this instance is gone.
 */
public final class DdlApplier implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DdlApplier.class);
    private static final int BATCH = 100;
    /** How often the log is polled without a notification, since a watch may be lost. */
    private static final Duration IDLE = Duration.ofSeconds(1);
    /** How many statements are applied between two progress reports. */
    private static final long TOLD_EVERY = 100;

    private final String node;
    private final DdlLog log;
    private final DdlProgress progress;
    private final CatalogHolder holder;
    private final CatalogStore store;
    private final UnfinishedDrops drops;
    private final TableHost host;
    private final DdlPosition position;
    private final Hooks hooks;
    private final FaultHandler faults;
    private final Failpoints failpoints;
    private final Signal wakes;
    private final Deque<Unpublished> unpublished = new ArrayDeque<>();
    private final AtomicBoolean hasNewConfiguration = new AtomicBoolean();
    private volatile boolean stopping;
    private boolean hasRepeatedDrops;
    /** The index that was reported last; empty until the end of the log was reached once. */
    private OptionalLong told = OptionalLong.empty();
    /** What was logged last, so that a lasting failure is logged once. */
    private String lastFailure = "";

    private record Unpublished(long index, DdlResult result) {}

    /**
     * How the node takes part, on the thread {@code ddl}.
     *
     * @param changes     must run each change of the tables at once, on the caller's thread
     * @param afterBatch  gets the last of each run of statements, once it is applied
     * @param atEnd       runs whenever the log is found to have nothing new, so about once a second
     * @param lastAllowed statements above this index wait; it is asked after they were read
     */
    public record Hooks(Executor changes, Consumer<IndexedStatement> afterBatch, Runnable atEnd,
            LongSupplier lastAllowed) {}

    public DdlApplier(String node, DdlLog log, DdlProgress progress, CatalogHolder holder, CatalogStore store,
            TableHost host, DdlPosition position, Hooks hooks, Threads threads, FaultHandler faults,
            Failpoints failpoints) {
        this.wakes = threads.newSignal();
        this.node = node;
        this.log = log;
        this.progress = progress;
        this.holder = holder;
        this.position = position;
        this.hooks = hooks;
        this.store = store;
        this.drops = new UnfinishedDrops(store);
        this.host = host;
        this.faults = faults;
        this.failpoints = failpoints;
    }

    /** Makes it look at the log now. */
    public void wake() {
        wakes.raise();
    }

    /** For any thread. */
    public void sessionChanged(SessionState state) {
        position.sessionChanged(state.isConnected());
        if (state.isConnected()) {
            wake();
        }
    }

    /** Makes the tables follow the configuration, on the thread that they are owned by. */
    public void configurationChanged() {
        hasNewConfiguration.set(true);
        wake();
    }

    /** Ends {@link #run} after the statement in hand. */
    public void stop() {
        stopping = true;
        wake();
    }

    @Override
    public void run() {
        try {
            for (long seen = wakes.count(); !stopping; seen = wakes.count()) {
                if (hasNewConfiguration.getAndSet(false)) {
                    host.followConfiguration();
                }
                if (round() == 0) {
                    var _ = wakes.awaitBeyond(seen, IDLE);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            faults.fault("following the DDL log", e);
        }
    }

    /** One step, or a note of why it has to wait. */
    int round() {
        try {
            int applied = step();
            lastFailure = "";
            return applied;
        } catch (SupersededException e) {
            throw e; // no retry: the node stops
        } catch (NotConnectedException e) {
            LOG.debug("The DDL log cannot be followed now: {}", e.getMessage());
        } catch (RetriableException | ConflictException | UnknownOutcomeException e) {
            if (isNew(e)) {
                LOG.warn("The DDL log cannot be followed now, retrying: {}", e.getMessage());
            }
        } catch (CorruptionException e) {
            // Running tables go on; DDL stops, which the initiators of statements notice.
            if (isNew(e)) {
                LOG.error("The DDL log cannot be followed: {}", e.getMessage(), e);
            }
        }
        return 0;
    }

    private boolean isNew(RuntimeException failure) {
        String text = String.valueOf(failure.getMessage());
        boolean isNew = !text.equals(lastFailure);
        lastFailure = text;
        return isNew;
    }

    /** Applies what the log has. @return how many statements */
    public int step() {
        if (!hasRepeatedDrops) {
            hasRepeatedDrops = true;
            repeatDrops();
        }
        publish();
        long absencesBefore = position.absenceCount();
        List<IndexedStatement> statements = log.read(holder.catalog().ddlIndex(), BATCH);
        if (statements.isEmpty()) {
            host.reachedEnd();
            hooks.atEnd().run();
            // A job's cutover may have come just before this node entered its shard, whose logs then have no mark of it.
            if (!position.hasCaughtUp() && log.read(holder.catalog().ddlIndex(), 1).isEmpty()) {
                position.reachedEnd(absencesBefore);
            }
        } else {
            long last = hooks.lastAllowed().getAsLong();
            statements = statements.stream().filter(statement -> statement.index() <= last).toList();
            if (statements.isEmpty()) {
                return 0;
            }
        }
        for (IndexedStatement statement : statements) {
            if (stopping) {
                return 0;
            }
            unpublished.add(new Unpublished(statement.index(), apply(statement)));
            position.applied(statement.index());
            publish();
        }
        if (!statements.isEmpty()) {
            hooks.afterBatch().accept(statements.getLast());
        }
        tellProgress(statements.isEmpty());
        return statements.size();
    }

    private void repeatDrops() {
        CatalogStep remainder = drops.remainder(holder.catalog());
        if (!remainder.effects().isEmpty()) {
            try {
                host.follow(remainder);
                drops.finish(remainder);
            } catch (UserException e) {
                LOG.warn("The data of dropped tables stays until the next start: {}", e.describe());
            }
        }
    }

    /** Reports progress; statements that all nodes have reported as applied may be deleted from the log. */
    private void tellProgress(boolean isAtEnd) {
        long index = holder.catalog().ddlIndex();
        boolean isDue = told.isEmpty() ? isAtEnd : index - told.getAsLong() >= TOLD_EVERY;
        if (isDue) {
            progress.publish(index);
            told = OptionalLong.of(index);
        }
    }

    private DdlResult apply(IndexedStatement indexed) {
        Catalog before = holder.catalog();
        CatalogStep step;
        try {
            step = stepOf(indexed, before);
        } catch (UserException e) {
            // Refused by every node alike; only the index moves.
            Catalog moved = before.at(indexed.index());
            store.save(moved);
            holder.replace(moved);
            return new DdlResult(e.code().number(), String.valueOf(e.getMessage()));
        }
        drops.begin(step);
        failpoints.reach(DdlFailpoints.BEFORE_STORE);
        store.save(step.next());
        failpoints.reach(DdlFailpoints.AFTER_STORE);
        holder.replace(step.next());
        try {
            hooks.changes().execute(() -> host.follow(step));
            drops.finish(step);
            failpoints.reach(DdlFailpoints.AFTER_EFFECTS);
            return DdlResult.OK;
        } catch (UserException e) {
            LOG.warn("DDL {} is stored but could not be carried out fully: {}",
                    SecretText.hide(indexed.statement().statement()), e.describe());
            return new DdlResult(e.code().number(), String.valueOf(e.getMessage()));
        } catch (RetriableException | ConflictException | UnknownOutcomeException | CorruptionException e) {
            // The catalog has the statement, so it cannot be applied again: the next start carries it out.
            LOG.warn("DDL {} is stored but could not be carried out fully; it is completed when the node restarts",
                    SecretText.hide(indexed.statement().statement()), e);
            return new DdlResult(ErrorCode.ABORTED.number(),
                    "The statement is stored, but could not be carried out fully;"
                            + " it is completed when the node restarts. Cause: " + e.getMessage());
        }
    }

    /**
     * Returns what a logged statement makes of the catalog before it. This is a pure function.
     *
     * @throws UserException every node refuses the statement
     */
    static CatalogStep stepOf(IndexedStatement indexed, Catalog before) {
        LoggedStatement entry = indexed.statement();
        Catalog catalog = before.at(indexed.index());
        return ShadowRules.withShadows(StagingEntries.decode(entry)
                .map(staging -> staging.apply(catalog))
                .or(() -> ShadowEntries.decode(entry).map(step -> step.apply(catalog)))
                .or(() -> AccessEntries.decode(entry).map(change -> AccessStep.apply(catalog, change)))
                .orElseGet(() -> new StatementTerms(entry.attributes()).apply(catalog,
                        (DdlStatement) SqlParser.parse(entry.statement()).statement())));
    }

    private void publish() {
        while (!unpublished.isEmpty()) {
            Unpublished first = unpublished.getFirst();
            log.publishResult(first.index(), node, first.result());
            unpublished.removeFirst();
            failpoints.reach(DdlFailpoints.AFTER_RESULT);
        }
    }
}
