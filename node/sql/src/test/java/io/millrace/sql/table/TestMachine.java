package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** What a node gives to queries: four cores, memory, and temporary files, which are arrays here. Thread-safe. */
public final class TestMachine implements WorkerPool, TemporaryFiles {
    private static final ExecutorService THREADS = Executors
            .newCachedThreadPool(Thread.ofPlatform().name("query-", 0).daemon().factory());

    private final MemoryBudget memory;
    private final AtomicLong spilledBytes = new AtomicLong();
    private final AtomicInteger openFileCount = new AtomicInteger();

    public TestMachine() {
        this(new MemoryBudget(1L << 30));
    }

    public TestMachine(MemoryBudget memory) {
        this.memory = memory;
    }

    /** @param settings as in a SETTINGS clause, such as {@code max_threads = 1, max_bytes_before_external_sort = 1000}; may be empty */
    public QueryContext context(String settings) {
        SettingValues values = SettingValues.DEFAULTS;
        if (!settings.isEmpty()) {
            Statement parsed = SqlParser.parse("SELECT 1 SETTINGS " + settings).statement();
            values = values.with(((Query.Select) ((Statement.SelectStatement) parsed).query()).settings());
        }
        return QueryContext.builder(Principal.NODE)
                .settings(values)
                .allowance(new Allowance(memory, values.get(QuerySettings.MAX_MEMORY_USAGE), 0, false))
                .workerPool(this)
                .temporaryFiles(this)
                .build();
    }

    /** All that was ever written. */
    public long spilledBytes() {
        return spilledBytes.get();
    }

    public int openFileCount() {
        return openFileCount.get();
    }

    @Override
    public int coreCount() {
        return 4;
    }

    @Override
    public void offer(BooleanSupplier turn) {
        THREADS.execute(() -> {
            while (turn.getAsBoolean()) {
                Thread.onSpinWait();
            }
        });
    }

    @Override
    public TemporaryFile create() {
        openFileCount.incrementAndGet();
        return new TemporaryFile() {
            private byte[] content = new byte[0];
            private int size;

            @Override
            public synchronized long append(byte[] bytes, int from, int length) {
                if (size + length > content.length) {
                    content = Arrays.copyOf(content, 2 * (size + length));
                }
                System.arraycopy(bytes, from, content, size, length);
                spilledBytes.addAndGet(length);
                size += length;
                return (long) size - length;
            }

            @Override
            public synchronized void read(long position, byte[] into) {
                System.arraycopy(content, (int) position, into, 0, into.length);
            }

            @Override
            public synchronized void close() {
                if (content != null) {
                    openFileCount.decrementAndGet();
                    content = null;
                }
            }
        };
    }
}
