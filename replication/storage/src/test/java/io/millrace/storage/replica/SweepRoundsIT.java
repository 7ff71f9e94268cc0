package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.ddl.NodeRemoval;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.mergescheduler.RelocationFailpoints;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.store.ColdFailpoints;
import io.millrace.storage.sweep.SweepFailpoints;
import io.millrace.storage.sweep.Sweeps;
import io.millrace.storage.sweep.SweptTables;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rounds of the deletion over real replicas. There is no grace period, so only the order of the steps keeps objects. */
final class SweepRoundsIT {
    private final ColdCluster cluster = new ColdCluster();
    private final ObjectStore disk = cluster.bucket.at("s3/");
    private final Map<String, NodeCalls> calls = new ConcurrentHashMap<>();
    private final Map<String, Sweeps> sweeps = new HashMap<>();
    private volatile Set<UUID> stored = Set.of(TestNode.TABLE);
    private final AtomicInteger catalogReads = new AtomicInteger();
    private final ColdCluster.Node a = join(cluster.start("a"));
    private final ColdCluster.Node b = join(cluster.start("b"));

    @AfterEach
    void close() {
        calls.values().forEach(NodeCalls::close);
        cluster.close();
    }

    /** Again for a node whose sweeper is to forget all. */
    private ColdCluster.Node join(ColdCluster.Node node) {
        NodeCalls own = new NodeCalls(node.name, (to, request, back, _) -> calls.get(to.name()).accept(request, back),
                Threads.PLATFORM, Ticker.SYSTEM);
        calls.put(node.name, own);
        sweeps.put(node.name, new Sweeps(node.context, node.replicas, own, new SweptTables() {
            @Override
            public Set<UUID> stored() {
                catalogReads.incrementAndGet();
                return stored;
            }

            @Override
            public Map<UUID, List<TablePath>> logsOf(Set<UUID> tables) {
                return stored.isEmpty() ? Map.of() : Map.of(TestNode.TABLE, List.of(TestNode.PATH));
            }
        }, Duration.ZERO, Meters.NONE));
        ColdCluster.await(() -> node.context.members().find(node.name).isPresent());
        return node;
    }

    /** Returns what has held the last round back. */
    private String sweep(String node, int rounds) {
        IntStream.range(0, rounds).forEach(_ -> sweeps.get(node).doRound("s3"));
        return sweeps.get(node).stateOf("s3").objection().orElse("");
    }

    private static String keyOf(PartId part) {
        return ColdPlace.of("s3", "cluster", TestNode.TABLE).key(part);
    }

    private List<String> objects() {
        List<String> keys = new ArrayList<>();
        disk.list("", object -> keys.add(object.key()));
        return keys.stream().filter(key -> key.endsWith(".sst")).toList();
    }

    private String orphan() {
        String key = keyOf(TableStorage.randomPartIds().get());
        disk.put(key, new byte[1]);
        return key;
    }

    private void sweepUntilJustTheLogsParts() {
        ColdCluster.await(() -> sweep("a", 1).isEmpty() && Set.copyOf(objects())
                .equals(a.parts()
                        .stream()
                        .filter(PartFact::isCold)
                        .map(part -> keyOf(part.partId()))
                        .collect(Collectors.toSet())));
    }

    @Test
    void garbageGoesInTheSecondRoundAndNothingElseEver() {
        String live = keyOf(a.insertCold(0, 10));
        assertThat(sweep("a", 2)).isEmpty();
        assertThat(catalogReads).as("without garbage no log is read").hasValue(0);

        String garbage = orphan();
        var _ = disk.create(keyOf(new PartId(7, 7)), 1);
        var _ = disk.create("cluster/notes", 1);
        List<String> foreign = List.of(garbage.replace("cluster/", "other/"), "cluster/mine.sst");
        foreign.forEach(key -> disk.put(key, new byte[1]));
        sweep("a", 1);
        assertThat(objects()).contains(garbage);
        assertThat(sweeps.get("a").stateOf("s3").waitingCount()).isEqualTo(2);
        sweep("a", 1);
        assertThat(objects()).containsExactlyInAnyOrder(live, foreign.getFirst(), foreign.getLast());
        assertThat(disk.unfinished("")).containsExactly("cluster/notes");
        assertThat(sweeps.get("a").stateOf("s3").deletedCount()).isEqualTo(2);
    }

