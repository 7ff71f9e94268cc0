package io.millrace.database.refresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failpoint.DeclaredFailpoints;
import io.millrace.coordination.link.MedianClock;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.database.system.RefreshStatus;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Two nodes and one view, with a fault at each step. A refresh makes 6 rows in 4 parts of 2 blocks. */
@Timeout(120)
final class RefreshFaultsTest {
    private static final String PARTS = "ReplicatedMergeTree PARTITION BY n % 2 ORDER BY n SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0";

    private final AtomicLong hour = new AtomicLong(1);
    private final InstantSource clock = () -> Instant.EPOCH.plus(Duration.ofHours(hour.get()));
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(clock);
    private final Map<String, RefreshNode> nodes = new ConcurrentHashMap<>();
    private Catalog catalog;
    private RefreshNode a;
    private RefreshNode b;

    private void start(String engine, String mode) {
        catalog = Catalogs.after("CREATE TABLE t (n UInt64) ENGINE = " + engine,
                "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 HOUR " + mode
                        + " TO t AS SELECT number AS n FROM numbers(6) SETTINGS max_block_size = 3, min_insert_block_size_rows = 3")
                .at(DdlLog.START);
        a = node("a", new MemoryDisk());
        b = node("b", new MemoryDisk());
    }

    private RefreshNode node(String name, MemoryDisk disk) {
        return new RefreshNode(name, zooKeeper, disk, clock, catalog, nodes);
    }

    @AfterEach
    void stop() throws Exception {
        a.close();
        b.close();
    }

    private void assertRefreshes(int count) {
        a.work();
        b.work();
        for (RefreshNode node : List.of(a, b)) {
            assertThat(node.rows()).isEqualTo(6L * count);
            node.awaitParts(4 * count);
        }
    }

    @Test
    void oneClockThatIsAheadNeitherRefreshesEarlyNorSkipsSlots() {
        start(PARTS, "APPEND");
        assertRefreshes(1);
        MedianClock.Reading right = new MedianClock.Reading(clock.millis(), System.nanoTime());
        a.shared.node().links().clock().follow(List.of(right, right));
        hour.addAndGet(3);
        a.work();
        assertThat(a.rows()).isEqualTo(6);

        a.shared.node().links().clock().follow(List.of());
        hour.addAndGet(-2);
        assertRefreshes(2);
    }

    static Stream<Arguments> steps() {
        return DeclaredFailpoints.in(RefreshFailpoints.class)
                .stream()
                .flatMap(step -> Stream.of(Arguments.of(step, "APPEND"), Arguments.of(step, "")));
    }

