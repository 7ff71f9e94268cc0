package io.millrace.storage.cut;

import static io.millrace.storage.cut.CutCluster.ALL;
import static io.millrace.storage.cut.CutCluster.SOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.cut.CutCluster.Taken;
import io.millrace.storage.replica.ReplicaFailpoints;
import io.millrace.storage.replica.TableReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CutAttemptTest {
    private final CutCluster cluster = new CutCluster("a1", "a2", "b1", "b2");

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Commits 10 messages before the cut begins, 10 between the reading of the ledgers and the marker, and 10 after the marker. */
    private void consumeAroundTheMarker() {
        cluster.consume(0, 10);
        cluster.failpoints = point -> {
            if (point.equals(CutFailpoints.AFTER_LEDGERS) || point.equals(CutFailpoints.AFTER_MARKER)) {
                cluster.consume(0, 10);
            }
        };
    }

    private void at(String failpoint, Runnable action) {
        Failpoints others = cluster.failpoints;
        cluster.failpoints = point -> {
            if (point.equals(failpoint)) {
                action.run();
            }
            others.reach(point);
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void rowsAreExactlyThoseBelowTheOffsetsUnderCommitsMergesAndMutations(long seed) {
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicLongArray committed = new AtomicLongArray(new long[] {cluster.consume(0, 3), cluster.consume(1, 3)});
        List<CompletableFuture<Void>> consumers = IntStream.range(0, 2)
                .mapToObj(partition -> CompletableFuture.runAsync(() -> {
                    Random random = new Random(seed * 2 + partition);
                    while (!isOver.get()) {
                        committed.set(partition, cluster.consume(partition, 1 + random.nextInt(6)));
                        cluster.node("a2").mergesOf(ALL).sync(CutCluster.TIMEOUT);
                    }
                }, task -> Threads.PLATFORM.start("consumer", task)))
                .toList();
        Random random = new Random(seed);
        AtomicLong deletedBelow = new AtomicLong();
        cluster.failpoints = point -> {
            if (point.startsWith("cut.") && !point.startsWith("cut.4.")) {
                cluster.node(List.of("a1", "a2", "b1", "b2").get(random.nextInt(4)))
                        .merge(random.nextBoolean() ? ALL : SOME);
                if (random.nextInt(8) == 0) {
                    long below = committed.get(0);
                    cluster.node("b2").mutate(ALL);
                    deletedBelow.set(below);
                }
            }
        };
        try {
            for (int round = 0; round < 5; round++) {
                long atLeast = committed.get(0);
                long deleted = deletedBelow.get();
                try (Taken first = cluster.take(ALL, SOME); Taken second = cluster.take(SOME)) {
                    second.verify();
                    first.verify(message -> !message.isDeletable());
                    assertThat(first.offset(0)).isGreaterThanOrEqualTo(atLeast);
                    assertThat(first.rows(ALL, "b"))
                            .noneMatch(row -> row.isDeletable() && row.partition() == 0 && row.offset() < deleted);
                }
            }
        } finally {
            isOver.set(true);
            consumers.forEach(CompletableFuture::join);
        }
    }

    @Test
    void theCutIsTheInstantOfItsMarkerAlsoForReplicasThatLag() {
        CompletableFuture<Boolean> isMarked = new CompletableFuture<>();
        consumeAroundTheMarker();
        at(CutFailpoints.BEFORE_CAPTURES, () -> isMarked.complete(true));
        at(ReplicaFailpoints.BEFORE_READ, isMarked::join);

        try (Taken cut = cluster.take(ALL, SOME)) {
            assertThat(cut.offset(0)).isEqualTo(20);
            cut.verify();
        }
        cluster.awaitFetched();
        assertThat(cluster.node("a2").replica(ALL).storage().rowCount()).isEqualTo(15);
    }

    @Test
    void cutsThatOverlapHaveTheirOwnInstants() {
        CompletableFuture<Boolean> areMarked = new CompletableFuture<>();
        AtomicReference<Taken> inner = new AtomicReference<>();
        AtomicInteger markers = new AtomicInteger();
        cluster.consume(0, 10);
        at(ReplicaFailpoints.BEFORE_READ, areMarked::join);
        at(CutFailpoints.AFTER_MARKER, () -> {
            cluster.consume(0, 10);
            if (markers.incrementAndGet() == 1) {
                inner.set(cluster.take(ALL));
            } else {
                areMarked.complete(true);
            }
        });

        try (Taken first = cluster.take(ALL); Taken second = Objects.requireNonNull(inner.get())) {
            assertThat(List.of(first.offset(0), second.offset(0))).containsExactly(10L, 20L);
            first.verify();
            second.verify();
        }
    }

    @Test
    void positionsAreFoundInTheLogOfATableThatIsNotWanted() {
        cluster.refusalCount = 1;
        consumeAroundTheMarker();

        try (Taken cut = cluster.take(SOME)) {
            assertThat(cut.offset(0)).isEqualTo(20);
            cut.verify();
        }
    }

    @Test
    void aBlockWithoutPositionsEndsTheAttempt() {
        cluster.refusalCount = 2;
        consumeAroundTheMarker();

        try (Taken cut = cluster.take(ALL)) {
            assertThatThrownBy(cut.attempt::ledgers).isInstanceOf(RetriableException.class)
                    .hasMessageContaining("without its offsets");
        }
    }

    @Test
    void aLedgerThatIsMadeDuringTheStepsCountsOnlyIfItsStateAtTheMarkerIsKnown() {
        at(CutFailpoints.AFTER_LEDGERS, () -> cluster.consume(1, 4));
        try (Taken cut = cluster.take(ALL)) {
            assertThat(cut.attempt.ledgers()).containsOnlyKeys(CutCluster.key(1));
            assertThat(cut.offset(1)).isEqualTo(4);
        }

        at(CutFailpoints.AFTER_MARKER, () -> cluster.consume(2, 4));
        try (Taken cut = cluster.take(ALL)) {
            assertThatThrownBy(cut.attempt::ledgers).isInstanceOf(RetriableException.class)
                    .hasMessageContaining("topic-2");
        }
    }

    @Test
    void aTopicThatIsRecreatedDuringTheStepsHasItsNewOffsets() {
        consumeAroundTheMarker();
        at(CutFailpoints.AFTER_LEDGERS, () -> {
            Versioned<LedgerState> old = cluster.ledgers.read(CutCluster.key(0)).orElseThrow();
            cluster.ledgers.replace(CutCluster.key(0), old.version(),
                    new LedgerState("new", 0, -1, "owner", 2, old.value().counters(), List.of(), "reset",
                            List.of("id")));
        });

        try (Taken cut = cluster.take(ALL)) {
            LedgerState ledger = Objects.requireNonNull(cut.attempt.ledgers().get(CutCluster.key(0)));
            assertThat(List.of(ledger.topicId(), ledger.nextOffset(), ledger.formerTopicIds())).containsExactly("new",
                    10L, List.of("id"));
        }
    }

    @Test
    void theOffsetsOfOneLogFitEachOfItsIndexes() {
        cluster.consume(0, 10);
        cluster.sync();
        TableReplica replica = cluster.node("b2").replica(ALL);
        LogOffsets offsets = new LogOffsets(cluster.node("b2").znodes, replica,
                () -> cluster.ledgers.keysOf("group", _ -> true));
        cluster.consume(0, 10);
        cluster.consume(1, 4);
        cluster.consume(0, 10);
        List<List<Long>> seen = new ArrayList<>();

        for (long index = 0; index < 4; index++) {
            assertThat(offsets.advanceTo(index)).isEqualTo(index);
            seen.add(offsets.offsets().ledgers().values().stream().map(LedgerState::nextOffset).sorted().toList());
        }

        assertThat(seen).containsExactly(List.of(10L), List.of(20L), List.of(4L, 20L), List.of(4L, 30L));
        cluster.refusalCount = 2;
        cluster.consume(0, 10);
        offsets.advanceTo(4);
        assertThat(offsets.offsets().doubts()).singleElement().asString().contains("not known");
    }

    @Test
    void standInsTakeThePlaceOfAResultWhoseExecutorIsGone() {
        cluster.consume(0, 10);
        cluster.consume(0, 10);
        cluster.awaitFetched();
        cluster.canFetch = false;
        cluster.node("b1").mutate(ALL);
        CutCluster.await(() -> cluster.node("b1")
                .replica(ALL)
                .storage()
                .partSet()
                .stream()
                .anyMatch(part -> part.fact().level() > 0));
        cluster.sync();
        boolean isFirstExecutor = cluster.node("b1").replica(ALL).storage().knownPartCount() == 0;
        cluster.kill(isFirstExecutor ? "b1" : "b2");

        try (Taken cut = cluster.take(ALL)) {
            assertThat(cut.of(ALL, "b").parts()).hasSize(2).allMatch(part -> part.fact().level() == 0);
            cut.verify(message -> !message.isDeletable());
            assertThat(cut.rows(ALL, "b")).hasSize(9);
        }
    }

    @Test
    void aPartThatNoRunningReplicaHasIsNamed() {
        cluster.canFetch = false;
        cluster.consume(0, 10);
        at(CutFailpoints.AFTER_ARMING, () -> cluster.kill("b1"));

        try (Taken cut = cluster.take(ALL)) {
            assertThatThrownBy(cut.of(ALL, "b")::parts).isInstanceOf(RetriableException.class)
                    .hasMessageContainingAll("part all_0_0_0", "shard b", "node b1 did not take part");
        }
    }

    @Test
    void aReplicaThatFetchesLaterTakesOver() {
        cluster.canFetch = false;
        cluster.consume(0, 10);
        try (Taken cut = cluster.take(ALL)) {
            CutPart part = cut.of(ALL, "b").parts().getFirst();
            assertThat(List.of(part.nodes(), part.spareNodes())).containsExactly(List.of("b1"), List.of("b2"));
            cluster.canFetch = true;
            cluster.awaitFetched();
            cluster.kill("b1");

            cut.verify();
        }
    }

    @Test
    void aMutationIsDoneWhileACutHoldsTheOldFiles() {
        cluster.consume(0, 100);
        cluster.awaitFetched();
        Taken cut = cluster.take(ALL);

        cluster.node("a1").mutate(ALL);

        CutCluster.await(() -> {
            MutationList mutations = cluster.node("a1").replica(ALL).storage().index().mutations();
            return mutations.lastId() > 0 && mutations.unfinished().isEmpty();
        });
        cut.verify();
    }

    @Test
    void filesOutliveTheirTableUntilTheCoordinatorDies() {
        cluster.consume(0, 10);
        Taken cut = cluster.take(ALL);
        PartId part = cut.of(ALL, "b").parts().getFirst().fact().partId();
        CutCluster.Node holder = cluster.node("b1");
        holder.replicas.drop(ALL, TablePath.of(ALL, "b"));
        cut.verify();
        assertThat(holder.znodes.children(MarkerWatch.PARENT)).isEmpty();

        cluster.kill("a1");

        CutCluster.await(() -> !holder.context.store().isHeld(part));
        assertThatThrownBy(() -> holder.cuts.open(cut.attempt.id(), part)).isInstanceOf(RetriableException.class);
    }
}
