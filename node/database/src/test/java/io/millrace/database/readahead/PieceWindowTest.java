package io.millrace.database.readahead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadAhead;
import io.millrace.sql.table.ReadAhead.Piece;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PieceWindowTest {
    private static final int GRANULES = 200;

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final MemoryBudget memory = new MemoryBudget(4 << 20);
    private final Thread owner = Thread.currentThread();
    private final CompletableFuture<Void> helped = new CompletableFuture<>();

    /** Only their sizes matter here. */
    private record Sized(int count) implements Granules {
        @Override
        public int rowCount(int granule) {
            return 8192;
        }

        @Override
        public long estimatedBytes(int granule) {
            return 1000;
        }

        @Override
        public Column read(int granule, int column) {
            return new LongColumn(new long[] {granule}, 0, 1);
        }

        @Override
        public IntPredicate search(int column, long value) {
            return _ -> true;
        }

        @Override
        public Optional<Column> bounds(int column, boolean isGreatest) {
            return Optional.empty();
        }

        @Override
        public void close() {
            // nothing is held
        }
    }

    @AfterEach
    void allMemoryIsGivenBack() {
        pool.close();
        assertThat(memory.takenBytes()).isZero();
    }

    private QueryContext context(String maxThreads) {
        return QueryContext.builder(Principal.NODE)
                .settings(SettingValues.DEFAULTS.with(QuerySettings.MAX_THREADS, maxThreads))
                .readAhead(new SpareThreads(3, memory, task -> {
                    pool.execute(task);
                    return true;
                }))
                .build();
    }

    private static ReadAhead.Pieces open(QueryContext context, IntConsumer work) {
        Granules granules = new Sized(GRANULES);
        return context.readAhead().open(granules, ColumnShapes.sequence(GRANULES), granule -> {
            work.accept(granule);
            return new Piece(granule, List.of(granules.read(granule, 0)), 1, 8);
        }, context);
    }

    /** Granules 2 and 3 are the first to be offered. The owner waits there, so a spare thread is sure to run this. */
    private IntConsumer onSpareThreads(Runnable work) {
        return granule -> {
            if (!Thread.currentThread().equals(owner)) {
                helped.complete(null);
                work.run();
            } else if (granule >= 2) {
                helped.orTimeout(30, TimeUnit.SECONDS).join();
            }
        };
    }

    private static void expect(ReadAhead.Pieces pieces, int count) {
        for (int granule = 0; granule < count; granule++) {
            assertThat(pieces.next().granule()).isEqualTo(granule);
        }
    }

    @Test
    void piecesComeInOrderAndAreComputedOnce() {
        AtomicInteger calls = new AtomicInteger();
        try (ReadAhead.Pieces pieces = open(context("auto"),
                onSpareThreads(Thread::yield).andThen(_ -> calls.incrementAndGet()))) {
            expect(pieces, GRANULES);
            assertThat(pieces.next()).isNull();
        }
        assertThat(calls).hasValue(GRANULES);
    }

    @Test
    void anErrorComesAfterAllRowsBeforeIt() {
        try (ReadAhead.Pieces pieces = open(context("0"), onSpareThreads(Thread::yield).andThen(granule -> {
            if (granule >= 100) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "granule " + granule);
            }
        }))) {
            expect(pieces, 100);
            assertThatThrownBy(pieces::next).isInstanceOf(UserException.class).hasMessageContaining("granule 100");
        }
    }

    @Test
    void theQueryDoesWhatSpareThreadsHaveNoMemoryFor() {
        try (ReadAhead.Pieces pieces = open(context("2"), onSpareThreads(() -> Allowance.ask(5 << 20)))) {
            expect(pieces, GRANULES);
        }
    }

    @Test
    void cancellingStopsEndlessTasksAndClosingWaitsForThem() {
        QueryContext context = context("auto");
        AtomicInteger running = new AtomicInteger();
        try (ReadAhead.Pieces pieces = open(context, onSpareThreads(() -> {
            running.incrementAndGet();
            try {
                context.cancel();
                while (true) {
                    Allowance.checkCurrent();
                }
            } finally {
                LockSupport.parkNanos(50_000_000);
                running.decrementAndGet();
            }
        }))) {
            assertThatThrownBy(() -> expect(pieces, GRANULES)).hasMessageContaining("cancelled");
        }
        assertThat(running).hasValue(0);
    }

    @Test
    void maxThreadsOfOneUsesNoSpareThread() {
        pool.shutdown(); // it refuses any task now
        try (ReadAhead.Pieces pieces = open(context("1"), _ -> assertThat(Thread.currentThread()).isSameAs(owner))) {
            expect(pieces, GRANULES);
        }
    }
}
