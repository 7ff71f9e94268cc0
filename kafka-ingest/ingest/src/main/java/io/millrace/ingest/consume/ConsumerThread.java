package io.millrace.ingest.consume;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Worker;
import io.millrace.coordination.time.Retry;
import io.millrace.ingest.group.OldBrokersException;
import io.millrace.ingest.group.Roster;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.OutsideView;
import io.millrace.ingest.source.RecordSource;
import io.millrace.ingest.source.RecordSources;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one consumer on its own thread: opens the client, steps the loop, replaces a client that failed. It never ends by itself:
 * it waits for an unreachable broker. When a client hangs, the whole object is retired and another one takes over.
 */
final class ConsumerThread implements Runnable {
    /** A client that has lived so long has got past whatever ended the one before it. */
    private static final Duration PROVEN = Duration.ofSeconds(10);
    private final ConsumerSetup setup;
    private final Timing timing;
    private final RecordSources connection;
    private final ConsumerLog log;
    private final SeekRequests seeks;
    private final int index;
    private final String owner;
    private final String name;
    private final Worker commits;
    private final CommitPipeline pipeline;
    private final TopicWatch topicWatch;
    private final Retry backoff;
    /** The pause between clients. A good round does not reset it, because a client has some before the group refuses it. */
    private final Retry clientBackoff;
    private final AtomicBoolean isRejoinAsked = new AtomicBoolean();
    private long openedNs;
    private boolean isProven;
    /** Whether the present client has the assignor for shards. */
    private boolean isForShards;
    private volatile @Nullable RecordSource source;
    private volatile @Nullable Stop stop;
    private volatile boolean isRetired;
    private volatile boolean isResting;
    private volatile @Nullable Task thread;
    /** When the loop last completed a round. */
    private volatile long lastRoundNs;

    private record Stop(long deadlineNs, Departure departure) {}

    /** {@code generation}: how many clients this consumer has had; part of the ledgers' owner. */
    ConsumerThread(ConsumerSetup setup, RecordSources connection, ConsumerLog log, SeekRequests seeks, int index,
            int generation) {
        this.setup = setup;
        this.timing = setup.timing();
        this.connection = connection;
        this.log = log;
        this.seeks = seeks;
        this.index = index;
        this.owner = setup.identity().node() + "/" + setup.identity().process() + "/" + setup.tableName() + "/" + index
                + "/" + generation;
        this.name = "kafka-" + setup.tableName() + "-" + index;
        this.commits = new Worker(setup.threads(), name + "-commit");
        this.pipeline = new CommitPipeline(setup.blocks().sink(), setup.subscription().topicIds(),
                setup.subscription().pins().rules(), commits,
                question -> setup.threads().startLight(name + "-topics", question),
                setup.threads().newSignal(),
                timing.ticker(), timing.newBackoff(), log);
        this.topicWatch = new TopicWatch(setup.subscription().topicIds(), setup.subscription().topics(), commits,
                timing.ticker(),
                timing.tuning().topicCheck(), log);
        this.backoff = timing.newBackoff();
        this.clientBackoff = timing.newBackoff();
        this.lastRoundNs = timing.nowNs();
    }

    void start() {
        thread = setup.threads().startLight(name, this);
    }

    @Override
    public void run() {
        try {
            while (stop == null && !isRetired) {
                consume();
            }
        } finally {
            pipeline.close();
            commits.close();
            log.become(ConsumerState.STOPPED, "");
        }
    }

    /** One client's life. */
    private void consume() {
        log.become(ConsumerState.CONNECTING, "");
        Pins pins = setup.subscription().pins();
        isForShards = pins.rule().needsAssignor();
        RecordSource opened;
        try {
            opened = setup.threads()
                    .callHeavy(name,
                            () -> isForShards ? connection.openForShards(index, pins) : connection.open(index));
        } catch (RuntimeException e) {
            log.become(ConsumerState.BROKER_UNREACHABLE, String.valueOf(e.getMessage()));
            pause("no Kafka client", e, clientBackoff.nextPause());
            return;
        }
        source = opened;
        openedNs = timing.nowNs();
        isProven = false;
        @Nullable
        RuntimeException failure = null;
        @Nullable
        ConsumerLoop loop = null;
        try {
            loop = setup.threads()
                    .callHeavy(name, () -> new ConsumerLoop(setup, opened, pipeline, topicWatch, log, seeks, owner));
            drive(loop);
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            source = null;
            isResting = false;
            ConsumerLoop ended = loop;
            setup.threads().runHeavy(name, () -> end(opened, ended));
        }
        if (failure != null) {
            failed(failure); // after the end, so that the old client holds up no rebalance during the pause
        }
    }

    /** Only a consumer that has work takes a thread of the operating system. */
    private void drive(ConsumerLoop loop) {
        loop.start();
        while (keepsClient()) {
            setup.threads().runHeavy(name, () -> roundsWhile(loop, false));
            roundsWhile(loop, true);
        }
    }

    private void roundsWhile(ConsumerLoop loop, boolean resting) {
        isResting = resting;
        while (keepsClient() && loop.isResting() == resting) {
            round(loop);
        }
    }

    /** A client's assignors are fixed. */
    private boolean keepsClient() {
        return stop == null && !isRetired && isForShards == setup.subscription().pins().rule().needsAssignor();
    }

    boolean isResting() {
        return isResting;
    }

