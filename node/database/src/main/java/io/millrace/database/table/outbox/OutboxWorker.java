package io.millrace.database.table.outbox;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.ingest.settings.ViewDelivery;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread {@code outbox-<table>}: it finds or creates the outbox, and then sends. Its package-private methods are for any thread. */
final class OutboxWorker implements Loop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxWorker.class);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);
    private static final Retry PAUSES = Retry.doubling(Duration.ofMillis(100), Duration.ofSeconds(10));
    /** After this many failures in a row, another node may try. */
    private static final int FAILURES_WITH_LEASE = 5;

    /** Why there can be no outbox, and when to look again. */
    private record Obstacle(String reason, OutboxDestination destination, Deadline expiry) {}

    private final Outbox outbox;
    private final StorageServices storage;
    private final ReplicaContext node;
    private final Signal changes;
    private final Loop loop;
    private final AtomicReference<@Nullable CompletableFuture<Optional<String>>> question = new AtomicReference<>();
    private volatile @Nullable Obstacle obstacle;
    private volatile @Nullable LeasedSender sender;
    private volatile String lastError = "";
    private int failureCount;
    /** The oldest part as of the last round. */
    private Optional<Long> head = Optional.empty();

    OutboxWorker(Outbox outbox, String table, StorageServices storage) {
        this.outbox = outbox;
        this.storage = storage;
        this.node = storage.context();
        this.changes = node.threads().newSignal();
        this.loop = node.loops()
                .create(LoopSpec.of("outbox-" + table, "sending the outbox of " + table, OnFailure.STOP_NODE, IDLE)
                        .startingAtOnce(), this);
    }

    void start() {
        loop.start();
    }

    /** Raised when there may be work, or parts have been sent. */
    Signal changes() {
        return changes;
    }

    /** Requests the outbox's creation. The answer says why that is impossible; a known reason is given at once, and rechecked later. */
    CompletableFuture<Optional<String>> create() {
        Obstacle known = obstacle;
        if (known == null || !known.destination().equals(outbox.destination())
                || known.destination().delivery() == ViewDelivery.EXACTLY_ONCE) {
            return ask();
        }
        if (known.expiry().isPassed()) {
            var _ = ask(); // for later inserts
        }
        return CompletableFuture.completedFuture(Optional.of(known.reason()));
    }

    private CompletableFuture<Optional<String>> ask() {
        var answer = Objects.requireNonNull(
                question.updateAndGet(open -> open == null || open.isDone() ? new CompletableFuture<>() : open));
        changes.raise();
        return answer;
    }

    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle).map(Obstacle::reason);
    }

    boolean isSender() {
        LeasedSender now = sender;
        return now != null && now.isSender();
    }

    String lastError() {
        return lastError;
    }

    @Override
    public void end() {
        resign();
    }

    /** It waits by itself, on the signal that other threads wait on too. */
    @Override
    public void run(Loop running) throws InterruptedException {
        running.pauseFor(Duration.ZERO);
        long seen = changes.count();
        CompletableFuture<Optional<String>> asked = question.get();
        try {
            if (outbox.table().isEmpty() && node.znodes().exists(outbox.path().log())) {
                outbox.open();
            }
            if (asked != null && !asked.isDone()) {
                asked.complete(outbox.table().isPresent() ? Optional.empty() : tryToCreate());
            }
            if (!outbox.table().map(this::send).orElse(false) && !loop.isStopping()) {
                changes.awaitBeyond(seen, IDLE);
            }
        } catch (SupersededException e) {
            throw e;
        } catch (RuntimeException e) { // any round can be repeated, so even a fault of a client library must not stop the node
            if (asked != null) {
                asked.completeExceptionally(e);
            }
            backOff(e, seen);
        }
    }

    private Optional<String> tryToCreate() {
        OutboxDestination destination = outbox.destination();
        Optional<String> reason = destination
                .probe(OutboxTable.ID_PREFIX + "test-" + outbox.id() + "-" + storage.nodeName());
        if (reason.isEmpty()) {
            outbox.open();
        } else if (obstacle == null) {
            LOG.warn("Views cannot write to {} exactly once: {}", destination.table(), reason.get());
        }
        obstacle = reason.map(
                text -> new Obstacle(text, destination, Deadline.after(storage.ticker(), PROBE_INTERVAL)))
                .orElse(null);
        return reason;
    }

    private boolean send(OutboxTable table) {
        Optional<Long> first = table.head().map(part -> part.fact().minBlock());
        if (!first.equals(head)) {
            head = first;
            failureCount = 0;
            lastError = "";
        }
        if (first.isEmpty()) {
            return false;
        }
        if (!outbox.knowsDestination()) {
            resign();
            return false;
        }
        LeasedSender now = sender;
        if (now == null || !now.isFor(outbox.destination())) {
            resign();
            now = new LeasedSender(table, outbox.destination(), storage, changes::raise);
            sender = now;
        }
        return now.doWork();
    }

    private void backOff(RuntimeException failure, long seen) throws InterruptedException {
        boolean isExpected = failure instanceof RetriableException || failure instanceof UserException
                || failure instanceof UnknownOutcomeException;
        String error = isExpected ? String.valueOf(failure.getMessage()) : failure.toString();
        if (!error.equals(lastError) && !loop.isStopping()) {
            LOG.atWarn()
                    .setCause(isExpected ? null : failure)
                    .log("The outbox of {} waits: {}", outbox.destination().table(), error);
        }
        lastError = error;
        loop.report(error);
        if (outbox.table().isEmpty()) {
            changes.awaitBeyond(seen, IDLE);
            return;
        }
        if (failureCount >= FAILURES_WITH_LEASE) {
            resign();
        }
        loop.sleep(PAUSES.pauseAfter(failureCount++));
    }

    private void resign() {
        LeasedSender now = sender;
        sender = null;
        if (now != null) {
            now.close();
        }
    }

    /** Does not interrupt the thread: it may be reading a part's file. */
    void stop() {
        loop.signalStop();
        changes.raise();
        if (!loop.stop(STOP_TIMEOUT)) {
            LOG.info("The outbox of {} still waits for another server; it will stop in the background",
                    outbox.destination().table());
        }
    }
}
