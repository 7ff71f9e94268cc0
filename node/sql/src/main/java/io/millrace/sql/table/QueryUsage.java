package io.millrace.sql.table;

import io.millrace.sql.syntax.QualifiedName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tables that a statement uses, how much it has written, and its notices. Thread-safe. */
public final class QueryUsage {
    /** They must fit into the headers of an answer. */
    private static final int MAX_NOTICES = 5;

    private final Set<String> notices = new CopyOnWriteArraySet<>();
    private final Set<QualifiedName> tables = ConcurrentHashMap.newKeySet();
    private final Set<String> projections = ConcurrentHashMap.newKeySet();
    private final Map<List<String>, Runnable> shardChecks = new ConcurrentHashMap<>();
    private final AtomicLong expectedRows = new AtomicLong();
    private final AtomicReference<Spilled> spilled = new AtomicReference<>(Spilled.NONE);
    private volatile boolean hasClusterFunction;
    private volatile LongSupplier writtenRows = () -> 0;
    private volatile LongSupplier writtenBytes = () -> 0;
    private volatile Consumer<QualifiedName> beforeFirstUse = _ -> {};
    private volatile BiConsumer<QualifiedName, Duration> kafkaWait = (_, _) -> {};
    private volatile BiConsumer<TableDefinition, QueryContext> beforeSnapshot = (_, _) -> {};
    private volatile @Nullable Consumer<UUID> afterSnapshot;
    private volatile BiConsumer<Long, Long> afterRead = (_, _) -> {};

    /** What a statement has written to temporary files. */
    public record Spilled(long fileCount, long sizeBytes) {
        public static final Spilled NONE = new Spilled(0, 0);
    }

    public void addSpilled(long fileCount, long sizeBytes) {
        spilled.updateAndGet(sum -> new Spilled(sum.fileCount() + fileCount, sum.sizeBytes() + sizeBytes));
    }

    public Spilled spilled() {
        return Objects.requireNonNull(spilled.get());
    }

    /** @param table with its database */
    public void addTable(QualifiedName table) {
        if (tables.add(table)) {
            beforeFirstUse.accept(table);
        }
    }

    /** The action gets each table once, before the statement reads or writes it. */
    public void beforeFirstUse(Consumer<QualifiedName> action) {
        beforeFirstUse = action;
    }

    /** Sets what {@link #awaitKafka} does. The node's own work has none: a view must not wait for the block that it is given. */
    public void waitForKafkaWith(BiConsumer<QualifiedName, Duration> action) {
        kafkaWait = action;
    }

    /** Returns when the table has the messages that its topics hold now. The timeout is for the whole statement. */
    public void awaitKafka(QualifiedName table, Duration timeout) {
        kafkaWait.accept(table, timeout);
    }

    /** See {@link TableSource#snapshotCheck}. */
    public void checkSnapshots(Consumer<UUID> check) {
        afterSnapshot = check;
    }

    /** Records that the rows that a scan reads of this table are now fixed. */
    public void snapshotTaken(UUID table) {
        Consumer<UUID> check = afterSnapshot;
        if (check != null) {
            check.accept(table);
        }
    }

    /** Whether the statement reads this node's tables in place of all shards, because the cluster has only one. */
    public boolean readsOwnShardAsCluster() {
        return afterSnapshot != null;
    }

    /** Sets what {@link #requireCurrent} does. The node's own work, such as a view, has no such action. */
    public void checkReplicasWith(BiConsumer<TableDefinition, QueryContext> action) {
        beforeSnapshot = action;
    }

    /** Call it before the rows of a replica are fixed. If the replica is behind, this waits, sends a notice or throws. */
    public void requireCurrent(TableDefinition table, QueryContext reading) {
        beforeSnapshot.accept(table, reading);
    }

    /** Both counters are read by other threads while the statement runs. */
    public void followWrites(LongSupplier rows, LongSupplier bytes) {
        writtenRows = rows;
        writtenBytes = bytes;
    }

    /** The action gets the rows and bytes of each read, on the thread that has read them. */
    public void followReads(BiConsumer<Long, Long> action) {
        afterRead = action;
    }

    void addRead(long rows, long bytes) {
        afterRead.accept(rows, bytes);
    }

    /** A scan begins that will read this many rows, unless it is ended early. */
    public void expectRows(long count) {
        expectedRows.updateAndGet(sum -> sum + Math.min(count, Long.MAX_VALUE - sum));
    }

    /** Of the scans that have begun; 0 if none knows. */
    public long expectedRows() {
        return expectedRows.get();
    }

    /** {@code cluster()}, {@code remote()} or the like. Its table is among the {@link #tables}, although other nodes may read it. */
    public void addClusterFunction() {
        hasClusterFunction = true;
    }

    public boolean hasClusterFunction() {
        return hasClusterFunction;
    }

    public List<QualifiedName> tables() {
        return List.copyOf(tables);
    }

    /** @param name after those of its database and table */
    public void addProjection(String name) {
        projections.add(name);
    }

    public List<String> projections() {
        return List.copyOf(projections);
    }

    /** Keeps the first {@linkplain TableSource#checkBeside check} of two tables, however often the query is planned. */
    public void addShardCheck(TableDefinition spread, TableDefinition other, Supplier<Runnable> check) {
        shardChecks.computeIfAbsent(List.of(spread.fullName(), other.fullName()), _ -> check.get());
    }

    public void runShardChecks() {
        shardChecks.values().forEach(Runnable::run);
    }

    void addNotice(String text) {
        notices.add(notices.size() < MAX_NOTICES || notices.contains(text) ? text : "Further notices are left out");
    }

    /** See {@link QueryContext#notice}. In the order in which they came. */
    public List<String> notices() {
        return List.copyOf(notices);
    }

    public long writtenRows() {
        return writtenRows.getAsLong();
    }

    public long writtenBytes() {
        return writtenBytes.getAsLong();
    }
}
