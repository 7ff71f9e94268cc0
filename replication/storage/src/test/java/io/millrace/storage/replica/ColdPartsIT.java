package io.millrace.storage.replica;

import static io.millrace.storage.replica.MemoryCluster.TIMEOUT;
import static io.millrace.storage.replica.MemoryCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.mergescheduler.Relocation.Outcome;
import io.millrace.storage.mergescheduler.RelocationFailpoints;
import io.millrace.storage.replica.ColdCluster.Node;
import io.millrace.storage.store.ColdFailpoints;
import io.millrace.storage.store.PartEvents;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves between disks, and what else happens to cold parts, on several replicas. */
final class ColdPartsIT {
    private final ColdCluster cluster = new ColdCluster();
    private final MemoryObjects bucket = cluster.bucket;
    private final Node a = cluster.start("a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static List<Long> numbers(int count) {
        return LongStream.range(0, count).boxed().toList();
    }

    private static String keyOf(PartId part) {
        return "s3/cluster/" + TestNode.TABLE + "/" + part + ".sst";
    }

    private static void assertFails(ErrorCode code, String text, Runnable work) {
        assertThatThrownBy(work::run).hasMessageContaining(text)
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    /** Waits until the node has exactly the files and tails of its part set, and needs no other object. */
    private static void awaitTidy(Node node) {
        await(() -> {
            Map<Boolean, Set<PartId>> byCold = node.parts()
                    .stream()
                    .collect(Collectors.partitioningBy(PartFact::isCold,
                            Collectors.mapping(PartFact::partId, Collectors.toSet())));
            return node.files(PartDirectory.TAILS).equals(byCold.get(true))
                    && node.files(PartDirectory.PARTS).equals(byCold.get(false))
                    && node.files(PartDirectory.TMP).isEmpty() && node.files(PartDirectory.QUARANTINE).isEmpty()
                    && node.store.coldParts().needed().equals(byCold.get(true));
        });
    }

    private static String awaitFetchError(Node node) {
        await(() -> node.replicas.fetches().stream().anyMatch(fetch -> !fetch.lastError().isEmpty()));
        return node.replicas.fetches().getFirst().lastError();
    }

    @Test
    void aPartMovesOutOnAndBackAndStaysTheSame() {
        Node b = cluster.start("b");
        PartId part = a.insert(0, 20_000);
        PartRecord first = a.replica.storage().partSet().getFirst();
        a.table.stop();
        for (String disk : List.of("s3", "far", "default")) {
            List<Long> progress = new ArrayList<>();
            long sizeBytes = a.parts().getFirst().sizeBytes();
            assertThat(a.table.relocate(part, Optional.of(disk).filter(name -> !name.equals("default")), progress::add))
                    .isEqualTo(Outcome.MOVED);
            assertThat(progress).hasSizeGreaterThan(1).isSorted().endsWith(sizeBytes);
            assertThat(a.move(part, disk)).isEqualTo(Outcome.GONE);
            part = a.parts().getFirst().partId();
            assertThat(a.move(part, disk)).isEqualTo(Outcome.ALREADY_THERE);
            for (Node each : List.of(a, b)) {
                each.awaitShown("all_0_0_0@" + disk);
                awaitTidy(each);
                assertThat(each.rows()).isEqualTo(numbers(20_000));
                assertThat(each.replica.storage().partSet().getFirst().lineage()).isEqualTo(first.lineage());
                assertThat(each.replicas.source().part(part).map(ColdPartsIT::closed).isPresent())
                        .isEqualTo(disk.equals("default"));
            }
        }
        assertThat(bucket.keys()).as("one copy for all replicas, on each disk").hasSize(2);
        assertThat(a.store.events().recent()).filteredOn(event -> event.kind() == PartEvents.Kind.WRITTEN).hasSize(1);
    }

    private static ServedFile closed(ServedFile file) {
        file.close();
        return file;
    }

    @ParameterizedTest
    @ValueSource(strings = {RelocationFailpoints.BEFORE_COPY, ColdFailpoints.UPLOAD_BEFORE, ColdFailpoints.UPLOAD_BEGUN,
        ColdFailpoints.UPLOAD_SENT, ColdFailpoints.UPLOAD_AFTER, ColdFailpoints.TAIL_BEFORE,
        ColdFailpoints.TAIL_CHECKED, ColdFailpoints.TAIL_KEPT, RelocationFailpoints.AFTER_COPY,
        RelocationFailpoints.AFTER_CHECK, "change.3.before", RelocationFailpoints.AFTER_COMMIT,
        RelocationFailpoints.AFTER_APPLY})
    void aCrashOfTheExecutorLeavesTheSourceOrTheCopy(String failpoint) {
        PartId part = a.insert(0, 10);
        a.crashAt(failpoint);
        assertThatThrownBy(() -> a.move(part, "s3")).isInstanceOf(ColdCluster.CrashedException.class);

        Node again = a.restartAfterCrash();
        assertThat(again.rows()).isEqualTo(numbers(10));
        again.table.sync(TIMEOUT);
        boolean isCommitted = List.of(RelocationFailpoints.AFTER_COMMIT, RelocationFailpoints.AFTER_APPLY)
                .contains(failpoint);
        assertThat(again.shown()).containsExactly(isCommitted ? "all_0_0_0@s3" : "all_0_0_0@default");
        awaitTidy(again);
        assertThat(again.move(part, "s3")).isEqualTo(isCommitted ? Outcome.GONE : Outcome.MOVED);
        assertThat(again.rows()).isEqualTo(numbers(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {ColdFailpoints.TAIL_CHECKED, ColdFailpoints.TAIL_KEPT})
    void aReplicaThatCrashesOverATailKeepsItsSource(String failpoint) {
        Node b = cluster.start("b");
        PartId part = a.insert(0, 10);
        b.awaitShown("all_0_0_0@default");
        b.crashAt(failpoint);
        a.move(part, "s3");

        Node again = b.restartAfterCrash();
        assertThat(again.rows()).isEqualTo(numbers(10));
        again.awaitShown("all_0_0_0@s3");
        awaitTidy(again);
    }

    @Test
    void anObjectIsNeededFromBeforeItsFirstByteUntilItsLastReader() {
        PartId source = a.insert(0, 10);
        List<Set<PartId>> seen = new CopyOnWriteArrayList<>();
        bucket.beforeEach((_, _) -> seen.add(a.store.coldParts().needed()));
        for (String failpoint : List.of(ColdFailpoints.TAIL_KEPT, RelocationFailpoints.AFTER_COPY,
                RelocationFailpoints.AFTER_COMMIT)) {
            a.at(failpoint, () -> seen.add(a.store.coldParts().needed()));
        }
        a.move(source, "s3");
        PartId cold = a.parts().getFirst().partId();
        assertThat(seen).hasSizeGreaterThan(5).containsOnly(Set.of(cold));

        try (PartSnapshot reader = a.replica.storage().snapshot()) {
            a.table.drop(_ -> true, "test", TIMEOUT);
            assertThat(a.store.coldParts().needed()).containsExactly(cold);
            assertThat(reader.scan(new ReadRequest(TestNode.LAYOUT.columns())).next()).isNotNull();
        }
        awaitTidy(a);
        assertThat(bucket.keys()).containsExactly(keyOf(cold));
    }

    @ParameterizedTest
    @EnumSource(MultiFault.class)
    void aLostRequestOrReplyMovesThePartOnce(MultiFault fault) {
        PartId part = a.insert(0, 10);
        a.at("change.3.before", () -> a.znodes.failNextMulti(fault));

        assertThat(a.move(part, "s3")).isEqualTo(Outcome.MOVED);

        assertThat(a.shown()).containsExactly("all_0_0_0@s3");
        assertThat(a.replica.log().entryCount()).isEqualTo(2);
        awaitTidy(a);
    }

    @ParameterizedTest
    @ValueSource(strings = {"merge", "drop", "truncate", "mutation", "move"})
    void whatAnotherReplicaCommitsFirstBeatsAMove(String rival) {
        Node b = cluster.start("b");
        PartId part = a.insert(0, 5);
        a.insert(5, 5);
        b.awaitShown("all_0_0_0@default", "all_1_1_0@default");
        a.table.stop();
        a.at(RelocationFailpoints.AFTER_CHECK, () -> {
            switch (rival) {
                case "merge" -> b.optimize();
                case "drop" -> b.table.drop(each -> each.partId().equals(part), "test", TIMEOUT);
                case "truncate" -> b.table.drops().dropPartition(Optional.empty(), "TRUNCATE", TIMEOUT);
                case "move" -> b.move(part, "far");
                default -> {
                    b.table.mutations().submit(MutationCommand.rewrite("test", Optional.empty(), 0), TIMEOUT);
                    await(() -> b.parts().getFirst().level() == 1);
                }
            }
        });

        assertThat(a.move(part, "s3")).isEqualTo(Outcome.GONE);

        List<Long> left = numbers(10).subList(rival.equals("truncate") ? 10 : rival.equals("drop") ? 5 : 0, 10);
        assertThat(a.rows()).isEqualTo(left);
        assertThat(a.shown()).noneMatch(name -> name.endsWith("@s3"));
        awaitTidy(a);
    }

    @Test
    void aPendingMutationStaysPendingAndGivesAColdResult() {
        PartId part = a.insert(0, 10);
        a.table.stop();
        a.at(ColdFailpoints.UPLOAD_SENT,
                () -> a.table.mutations().submit(MutationCommand.rewrite("test", Optional.empty(), 0), TIMEOUT));
        assertThat(a.move(part, "s3")).isEqualTo(Outcome.MOVED);
        assertThat(a.replica.storage().index().mutations().pendingFor(a.parts().getFirst())).hasSize(1);

        a.table.start();
        a.awaitShown("all_0_0_1@s3");
        await(() -> a.replica.storage().index().mutations().unfinished().isEmpty());
        a.move(a.parts().getFirst().partId(), "default");

        assertThat(a.parts().getFirst().dataVersion()).isOne();
        assertThat(a.rows()).isEqualTo(numbers(10));
    }

    @Test
    void backgroundMergesKeepDisksApartAndOptimizeGivesAColdPart() {
        Node b = cluster.start("b");
        a.insertCold(0, 1000);
        a.insertCold(1000, 1000);
        a.move(a.insert(2000, 1), "far");
        a.insert(2001, 1);
        a.insert(2002, 1);
        assertThat(a.table.mostPartsInPartition()).isEqualTo(2);

        a.mergeBy(ColdCluster.EAGER);
        a.awaitShown("all_0_2_1@s3", "all_4_4_0@far", "all_6_7_1@default");
        a.optimize();

        b.awaitShown("all_0_7_2@s3");
        assertThat(b.rows()).isEqualTo(numbers(2003));
        awaitTidy(a);
        awaitTidy(b);
    }

    @Test
    void insertsFetchesAndHotMergesGoOnWhileTheBucketHangs() {
        Node b = cluster.start("b");
        a.insertCold(0, 1);
        a.insertCold(1, 1);
        PartId last = a.insert(2, 1);
        b.awaitShown("all_0_0_0@s3", "all_2_2_0@s3", "all_4_4_0@default");
        AtomicBoolean answers = new AtomicBoolean();
        AtomicInteger waiting = new AtomicInteger();
        Runnable hang = () -> {
            waiting.incrementAndGet();
            await(answers::get);
        };
        b.hooks.put(ColdFailpoints.TAIL_BEFORE, hang);
        a.move(last, "s3");
        bucket.beforeEach((_, _) -> hang.run());
        a.mergeBy(ColdCluster.EAGER);
        await(() -> waiting.get() >= 2);

        a.insert(3, 1);
        a.insert(4, 1);
        // Either replica may be the first to show it.
        await(() -> a.shown().getLast().equals("all_6_7_1@default") && b.shown().getLast().equals("all_6_7_1@default"));

        assertThat(a.shown()).hasSize(4);
        answers.set(true);
        b.awaitShown("all_0_4_1@s3", "all_6_7_1@default");
    }

    @Test
    void aNewReplicaReadsOnlyTailsAndStartsWithoutTheBucket() {
        a.moveOut(a.insertLarge());
        a.replica.log().truncateBelow(2);
        a.insert(0, 1);
        Node b = cluster.start("b");
        b.awaitShown("all_0_0_0@s3", "all_2_2_0@default");
        PartFact cold = b.parts().getFirst();
        try (PartFile tail = b.medium.open(PartDirectory.TAILS, cold.partId())) {
            assertThat(tail.sizeBytes()).isLessThan(cold.sizeBytes() / 10);
        }
        awaitTidy(b);
        b.stop();

        AtomicInteger requests = new AtomicInteger();
        bucket.beforeEach((_, _) -> requests.incrementAndGet());
        Node again = cluster.start("b", b.disk, true);

        assertThat(again.shown()).containsExactly("all_0_0_0@s3", "all_2_2_0@default");
        assertThat(again.replica.firstFill().isReadable()).isTrue();
        assertThat(requests).hasValue(0);
    }

    @Test
    void aCloneDoesNotTakeAnUncommittedCopyForAnInsert() {
        PartId part = a.insert(0, 10);
        PartRecord source = a.replica.storage().partSet().getFirst();
        PartFact merged = new PartFact(new PartId(1, 1), "all", 10, 1, source.fact().contentChecksum(), "", 1, 0, 0, 0,
                List.of());
        a.at(RelocationFailpoints.AFTER_COPY, () -> {
            a.replica.storage()
                    .change()
                    .reset(List.of(new PartRecord(TestNode.TABLE, merged, PartState.KNOWN, "", "b", 0)), 5, "a")
                    .commit();
        });

        assertThat(a.move(part, "s3")).isEqualTo(Outcome.GONE);

        assertThat(a.rows()).isEqualTo(numbers(10));
    }

    @Test
    void aReplicaWithoutTheDiskKeepsItsSourceAndSaysWhy() {
        Node b = cluster.start("b", new MemoryDisk(), false);
        PartId part = a.insert(0, 10);
        b.awaitShown("all_0_0_0@default");
        assertFails(ErrorCode.S3_ERROR, "not configured", () -> b.move(part, "s3"));

        a.move(part, "s3");
        a.stop();

        assertThat(awaitFetchError(b)).contains("'s3' is not configured");
        assertThat(b.replica.changes().isUnavailable(b.parts().getFirst().partId(), Duration.ZERO))
                .as("nothing repairs or recovers it")
                .isFalse();
        assertThat(b.replica.firstFill().isReadable()).isTrue();
        assertThat(b.rows()).isEqualTo(numbers(10));
    }

    @Test
    void aReplicaThatCannotOpenAColdPartTakesRowsButAnswersNoQuery() {
        Node b = cluster.start("b");
        await(b.replica.firstFill()::isReadable);
        b.stop();
        PartId cold = a.insertCold(0, 10);
        byte[] object = bucket.at("").get(keyOf(cold)).orElseThrow();
        bucket.at("").delete(List.of(keyOf(cold)));

        Node again = cluster.start("b", b.disk, true);
        awaitFetchError(again);
        again.insert(10, 1);

        assertThat(again.replica.firstFill().isReadable()).isFalse();
        assertThat(again.replica.changes().whyAbsent(again.replica.storage().index().absentColdParts().getFirst()))
                .contains("all_0_0_0", keyOf(cold), "does not exist");
        bucket.at("").put(keyOf(cold), object);
        await(again.replica.firstFill()::isReadable);
        assertThat(again.rows()).isEqualTo(numbers(11));
    }

    @Test
    void aLostOrDamagedTailIsFetchedAgain() {
        PartId cold = a.insertCold(0, 10);
        a.medium.move(cold, PartDirectory.TAILS, PartDirectory.TMP);
        try (IncomingFile file = a.medium.receive(cold)) {
            file.append(new byte[1], 0, 1);
        }
        a.medium.move(cold, PartDirectory.TMP, PartDirectory.TAILS);
        StoredPart damaged = a.store.retain(cold).orElseThrow();
        assertThatThrownBy(() -> a.store.coldParts().verifyTail(damaged)).isInstanceOf(CorruptionException.class);
        damaged.release();
        await(() -> a.replica.storage().damaged().foundCount() == 1 && a.replica.firstFill().isReadable()
                && a.replica.view().queueSize() == 0);
        assertThat(a.rows()).isEqualTo(numbers(10));
        awaitTidy(a);

        a.medium.delete(PartDirectory.TAILS, cold);
        a.stop();
        Node again = cluster.start("a", a.disk, true);

        again.awaitShown("all_0_0_0@s3");
        assertThat(again.rows()).isEqualTo(numbers(10));
    }

    @Test
    void aDamagedObjectGivesErrorsAndStaysInTheTable() {
        PartId cold = a.moveOut(a.insertLarge());
        byte[] object = bucket.at("").get(keyOf(cold)).orElseThrow();
        object[100] ^= 1;
        bucket.at("").put(keyOf(cold), object);
        StoredPart stored = a.store.retain(cold).orElseThrow();

        for (Runnable reader : List.<Runnable> of(a::rows, stored::verifyFile, a::optimize,
                () -> a.move(cold, "default"))) {
            assertFails(ErrorCode.S3_ERROR, cold + ".sst", reader);
        }

        stored.release();
        assertThat(stored.isDamaged()).isFalse();
        assertThat(a.shown()).containsExactly("all_0_0_0@s3");
        awaitTidy(a);
    }

    @Test
    void aDamagedSourceIsNotUploaded() {
        PartId part = a.insertLarge();
        a.disk.flipBit(part, 8 * 100_000);

        assertThatThrownBy(() -> a.move(part, "s3")).isInstanceOf(CorruptionException.class);

        assertThat(bucket.keys()).isEmpty();
        assertThat(a.store.coldParts().needed()).isEmpty();
        await(() -> a.replica.storage().damaged().contains(part));
    }

    @Test
    void aMoveThatFailsOrIsCancelledLeavesTheSourceAndNoClaim() {
        PartId part = a.insert(0, 10);
        assertFails(ErrorCode.ABORTED, "stop", () -> a.table.relocate(part, Optional.of("s3"), _ -> {
            assertThat(a.move(part, "far")).isEqualTo(Outcome.NOT_NOW);
            throw new UserException(ErrorCode.ABORTED, "stop");
        }));
        a.at(ColdFailpoints.UPLOAD_AFTER, () -> bucket.at("").delete(bucket.keys()));
        assertFails(ErrorCode.S3_ERROR, "does not exist", () -> a.move(part, "s3"));

        assertThat(a.shown()).containsExactly("all_0_0_0@default");
        awaitTidy(a);
    }

    @Test
    void aPartThatMovedBackIsRepairedFromItsColdSource() {
        Node b = cluster.start("b");
        PartId cold = a.insertCold(0, 10);
        b.awaitShown("all_0_0_0@s3");
        b.hooks.put(ReplicaFailpoints.BEFORE_FETCH, () -> {
            throw new RetriableException("refused by the test");
        });
        assertThat(a.move(cold, "default")).isEqualTo(Outcome.MOVED);
        a.stop();
        b.hooks.clear();

        b.awaitShown("all_0_0_1@default");

        assertThat(b.rows()).isEqualTo(numbers(10));
        awaitTidy(b);
    }
}
