package io.millrace.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WorkersTest {
    private final TestMachine machine = new TestMachine(new MemoryBudget(64 << 20));
    private final QueryContext context = machine.context("");
    private final AtomicInteger madeCount = new AtomicInteger();

    @AfterEach
    void allMemoryIsGivenBack() {
        assertThat(context.allowance().recentBytes()).isZero();
    }

    private Workers.Results<Integer> inOrder(QueryContext query, int count, IntFunction<Supplier<Integer>> tasks) {
        return query.workers()
                .inOrder(() -> madeCount.get() == count ? null : tasks.apply(madeCount.getAndIncrement()), _ -> 1000);
    }

    private static List<Integer> first(int count, Workers.Results<Integer> results) {
        List<Integer> all = new ArrayList<>();
        while (all.size() < count) {
            all.add(results.next());
        }
        return all;
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void allThreadsWorkAtOnce() {
        CountDownLatch all = new CountDownLatch(4);
        context.workers().forEach(4, _ -> {
            all.countDown();
            await(all);
        });
    }

    @Test
    void nestedCallsRunEachNumberOnce() {
        AtomicIntegerArray runs = new AtomicIntegerArray(2500);
        context.workers().forEach(50, i -> context.workers().forEach(50, j -> runs.incrementAndGet(50 * i + j)));
        assertThat(IntStream.range(0, runs.length()).map(runs::get)).containsOnly(1);
    }

    @Test
    void theLowestErrorWinsEvenIfItComesLast() {
        CountDownLatch laterFails = new CountDownLatch(1);
        assertThatThrownBy(() -> context.workers().forEach(100, i -> {
            if (i == 1) {
                await(laterFails);
            } else if (i == 2) {
                laterFails.countDown();
            } else {
                return;
            }
            throw new IllegalStateException("task " + i);
        })).hasMessage("task 1");
    }

    @Test
    void resultsComeInOrderAndFewRunAhead() {
        try (Workers.Results<Integer> results = inOrder(context, 1000, i -> () -> i)) {
            assertThat(first(500, results)).isEqualTo(numbers(500));
            assertThat(madeCount).hasValueBetween(501, 516);
        }
    }

    @Test
    void anErrorOfTheSourceComesAfterAllResultsBeforeIt() {
        try (Workers.Results<Integer> results = inOrder(context, 100, i -> {
            if (i == 30) {
                throw new IllegalStateException("no task");
            }
            return () -> i;
        })) {
            assertThat(first(30, results)).isEqualTo(numbers(30));
            assertThatThrownBy(results::next).hasMessage("no task");
        }
    }

    @Test
    void aPureTaskThatLackedMemoryIsRepeatedAlone() {
        try (Workers.Results<Integer> results = inOrder(context, 20, i -> new Workers.PureTask<>() {
            private boolean isFirstRun = true;

            @Override
            public long inputBytes() {
                return 100;
            }

            @Override
            public Integer get() {
                long bytes = isFirstRun && i % 7 == 3 ? 1L << 30 : 1 << 20;
                isFirstRun = false;
                Allowance.ask(bytes);
                return i;
            }
        })) {
            assertThat(first(20, results)).isEqualTo(numbers(20));
            assertThat(results.next()).isNull();
        }
    }

    @Test
    void laterResultsMakeRoomForATaskThatIsRepeated() {
        QueryContext limited = machine.context("max_memory_usage = 30000000");
        Iterator<Supplier<Integer>> tasks = List.<Supplier<Integer>> of(Workers.PureTask.of(0, () -> {
            while (limited.allowance().peakBytes() < 20_000_000) {
                Thread.onSpinWait();
            }
            Allowance.ask(20_000_000);
            return 0;
        }), Workers.PureTask.of(0, () -> 1)).iterator();
        try (Workers.Results<Integer> results = limited.workers()
                .inOrder(() -> tasks.hasNext() ? tasks.next() : null, number -> number * 20_000_000L)) {
            assertThat(first(2, results)).containsExactly(0, 1);
        }
    }

    @Test
    void resultsThatRanAheadMakeRoomForTheThreadOfTheQuery() {
        try (Workers.Results<Integer> results = context.workers().inOrder(() -> {
            int number = madeCount.getAndIncrement();
            return number > 1 ? null : Workers.PureTask.of(0, () -> {
                while (number == 0 && context.allowance().peakBytes() < 40_000_000) {
                    Thread.onSpinWait();
                }
                return number;
            });
        }, number -> number * 40_000_000L)) {
            assertThat(results.next()).isZero();
            context.allowance().hold(40_000_000);
            context.allowance().hold(-40_000_000);
            assertThat(results.next()).isOne();
        }
    }

    @Test
    void tasksCountTowardsTheLimitOfTheQuery() {
        QueryContext limited = machine.context("max_memory_usage = 3000000");
        limited.allowance().hold(2_000_000);
        assertThatThrownBy(() -> limited.workers().forEach(3, _ -> Allowance.ask(2_000_000)))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("Query memory limit exceeded");
    }

    @Test
    void closingStopsEndlessTasksAndWaitsForThem() {
        AtomicInteger runningCount = new AtomicInteger();
        CountDownLatch started = new CountDownLatch(1);
        Thread caller = Thread.currentThread();
        try (Workers.Results<Integer> results = inOrder(context, 100, i -> () -> {
            if (Thread.currentThread().equals(caller)) {
                await(started);
                return i;
            }
            runningCount.incrementAndGet();
            started.countDown();
            try {
                while (true) {
                    Allowance.checkCurrent();
                    Thread.onSpinWait();
                }
            } finally {
                runningCount.decrementAndGet();
            }
        })) {
            assertThat(results.next()).isZero();
        }
        assertThat(runningCount).hasValue(0);
    }

    @Test
    void withOneThreadNothingRunsAheadOrElsewhere() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        try (Workers.Results<Integer> results = inOrder(machine.context("max_threads = 1"), 100, i -> () -> {
            threads.add(Thread.currentThread());
            return i;
        })) {
            assertThat(first(50, results)).isEqualTo(numbers(50));
        }
        assertThat(madeCount).hasValue(50);
        assertThat(threads).containsExactly(Thread.currentThread());
    }
}
