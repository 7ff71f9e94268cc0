package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica shows while it fetches the parts of an overwrite. The old part has 100 rows, and the new ones have 1, 2 and 4. */
final class OverwriteTest {
    private static final int LAST_BLOCK = 3;

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig writer = ReplicaRig.following(zooKeeper, "a");
    private final ReplicaRig reader = ReplicaRig.following(zooKeeper, "b");
    private final List<PartFact> results = new ArrayList<>();

    @BeforeEach
    void logTheOverwrite() {
        reader.fetchFrom(writer);
        insertAndFetch(100);
        for (int block = 1; block <= LAST_BLOCK; block++) {
            writer.drop(List.of());
            results.add(prepare(writer, 1 << (block - 1), block == 1 ? 0 : block, block));
        }
        writer.follow();
        log(new LogEntry.PartsReplaced("overwrite", "a", List.of(writer.onlyPart()), results, true));
    }

    private void insertAndFetch(int rowCount) {
        writer.insert(rowCount);
        writer.follow();
        reader.follow();
        reader.fetch();
        reader.follow();
    }

    private static PartFact prepare(ReplicaRig on, int rowCount, long minBlock, long maxBlock) {
        PartFact part = on.table.storage().prepare("token", ReplicaRig.rows(0, rowCount)).getFirst();
        return new PartFact(part.partId(), part.tablePartition(), rowCount, part.sizeBytes(), part.contentChecksum(),
                part.fileChecksum(), 0, minBlock, maxBlock, 0, List.of());
    }

    private void log(LogEntry entry) {
        writer.log(writer.table, entry);
        reader.follow();
    }

    private void logMergeOfTheLastTwo(ReplicaRig on) {
        log(new LogEntry.PartsReplaced("merge", on.name, List.of(results.get(1).partId(), results.get(2).partId()),
                prepare(on, 6, 2, LAST_BLOCK)));
    }