    @Test
    void aMoveSurvivesRoundsAtEachOfItsSteps() {
        List<String> steps = List.of(ColdFailpoints.UPLOAD_BEGUN, ColdFailpoints.UPLOAD_SENT,
                ColdFailpoints.UPLOAD_AFTER,
                ColdFailpoints.TAIL_KEPT, RelocationFailpoints.AFTER_COPY, RelocationFailpoints.AFTER_CHECK,
                RelocationFailpoints.AFTER_COMMIT);
        steps.forEach(step -> a.at(step, () -> assertThat(sweep("b", 2)).isEmpty()));
        String key = keyOf(a.insertCold(0, 10));
        assertThat(a.hooks).isEmpty();
        assertThat(objects()).containsExactly(key);
        assertThat(sweeps.get("b").stateOf("s3").deletedCount()).isZero();
    }

    @Test
    void aReplicaWithAnEmptyDiskAppliesTheLogBeforeItAnswers() {
        String key = keyOf(a.insertCold(0, 10));
        a.stop();
        b.stop();
        ColdCluster.Node empty = cluster.start("c");
        Stream.of("a", "b").forEach(new NodeRemoval(empty.znodes)::remove);
        join(empty);
        assertThat(sweep("c", 3)).isEmpty();
        assertThat(objects()).containsExactly(key);
    }

    @Test
    void aReaderKeepsAnObjectThatHasLeftItsTable() {
        PartId part = a.insertCold(0, 10);
        ColdCluster.await(() -> b.shown().equals(a.shown()));
        try (PartSnapshot _ = b.replica.storage().snapshot()) {
            a.move(part, "default");
            ColdCluster.await(() -> b.shown().equals(a.shown()));
            sweep("a", 3);
            assertThat(objects()).containsExactly(keyOf(part));
        }
        sweepUntilJustTheLogsParts();
        assertThat(objects()).isEmpty();
    }

    @Test
    void aStalledFetchOfItsTailKeepsAnObjectThatHasLeftItsTable() {
        Semaphore mayGoOn = new Semaphore(0);
        b.at(ColdFailpoints.TAIL_BEFORE, mayGoOn::acquireUninterruptibly);
        try {
            PartId part = a.insertCold(0, 10);
            ColdCluster.await(mayGoOn::hasQueuedThreads);
            var _ = a.context.committer()
                    .append(new TableChange(a.replica.position(),
                            new LogEntry.PartsDropped("drop", "a", List.of(part), "DROP PART"),
                            Map.of(), OptionalInt.empty(), List.of()));
            ColdCluster.await(() -> Stream.of(a, b).allMatch(node -> node.store.coldParts().needed().isEmpty()));
            assertThat(sweep("a", 3)).isEmpty();
            assertThat(objects()).containsExactly(keyOf(part));
        } finally {
            mayGoOn.release();
        }
        sweepUntilJustTheLogsParts();
        assertThat(objects()).isEmpty();
    }

    @Test
    void aStoppedNodeHoldsAllBackUntilItIsRemovedAndOneWithoutTheDiskDoesNot() {
        join(cluster.start("c", new MemoryDisk(), false));
        String garbage = orphan();
        sweep("a", 1);
        b.stop();
        assertThat(sweep("a", 3)).contains("node b is stopped");
        assertThat(sweeps.get("a").warningOf("s3")).isPresent();
        assertThat(objects()).containsExactly(garbage);
        new NodeRemoval(a.znodes).remove("b");
        assertThat(sweep("a", 1)).isEmpty();
        assertThat(objects()).isEmpty();
    }

