package io.millrace.coordination.loop;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that repeats a step until it is closed. Any thread may call it, except for the methods that are for the step. */
public final class Loop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LONGEST_OUTAGE_PAUSE = Duration.ofSeconds(10);
    private static final Duration LONGEST_FAILURE_PAUSE = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Loops node;
    private final LoopSpec spec;
    private final Step step;
    private final Signal wakeUps;
    private final Signal closing;
    private volatile @Nullable Task thread;
    private volatile LoopStatus status;
    // Owned by the loop's thread.
    private Duration pause;
    private Optional<String> handled = Optional.empty();
    private @Nullable Lease lease;

    /** One round of the work. */
    @FunctionalInterface
    public interface Step {
        void run(Loop loop) throws InterruptedException;

        /** The last thing that the loop's thread does, also after a failure. */
        default void end() {}
    }

    /** The right to do the work for the cluster, or the attempt to get it. */
    public interface Lease extends AutoCloseable {
        /** A hint: writes still need their own check. */
        boolean isHeld();

        @Override
        void close();
    }

    Loop(Loops node, LoopSpec spec, Step step) {
        this.node = node;
        this.spec = spec;
        this.step = step;
        this.wakeUps = node.threads.newSignal();
        this.closing = node.threads.newSignal();
        this.pause = spec.firstPause();
        this.status = new LoopStatus(spec.name(), spec.purpose(), spec.onFailure(), LoopStatus.State.SLEEPING, 0, 0, 0,
                0, "");
    }

    public Loop start() {
        node.started.add(this);
        if (isStopping()) {
            node.started.remove(this);
        }
        thread = spec.isLight() ? node.threads.startLight(spec.name(), this::run)
                : node.threads.start(spec.name(), this::run);
        return this;
    }

    /** Ends the pause, or the next one if a step is running. It does not shorten the pause after a failure. Never blocks. */
    public void wake() {
        wakeUps.raise();
    }

    /** A long step asks this, and ends early. */
    public boolean isStopping() {
        return closing.count() > 0;
    }

    /** Whether it was started, and its thread has not ended. */
    public boolean isAlive() {
        Task running = thread;
        return running != null && running.isAlive();
    }

    public LoopStatus status() {
        return status;
    }

    /** For the step: replaces the interval after this step. */
    public void pauseFor(Duration next) {
        pause = next;
    }

    /** For the step: it has met a failure, and deals with it by itself. The step does not count as a success. */
    public void report(String error) {
        handled = Optional.of(error);
    }

    /** For the step: a pause that only the end of the loop cuts short. */
    public void sleep(Duration time) throws InterruptedException {
        closing.awaitBeyond(0, time);
    }

    /** For the step: contends for the lease from the first call on, until it is released or the loop ends. */
    public boolean holdsLease(Supplier<? extends Lease> contend) {
        if (lease == null) {
            lease = contend.get();
        }
        return lease.isHeld();
    }

    /** For the step. */
    public void releaseLease() {
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }

    private void run() {
        try {
            long seen = 0;
            while (!isStopping()) {
                if (status.state() == LoopStatus.State.FAILING) {
                    sleep(pause);
                } else if (pause.isPositive()) {
                    wakeUps.awaitBeyond(seen, pause);
                }
                seen = wakeUps.count();
                if (isStopping() || spec.isOver().getAsBoolean()) {
                    return;
                }
                runStep();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            failed(LoopStatus.State.ENDED, e.toString());
            node.faults.fault(spec.purpose(), e);
        } finally {
            become(LoopStatus.State.ENDED);
            releaseLease();
            step.end();
        }
    }

    private void runStep() throws InterruptedException {
        LoopStatus before = status;
        pause = spec.interval();
        if (before.failureCount() == 0) {
            become(LoopStatus.State.RUNNING);
        }
        try {
            handled = Optional.empty();
            step.run(this);
            if (handled.isPresent()) {
                failed(LoopStatus.State.WAITING, handled.get());
                return;
            }
            status = new LoopStatus(spec.name(), spec.purpose(), spec.onFailure(), LoopStatus.State.SLEEPING,
                    before.stepCount() + 1, node.clock.millis(), 0, before.lastErrorMs(), before.lastError());
        } catch (RetriableException | UnknownOutcomeException | ConflictException e) {
            if (e instanceof ConflictException conflict && conflict.isFinal()) {
                throw e;
            }
            LOG.debug("{} waits: {}", spec.name(), e.getMessage());
            failed(LoopStatus.State.WAITING, Objects.toString(e.getMessage(), e.toString()));
            pause = backOff(
                    spec.interval().compareTo(LONGEST_OUTAGE_PAUSE) < 0 ? spec.interval() : LONGEST_OUTAGE_PAUSE);
        } catch (RuntimeException | OutOfMemoryError e) {
            if (spec.onFailure() == OnFailure.STOP_NODE) {
                throw e;
            }
            if (!isStopping() && (before.failureCount() == 0 || !e.toString().equals(before.lastError()))) {
                LOG.warn("The background task {} has failed while {}, and tries again", spec.name(), spec.purpose(), e);
            }
            failed(LoopStatus.State.FAILING, e.toString());
            pause = backOff(LONGEST_FAILURE_PAUSE);
        }
    }

    private Duration backOff(Duration longest) {
        return Duration
                .ofNanos(Math.min(longest.toNanos(), FIRST_RETRY.toNanos() << Math.min(status.failureCount() - 1, 10)));
    }

    private void failed(LoopStatus.State state, String error) {
        LoopStatus old = status;
        status = new LoopStatus(spec.name(), spec.purpose(), spec.onFailure(), state, old.stepCount() + 1,
                old.lastSuccessMs(), old.failureCount() + 1, node.clock.millis(), error);
    }

    private void become(LoopStatus.State state) {
        LoopStatus old = status;
        status = new LoopStatus(spec.name(), spec.purpose(), spec.onFailure(), state, old.stepCount(),
                old.lastSuccessMs(), old.failureCount(), old.lastErrorMs(), old.lastError());
    }

    /** Tells the loop to end after its step. Does not wait. */
    public void signalStop() {
        closing.raise();
        wakeUps.raise();
        node.started.remove(this);
    }

    /** As {@link #signalStop}, and interrupts the step. Not for a step that uses a file channel, which an interrupt closes. */
    public void interrupt() {
        signalStop();
        Task running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    /** @return whether the thread has ended within the time */
    public boolean stop(Duration timeout) {
        signalStop();
        Task running = thread;
        try {
            return running == null || running.join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        if (!stop(STOP_TIMEOUT)) {
            LOG.warn("The background task {} has not ended within {} s", spec.name(), STOP_TIMEOUT.toSeconds());
        }
    }
}
