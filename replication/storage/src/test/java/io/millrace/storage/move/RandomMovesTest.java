package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves back and forth, with inserts, deletes, merges and faults at their steps. {@code -Dseeds=200} makes a longer run. */
@Tag("repeated")
final class RandomMovesTest {
    private static final int KEYS = 40;
    private static final int MOVES = 10;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("seeds", Boolean.getBoolean("millrace.tests.long") ? 4 : 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theShardsTogetherAlwaysEqualTheModel(int seed) {
        Random random = new Random(seed * 7919L);
        boolean hasSlots = seed % 4 != 3;
        MergeEffect effect = switch (seed % 4) {
            case 0 -> MergeEffect.COMBINES_WITHIN_SLOTS;
            case 1 -> MergeEffect.MIXES_SLOTS;
            default -> MergeEffect.KEEPS_ROWS;
        };
        try (MoveCluster cluster = new MoveCluster(effect != MergeEffect.KEEPS_ROWS, "a1", "a2", "b1", "b2")) {
            if (hasSlots) {
                cluster.placeAllOnA();
            }
            while (cluster.placement().moves() < MOVES) {
                IntStream.range(0, 3).forEach(_ -> change(cluster, random));
                MoveCluster.Node mover = cluster.of(random.nextBoolean() ? "a" : "b").get(random.nextInt(2));
                MovedRows rows = hasSlots
                        ? cluster.slots(effect,
                                random.ints(3, 0, KeyValueRecipe.SLOTS).boxed().collect(Collectors.toSet()))
                        : new MovedRows.Parts(1 + random.nextInt(5000), effect);
                move(cluster, mover, rows, random);
                cluster.verify();
            }
            cluster.verifyNothingIsLeft();
        }
    }

    private static void move(MoveCluster cluster, MoveCluster.Node mover, MovedRows rows, Random random) {
        long movesBefore = cluster.placement().moves();
        AtomicInteger eventsLeft = new AtomicInteger(4);
        cluster.failpoints = point -> {
            if (point.startsWith("move.") && random.nextInt(4) == 0 && eventsLeft.getAndDecrement() > 0) {
                if (random.nextInt(4) == 0) {
                    fault(cluster, mover, random);
                } else {
                    change(cluster, random);
                }
                cluster.verify();
            }
        };
        try {
            List<PartFact> added = mover.move(rows);
            assertThat(cluster.placement().moves() - movesBefore).isBetween(added.isEmpty() ? 0L : 1L, 1L);
        } catch (RetriableException e) {
            cluster.zooKeeper.deliverDelayed();
            assertThat(cluster.placement().moves()).as(e.getMessage()).isEqualTo(movesBefore);
        } finally {
            cluster.failpoints = Failpoints.NONE;
        }
    }

    private static void change(MoveCluster cluster, Random random) {
        switch (random.nextInt(12)) {
            case 0, 1 -> cluster.delete(random.nextInt(KEYS));
            case 2, 3, 4 -> cluster.of(random.nextBoolean() ? "a" : "b").getFirst().merge();
            case 5 -> cluster.drop("p" + random.nextInt(3));
            default -> cluster.insert(random.longs(1 + random.nextInt(12), 0, KEYS).toArray());
        }
    }

    private static void fault(MoveCluster cluster, MoveCluster.Node mover, Random random) {
        MoveCluster.Node receiver = cluster.of(mover.shard().equals("a") ? "b" : "a").get(random.nextInt(2));
        switch (random.nextInt(4)) {
            case 0 -> cluster.calls.breakCalls(receiver.name);
            case 1 ->
                receiver.context.fence().settle(Optional::empty, Deadline.after(Ticker.SYSTEM, MoveCluster.TIMEOUT));
            case 2 -> receiver.replicas.placements()
                    .read(MoveCluster.TABLE)
                    .ifPresent(placement -> receiver.replicas.placements().thaw(MoveCluster.TABLE, placement));
            default -> {
                MultiFault fault = List
                        .of(MultiFault.LOST_AFTER_APPLY, MultiFault.LOST_BEFORE_APPLY, MultiFault.DELAYED)
                        .get(random.nextInt(3));
                AtomicBoolean isArmed = new AtomicBoolean(true);
                mover.znodes.injectFaults(ops -> ops.size() > 5 && isArmed.getAndSet(false) ? fault : MultiFault.NONE);
            }
        }
    }
}