    /** Makes the consumer start a rebalance in its next round. Any thread. */
    void rejoin() {
        isRejoinAsked.set(true);
        rouse();
    }

    /** Any thread. */
    boolean awaitBlockInFlight(Duration timeout) {
        return pipeline.await(timeout);
    }

    /** Makes an idle consumer check its commands. */
    void rouse() {
        Optional.ofNullable(source).ifPresent(RecordSource::rouse);
    }

    private void end(RecordSource opened, @Nullable ConsumerLoop loop) {
        Stop asked = isRetired ? null : stop;
        Departure departure = asked == null ? Departure.RETURN : asked.departure();
        long deadlineNs = asked == null ? timing.inNs(timing.tuning().revokeDeadline()) : asked.deadlineNs();
        try {
            if (loop == null) {
                opened.close(Duration.ofMillis(500), departure);
            } else {
                loop.close(deadlineNs, departure);
            }
        } catch (RuntimeException e) {
            log.failed("closing a Kafka client", e);
        }
    }

    private void round(ConsumerLoop loop) {
        try {
            if (isRejoinAsked.getAndSet(false)) {
                Objects.requireNonNull(source).rejoin();
            }
            loop.step();
            backoff.reset();
            if (!isProven && timing.nowNs() - openedNs >= PROVEN.toNanos()) {
                isProven = true;
                clientBackoff.reset();
                log.excluded("");
            }
        } catch (AuthorizationException | AuthenticationException e) {
            loop.refused(e);
            pause("not allowed", e);
        } catch (RetriableException e) {
            pause("Kafka", e);
        }
        lastRoundNs = timing.nowNs();
    }

    /** Handles a failure that needs a new client. */
    private void failed(RuntimeException e) {
        if (e instanceof InterruptException) {
            return; // retired, or stopping
        }
        if (e instanceof OldBrokersException) {
            connection.fallBack(index);
            return;
        }
        log.clientRecreated();
        if (e instanceof InconsistentGroupProtocolException) {
            log.excluded(whyExcluded());
            log.become(ConsumerState.UNASSIGNED, "");
        } else {
            log.excluded("");
            log.become(ConsumerState.CONNECTING, "the Kafka client failed and is replaced: " + e.getMessage());
        }
        if (e instanceof UnsupportedVersionException) {
            connection.fallBack(index);
        } else if (e instanceof UnreleasedInstanceIdException) {
            evict();
        }
        // A member that took our name is another process of this node. Joining at once would throw it out in turn.
        Duration pause = e instanceof FencedInstanceIdException ? timing.tuning().longestPause()
                : clientBackoff.nextPause();
        pause("the Kafka client failed and is replaced", e, pause);
    }

    private String whyExcluded() {
        Optional<Roster> roster = Optional.empty();
        Optional<OutsideView> view = connection.newView(setup.subscription().topics());
        try {
            roster = view.map(OutsideView::roster).filter(told -> !told.assignor().isEmpty());
        } catch (KafkaException | IllegalStateException e) { // IllegalStateException: the table was stopped meanwhile
            log.failed("the members of the group are not known", e);
        } finally {
            view.ifPresent(OutsideView::close);
        }
        return "group " + setup.subscription().group() + " has other consumers, with "
                + roster.map(told -> "the assignor " + told.assignor() + " (client ids: "
                        + told.members()
                                .stream()
                                .map(Roster.Member::clientId)
                                .distinct()
                                .limit(3)
                                .collect(Collectors.joining(", "))
                        + ")").orElse("an assignor")
                + " that this table does not offer; stop them, or give both the same partition_assignment_strategy";
    }

    /** Removes this node's member from before a crash, which still holds the name in the group. */
    private void evict() {
        try {
            connection.evict(index);
        } catch (RuntimeException e) {
            log.failed("the group member from before the restart could not be removed", e);
        }
    }

    private void pause(String what, RuntimeException e) {
        pause(what, e, backoff.nextPause());
    }

    private void pause(String what, RuntimeException e, Duration pause) {
        log.failed(what + ", retrying in " + pause.toMillis() + " ms", e);
        long endNs = timing.inNs(pause);
        while (stop == null && !isRetired && endNs - timing.nowNs() > 0) {
            lastRoundNs = timing.nowNs();
            try {
                timing.ticker().sleep(Duration.ofMillis(50));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Whether the loop has not completed a round for so long that its client must be hanging. */
    boolean isHanging() {
        Task running = thread;
        return running != null && running.isAlive()
                && timing.nowNs() - lastRoundNs > timing.tuning().hangTimeout().toNanos();
    }

    /** Gives the thread up: it ends when its client lets it. What it may still commit is fenced by its successor. */
    void retire() {
        isRetired = true;
        pipeline.close();
        Task running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    /** Asks the thread to end by the deadline; what was read is committed if time allows. */
    void stop(long deadlineNs, Departure departure) {
        stop = new Stop(deadlineNs, departure);
        RecordSource current = source;
        if (current != null) {
            current.wakeup();
        }
    }

    /** Waits for the end after {@link #stop}; interrupts a thread that is late. False if it goes on nevertheless. */
    boolean awaitEnd(long deadlineNs) throws InterruptedException {
        Task running = thread;
        if (running == null || running.join(Duration.ofNanos(Math.max(0, deadlineNs - timing.nowNs())))) {
            return true;
        }
        retire();
        return running.join(Duration.ofSeconds(1));
    }
}