    /** Returns the rows that the reader shows afterwards. */
    private long fetchAllBut(PartFact... failing) {
        reader.whileFetching(part -> {
            if (Stream.of(failing).anyMatch(each -> each.partId().equals(part))) {
                throw new RetriableException("the peer is away");
            }
        });
        reader.ticker.advance(Duration.ofMinutes(1));
        reader.threads.run("fetch-large-0", 0);
        reader.follow();
        return reader.table.storage().rowCount();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theOldRowsAndLaterInsertsAreShownUntilTheLastPartIsHere(int last) {
        assertThat(fetchAllBut(results.get(last))).isEqualTo(100);
        insertAndFetch(1000);
        assertThat(reader.table.storage().rowCount()).isEqualTo(1100);

        assertThat(fetchAllBut()).isEqualTo(1007);
        assertThat(reader.table.view().stateHash()).isEqualTo(writer.table.view().stateHash());
    }

    @Test
    void aMergeOfSomeNewPartsWaitsForTheOthersToo() {
        assertThat(fetchAllBut(results.getFirst())).isEqualTo(100);
        logMergeOfTheLastTwo(writer);

        assertThat(fetchAllBut(results.getFirst())).isEqualTo(100);
        assertThat(reader.store.isHeld(results.getLast().partId())).isFalse();
        assertThat(fetchAllBut()).isEqualTo(7);
    }

    @Test
    void aRepairOfSomeNewPartsIsNotShownBesideTheOldRows() {
        logMergeOfTheLastTwo(reader);

        assertThat(fetchAllBut(results.getFirst())).isEqualTo(100);
        assertThat(fetchAllBut()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theOldRowsOutlastTheDropOfOneNewPart(int dropped) {
        log(new LogEntry.PartsDropped("ttl", "a", List.of(results.get(dropped).partId()), "TTL"));

        assertThat(fetchAllBut(results.getLast())).isEqualTo(100);
        assertThat(reader.table.storage().swap().isPending()).as("later inserts wait").isEqualTo(dropped == 0);
        assertThat(fetchAllBut()).isEqualTo(7 - results.get(dropped).rowCount());
    }

    @Test
    void aWriterThatHasLostOneNewPartGoesOnShowingTheOldRows() {
        writer.table.storage().discard(List.of(results.getLast().partId()));

        writer.follow();

        assertThat(writer.table.storage().knownPartCount()).isEqualTo(1);
        assertThat(writer.table.storage().rowCount()).isEqualTo(100);
    }

    private FirstFill endAPopulation() {
        FirstFill fill = reader.table.firstFill();
        fill.beginPopulation();
        fill.show();
        fill.confirmShown();
        return fill;
    }

    private void damage(PartId part) {
        reader.disk.flipBit(part, 500);
        StoredPart met = reader.store.retain(part).orElseThrow();
        assertThatThrownBy(met::verifyFile).isInstanceOf(CorruptionException.class);
        met.release();
        reader.follow();
    }

    @Test
    void queriesNeedAllNewPartsIfTheOldPartIsDamagedMeanwhile() {
        damage(writer.onlyPart());
        var _ = fetchAllBut(results.getLast());
        assertThat(reader.table.storage().index().absent()).containsExactly(results.getLast());
        TableReplica reopened = reader.reopen();
        ReplicaRig.follow(reopened);
        assertThat(reopened.storage().index().absent()).containsExactly(results.getLast());
        var _ = fetchAllBut();
        reader.fetch(); // without old parts, the new ones are fetched like any other
        ReplicaRig.follow(reopened);
        assertThat(reopened.storage().wholeRowCount()).contains(7L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queriesNeedAllNewPartsOnAReplicaWithoutTheOldOnes(boolean hadThem) {
        var _ = fetchAllBut();
        List<PartId> old = results.stream().map(PartFact::partId).toList();
        if (hadThem) {
            old.forEach(this::damage);
        } else {
            writer.drop(old);
            writer.insert(50);
            writer.follow();
            old = List.of(writer.onlyPart());
        }
        writer.drop(List.of());
        long lastBlock = writer.table.changes().endOfLog();
        List<PartFact> next = List.of(prepare(writer, 3, 0, lastBlock - 1), prepare(writer, 5, lastBlock, lastBlock));
        log(new LogEntry.PartsReplaced("again", "a", old, next, true));
        var _ = fetchAllBut(next.getLast());
        insertAndFetch(1000);
        try (PartSnapshot shown = reader.table.storage().snapshot()) {
            assertThat(shown.absent()).containsExactly(next.getLast());
            assertThat(shown.rowCount()).isEqualTo(1003);
        }
        var _ = fetchAllBut();
        reader.fetch();
        reader.follow();
        assertThat(reader.table.storage().wholeRowCount()).contains(1008L);
    }

    @Test
    void aPartThatIsDamagedDuringAPendingSwapIsFetchedAgain() {
        var _ = fetchAllBut();
        writer.insert(1000);
        writer.follow();
        reader.follow();
        reader.table.storage().change().swapUpTo(writer.table.changes().endOfLog()).commit(); // as a clone does
        damage(results.getFirst().partId());
        reader.fetch();
        reader.follow();
        assertThat(reader.table.storage().wholeRowCount()).contains(1007L);
    }

    @Test
    void missingPartsCanStillBeSkippedWhenASecondPopulationBegins() {
        FirstFill fill = endAPopulation();
        reader.follow();
        fill.beginPopulation();
        assertThat(fill.access()).isEqualTo(FirstFill.Access.FILLING);
        assertThat(fill.awaitsOnlyPartsOfJob()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void theLogIsKnownAsItsOwnWhicheverNewPartsAreDropped(int bits) {
        var _ = fetchAllBut();
        log(new LogEntry.PartsDropped("ttl", "a",
                results.stream().filter(part -> (part.rowCount() & bits) != 0).map(PartFact::partId).toList(), "TTL"));
        reader.table.standing().compareWithLog();
        assertThat(reader.table.standing().foreignLog()).isEmpty();
    }

    @Test
    void aLostNewPartEndsTheWaitOfAReplicaThatCatchesUp() {
        FirstFill fill = endAPopulation();
        writer.table.storage().discard(List.of(results.getLast().partId()));
        var _ = fetchAllBut();
        assertThat(fill.isFilled()).isFalse();
        for (int tries = 0; tries < 3; tries++) {
            var _ = fetchAllBut();
        }
        assertThat(reader.table.changes().lostParts()).containsExactly(results.getLast());
        assertThat(fill.isComplete()).as("it may declare the loss").isTrue();
    }

    @Test
    void aTableThatIsOpenedAgainKeepsWhatItHasFetchedAndWaitsForTheRest() {
        var _ = fetchAllBut(results.getFirst());
        TableReplica reopened = reader.reopen();
        ReplicaRig.follow(reopened);

        var _ = fetchAllBut(results.toArray(PartFact[]::new));
        ReplicaRig.follow(reopened);
        assertThat(reopened.firstFill().isReadable()).isTrue();
        assertThat(reopened.storage().wholeRowCount()).contains(100L);
        assertThat(reopened.storage().damaged().count()).isZero();

        var _ = fetchAllBut(results.get(1), results.get(2));
        ReplicaRig.follow(reopened);
        assertThat(reopened.storage().rowCount()).isEqualTo(7);
    }
}