    @Test
    void aClosedTableKeepsAllUntilItIsDropped() {
        String garbage = orphan();
        b.replicas.close(TestNode.TABLE);
        assertThat(sweep("a", 3)).contains("node b", "detached");
        assertThat(objects()).containsExactly(garbage);
        stored = Set.of();
        sweep("a", 2);
        assertThat(objects()).isEmpty();
    }

    @Test
    void theMarkerOfAnotherClusterAndAFailedListingKeepAll() {
        String garbage = orphan();
        disk.put("cluster/users/copy", new byte[1]);
        assertThat(sweep("a", 3)).contains("cluster copy uses");
        disk.delete(List.of("cluster/users/copy"));
        sweep("a", 1);
        cluster.bucket.beforeEach((operation, key) -> {
            if (operation.equals("list") && key.endsWith("users/")) {
                throw new UserException(ErrorCode.S3_ERROR, "cut off");
            }
        });
        assertThat(sweep("a", 2)).contains("cut off");
        assertThat(objects()).containsExactly(garbage);
    }

    @Test
    void twinsKeepEachOthersObjectsUntilTheMarkerOfTheOneThatIsGoneIsDeleted() {
        String own = keyOf(a.insertCold(0, 10));
        sweep("a", 1);
        String foreign;
        try (ColdCluster copy = new ColdCluster(cluster.bucket)) {
            foreign = keyOf(join(copy.start("twin")).insertCold(0, 10));
            assertThat(sweep("twin", 3)).contains("another cluster has the same id");
        }
        String objection = sweep("b", 3);
        assertThat(objection).contains("another cluster has the same id");
        assertThat(sweeps.get("b").warningOf("s3")).contains(objection);
        assertThat(objects()).containsExactlyInAnyOrder(own, foreign);

        disk.delete(List.of(foreign));
        assertThat(sweep("a", 1)).as("also without garbage").isEqualTo(objection);
        orphan();
        disk.delete(List.of(objection.substring(objection.lastIndexOf(' ') + 1)));
        assertThat(sweep("a", 2)).isEmpty();
        assertThat(objects()).containsExactly(own);
    }

    @Test
    void theNextSweeperFinishesAfterAnEndAtEachStep() {
        a.insertCold(0, 10);
        for (String step : List.of(SweepFailpoints.BEFORE_LIST, SweepFailpoints.AFTER_LIST,
                SweepFailpoints.AFTER_ANSWERS,
                SweepFailpoints.AFTER_DELETION)) {
            orphan();
            a.at(step, () -> {
                throw new ColdCluster.CrashedException();
            });
            ColdCluster.await(() -> sweep("a", 1).contains("CrashedException"));
            join(a);
            sweepUntilJustTheLogsParts();
        }
        assertThat(a.rows()).hasSize(10);
    }

    @Test
    void randomMovesAndMergesBetweenTheStepsOfTwoSweepersLoseNoRow() {
        Random random = new Random(32);
        AtomicInteger rowCount = new AtomicInteger();
        Runnable change = () -> {
            switch (a.parts().isEmpty() ? 0 : random.nextInt(4)) {
                case 0, 1 -> a.insertCold(rowCount.getAndAdd(3), 3);
                case 2 -> a.optimize();
                default -> a.move(a.parts().get(random.nextInt(a.parts().size())).partId(),
                        random.nextBoolean() ? "s3" : "default");
            }
        };
        for (int round = 0; round < 30; round++) {
            ColdCluster.Node sweeper = random.nextBoolean() ? a : b;
            sweeper.at(random.nextBoolean() ? SweepFailpoints.AFTER_LIST : SweepFailpoints.AFTER_ANSWERS, change);
            change.run();
            sweep(sweeper.name, 1);
            assertThat(objects()).as("round %d", round)
                    .containsAll(
                            a.parts().stream().filter(PartFact::isCold).map(part -> keyOf(part.partId())).toList());
        }
        a.hooks.clear();
        sweepUntilJustTheLogsParts();
        ColdCluster.await(() -> b.shown().equals(a.shown()));
        assertThat(b.rows()).hasSize(rowCount.get()).doesNotHaveDuplicates();
    }
}