    private static int takeovers(String step) {
        return step.equals(RefreshFailpoints.AFTER_COMMIT) || step.equals(RefreshFailpoints.AFTER_APPLY) ? 0 : 1;
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aSlotIsRefreshedOnceThroughACrash(String step, String mode) throws Exception {
        start(PARTS, mode);
        assertRefreshes(1);
        hour.incrementAndGet();
        AtomicReference<MemoryDisk> left = new AtomicReference<>();
        a.hooks.put(step, () -> {
            left.set(a.disk.takenOver(new Random(1)));
            a.znodes.close();
            throw new AssertionError("crash");
        });
        assertThatThrownBy(a::work).hasMessage("crash");
        b.work();
        assertThat(b.shared.successes().total()).isEqualTo(takeovers(step));
        a.close();
        a = node("a", left.get());
        assertRefreshes(mode.isEmpty() ? 1 : 2);
        assertThat(a.shared.successes().total()).isZero();
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aZombieCommitsNothing(String step, String mode) {
        start(PARTS, mode);
        a.hooks.put(step, () -> {
            a.znodes.expire();
            b.work();
            a.znodes.reconnect();
            a.shared.node().ephemerals().round();
        });
        assertRefreshes(1);
        assertThat(b.shared.successes().total()).isEqualTo(takeovers(step));
        assertThat(a.shared.successes().total()).isEqualTo(1 - takeovers(step));
    }

    @ParameterizedTest
    @EnumSource(MultiFault.class)
    void aCommitWithoutAnAnswerCountsOnce(MultiFault fault) {
        start(PARTS, "APPEND");
        AtomicReference<MultiFault> next = new AtomicReference<>(fault);
        a.znodes.injectFaults(ops -> ops.stream().anyMatch(op -> op.path().endsWith(LogIndexes.ENTRY_PREFIX))
                ? next.getAndSet(MultiFault.NONE)
                : MultiFault.NONE);
        a.work();
        zooKeeper.deliverDelayed();
        assertThat(next).hasValue(MultiFault.NONE);
        assertRefreshes(1);
    }

    @Test
    void aRunningRefreshIsLeftAloneUntilItIsStoppedOrCancelled() {
        start(PARTS, "APPEND");
        List<RefreshStatus.Phase> seen = new ArrayList<>();
        a.hooks.put(RefreshFailpoints.BEFORE_COMMIT, () -> {
            b.work();
            seen.add(b.task.status().phase());
            b.system("STOP REPLICATED VIEW");
        });
        assertRefreshes(0);
        assertThat(seen).containsExactly(RefreshStatus.Phase.ELSEWHERE);
        a.system("START REPLICATED VIEW");
        assertRefreshes(1);

        hour.incrementAndGet();
        a.hooks.put(RefreshFailpoints.AFTER_QUERY, () -> a.system("CANCEL VIEW"));
        assertRefreshes(1);
        assertThat(b.task.status().error()).isEqualTo("cancelled");
    }

    @Test
    void aDroppedViewCommitsNothingAndLeavesNoState() {
        start(PARTS, "");
        a.hooks.put(RefreshFailpoints.AFTER_QUERY, () -> a.catalog = Catalogs.after(catalog, "DROP VIEW v SYNC"));
        assertRefreshes(0);
        RefreshZnode.sweep(b.shared.node(), b.shared.catalog());
        assertThat(zooKeeper.children("/refreshes")).hasSize(1);
        RefreshZnode.sweep(a.shared.node(), a.shared.catalog());
        assertThat(zooKeeper.children("/refreshes")).isEmpty();
    }

    @Test
    void onlyTheLogOfTheTargetGrows() {
        start(PARTS, "");
        Supplier<List<String>> others = () -> zooKeeper.dump()
                .keySet()
                .stream()
                .filter(path -> !path.contains("/" + LogIndexes.ENTRY_PREFIX))
                .toList();
        assertRefreshes(1);
        List<String> before = others.get();
        hour.incrementAndGet();
        assertRefreshes(1);
        assertThat(others.get()).isEqualTo(before);
    }

    @Test
    void theNextSwapWaitsForASlowReplica() {
        start(PARTS, "");
        assertThat(b.rows()).isZero();
        Semaphore mayFetch = new Semaphore(0);
        b.hooks.put(ReplicaFailpoints.BEFORE_FETCH, mayFetch::acquireUninterruptibly);
        b.hooks.put(RefreshNode.ASKED, mayFetch::release);
        a.work();
        a.hooks.put(RefreshFailpoints.BEFORE_COMMIT, () -> assertThat(b.disk.parts()).hasSize(4));
        a.system("REFRESH VIEW");
        assertRefreshes(1);
        assertThat(a.shared.successes().total()).isEqualTo(2);
    }

    @Test
    void allReplicasAppendOnceEach() {
        start(PARTS, "SETTINGS all_replicas = 1 APPEND");
        assertRefreshes(2);
    }

    @Test
    void eachProcessFillsItsMemoryTable() throws Exception {
        start("Memory", "");
        a.work();
        a.close();
        a = node("a", a.disk);
        for (RefreshNode node : List.of(a, b)) {
            assertThat(node.rows()).isZero();
            node.work();
            assertThat(node.rows()).isEqualTo(6);
        }
    }
}
