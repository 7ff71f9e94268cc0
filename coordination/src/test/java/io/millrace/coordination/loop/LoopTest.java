package io.millrace.coordination.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The test gives each step its work, and sees each pause instead of waiting for it. */
final class LoopTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final BlockingQueue<Loop.Step> work = new LinkedBlockingQueue<>();
    private final BlockingQueue<Duration> pauses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> faults = new LinkedBlockingQueue<>();
    private final List<Loop> made = new ArrayList<>();
    private final Loops loops = new Loops(new Threads() {
        @Override
        public Task start(String name, Runnable body) {
            return PLATFORM.start(name, body);
        }

        @Override
        public Signal newSignal() {
            Signal real = PLATFORM.newSignal();
            return new Signal() {
                @Override
                public long count() {
                    return real.count();
                }

                @Override
                public void raise() {
                    real.raise();
                }

                @Override
                public boolean awaitBeyond(long count, Duration timeout) {
                    pauses.add(real.count() > count ? Duration.ZERO : timeout);
                    return real.count() > count;
                }
            };
        }
    }, InstantSource.fixed(Instant.ofEpochMilli(7)), (_, failure) -> faults.add(failure));

    @AfterEach
    void end() {
        made.forEach(Loop::interrupt);
    }

    private static LoopSpec spec(OnFailure policy) {
        return LoopSpec.of("test", "testing", policy, INTERVAL).startingAtOnce();
    }

    private Loop start(LoopSpec spec) {
        made.add(loops.create(spec, loop -> work.take().run(loop)).start());
        return made.getLast();
    }

    private long secondsAfter(Loop.Step step) throws InterruptedException {
        work.add(step);
        return Objects.requireNonNull(pauses.poll(1, TimeUnit.MINUTES)).toSeconds();
    }

    private static Loop.Step throwing(RuntimeException failure) {
        return _ -> {
            throw failure;
        };
    }

    @ParameterizedTest
    @EnumSource
    void anOutageIsRetriedSoonUnderEitherPolicy(OnFailure policy) throws InterruptedException {
        Loop loop = start(spec(policy));
        assertThat(secondsAfter(throwing(new RetriableException("no connection")))).isEqualTo(1);
        assertThat(secondsAfter(throwing(new UnknownOutcomeException("reply lost")))).isEqualTo(2);
        assertThat(secondsAfter(throwing(new ConflictException("changed")))).isEqualTo(4);
        assertThat(secondsAfter(throwing(new RetriableException("still none")))).isEqualTo(5);
        assertThat(loops.statuses()).containsExactly(
                new LoopStatus("test", "testing", policy, LoopStatus.State.WAITING, 4, 0, 4, 7, "still none"));
        assertThat(secondsAfter(_ -> {})).isEqualTo(5);
        assertThat(loop.status()).extracting(LoopStatus::lastSuccessMs, LoopStatus::failureCount, LoopStatus::lastError)
                .containsExactly(7L, 0L, "still none");
        assertThat(faults).isEmpty();
    }

    @Test
    void retryBacksOffToAMinuteWhoeverWakesIt() throws InterruptedException {
        Loop loop = start(spec(OnFailure.RETRY));
        List<Long> seconds = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            seconds.add(secondsAfter(running -> {
                running.wake();
                throw new IllegalStateException("a bug");
            }));
        }
        assertThat(seconds).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
        assertThat(loop.status().state()).isEqualTo(LoopStatus.State.FAILING);
        assertThat(loop.status().lastError()).contains("a bug");
        assertThat(faults).isEmpty();
    }

    @Test
    void stopNodeReportsAFaultAndReleasesTheLease() throws InterruptedException {
        Loop loop = start(spec(OnFailure.STOP_NODE));
        List<String> lease = new CopyOnWriteArrayList<>();
        RuntimeException bug = new IllegalStateException("a bug");
        for (int i = 0; i < 2; i++) {
            secondsAfter(running -> running.holdsLease(() -> {
                lease.add("contended");
                return new Loop.Lease() {
                    @Override
                    public boolean isHeld() {
                        return true;
                    }

                    @Override
                    public void close() {
                        lease.add("released");
                    }
                };
            }));
        }
        work.add(throwing(bug));
        assertThat(faults.poll(1, TimeUnit.MINUTES)).isSameAs(bug);
        assertThat(loop.stop(Duration.ofMinutes(1))).isTrue();
        assertThat(loop.status().state()).isEqualTo(LoopStatus.State.ENDED);
        assertThat(lease).containsExactly("contended", "released");
        assertThat(loops.statuses()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aFinalConflictStopsTheNodeUnderEitherPolicy(OnFailure policy) throws InterruptedException {
        start(spec(policy));
        work.add(throwing(new ConflictException("superseded") {
            @Override
            public boolean isFinal() {
                return true;
            }
        }));
        assertThat(faults.poll(1, TimeUnit.MINUTES)).hasMessage("superseded");
    }

    @Test
    void anErrorStopsTheNodeAlsoUnderRetry() throws InterruptedException {
        start(spec(OnFailure.RETRY));
        work.add(_ -> {
            throw new StackOverflowError();
        });
        assertThat(faults.poll(1, TimeUnit.MINUTES)).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void aStepSetsItsPauseAndAWakeUpDuringItIsNotLost() throws InterruptedException {
        Loop loop = start(spec(OnFailure.RETRY));
        assertThat(secondsAfter(running -> running.pauseFor(Duration.ofSeconds(9)))).isEqualTo(9);
        assertThat(secondsAfter(Loop::wake)).isZero();
        assertThat(secondsAfter(running -> running.report("the broker is down"))).isEqualTo(5);
        assertThat(loop.status()).extracting(LoopStatus::state, LoopStatus::lastError)
                .containsExactly(LoopStatus.State.WAITING, "the broker is down");
    }
}
