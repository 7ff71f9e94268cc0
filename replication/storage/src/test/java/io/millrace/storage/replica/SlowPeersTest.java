package io.millrace.storage.replica;

import static io.millrace.storage.replica.ReplicaRig.follow;
import static io.millrace.storage.replica.ReplicaRig.following;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.storage.table.InsertRows;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A replica catches up over a bad network, in virtual time. The slow links are those of the soak test. */
final class SlowPeersTest {
    private static final UUID OTHER_TABLE = new UUID(8, 8);
    private static final int THROTTLED_BYTES_PER_SECOND = 2_000;
    /** Some 160 kB, which take more than a minute when throttled. */
    private static final int LARGE_ROWS = 20_000;

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig writer = following(zooKeeper, "a");
    private final ReplicaRig other = following(zooKeeper, "b");
    private final ReplicaRig late = following(zooKeeper, "c");
    private final SlowLink fromWriter = late.linkTo(writer);
    private final SlowLink fromOther = late.linkTo(other);
    private final Random random = new Random(1);

    private InsertRows noise(int count) {
        return ReplicaRig.rows(random.longs(count).sorted().toArray());
    }

    private void write(int parts, int rowsEach) {
        for (int i = 0; i < parts; i++) {
            writer.insert(writer.table, noise(rowsEach));
        }
    }

    private void copyToOther() {
        other.fetchFrom(writer);
        other.follow();
        other.fetch();
        other.follow();
    }

    /** Returns how long it took. */
    private Duration catchUp() {
        late.follow();
        long startNs = late.ticker.nanoTime();
        late.fetch();
        late.follow();
        assertThat(late.table.storage().rowCount()).isEqualTo(writer.table.storage().rowCount());
        return Duration.ofNanos(late.ticker.nanoTime() - startNs);
    }

    @Test
    void aBacklogIsNotFetchedFromASlowWriterWhenAnotherReplicaIsFast() {
        write(100, 100);
        copyToOther();
        fromWriter.latency = Duration.ofMillis(240);
        fromWriter.bytesPerSecond = THROTTLED_BYTES_PER_SECOND;
        assertThat(catchUp()).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void aWriterThatDoesNotAnswerIsNotWaitedForWithEachPart() {
        write(30, 10);
        copyToOther();
        fromWriter.isHalfOpen = true;
        assertThat(catchUp()).isLessThan(Duration.ofSeconds(20));
    }

    /** A replica that is behind often asks for parts that are gone already. Behind a slow link, each read of ZooKeeper costs as much as a part. */
    @Test
    void aPartThatNobodyHasAnyMoreDoesNotMakeTheNextFetchAskZooKeeper() {
        write(1, 10);
        late.follow();
        writer.drop(List.of(writer.onlyPart()));
        writer.follow();
        late.fetch();
        assertThat(late.replicas.fetches()).singleElement().matches(Fetch::isUnavailable);

        write(1, 10);
        late.follow();
        List<ZnodeCall.Kind> calls = new ArrayList<>();
        late.observeCalls(call -> calls.add(call.kind()));
        late.fetch();

        assertThat(late.replicas.fetches()).isEmpty();
        assertThat(calls).isEmpty();
    }

    @Test
    void aLargePartGoesOnFromAFasterReplica() {
        write(1, LARGE_ROWS);
        copyToOther();
        fromWriter.bytesPerSecond = THROTTLED_BYTES_PER_SECOND;
        assertThat(catchUp()).isLessThan(Duration.ofSeconds(10));
        assertThat(fromWriter.sentBytes + fromOther.sentBytes)
                .isEqualTo(writer.table.storage().partSet().getFirst().fact().sizeBytes());
    }

    @Test
    void aSlowTransferFromTheOnlyCopyEndsWithoutAFailedTry() {
        write(1, LARGE_ROWS);
        fromWriter.bytesPerSecond = THROTTLED_BYTES_PER_SECOND;
        late.follow();
        Fetch fetch = late.replicas.fetches().getFirst();
        var _ = catchUp();
        assertThat(fetch.tries()).isEqualTo(1);
        assertThat(fetch.lastError()).isEmpty();
        assertThat(fromWriter.sentBytes).isEqualTo(fetch.part().sizeBytes());
    }

    @Test
    void aFastBadCopyDoesNotKeepASlowGoodOneFromArriving() {
        write(1, LARGE_ROWS);
        copyToOther();
        fromWriter.flipsBits = true;
        fromWriter.onRequest = () -> fromWriter.flipsBits = fromWriter.requestCount < 100;
        fromOther.bytesPerSecond = THROTTLED_BYTES_PER_SECOND;
        var _ = catchUp();
        assertThat(fromWriter.requestCount).isEqualTo(1);
    }

    @Test
    void aWriterThatWasSlowIsAskedFirstAgainLater() {
        write(5, 100);
        copyToOther();
        fromWriter.latency = Duration.ofSeconds(2);
        var _ = catchUp();
        fromWriter.latency = Duration.ofMillis(1);
        write(5, 100);
        copyToOther();
        late.follow();
        late.ticker.advance(Duration.ofMinutes(2));
        fromOther.requestCount = 0;
        var _ = catchUp();
        assertThat(fromOther.requestCount).isZero();
    }

    @Test
    void moreThreadsJoinInWhileSmallPartsQueueUpBehindALongDelay() {
        write(20, 10);
        fromWriter.latency = Duration.ofMillis(400);
        assertThat(partsBroughtBesideTheTenth()).isEqualTo(10);

        write(20, 10);
        fromWriter.latency = Duration.ofMillis(1);
        assertThat(partsBroughtBesideTheTenth()).isZero();
    }

    @Test
    void aNewPartOfAnotherTableDoesNotKeepTheExtraThreadsFromABacklog() {
        TableReplica written = writer.open(OTHER_TABLE);
        TableReplica quiet = late.open(OTHER_TABLE);
        follow(written);
        write(20, 10);
        fromWriter.latency = Duration.ofMillis(400);

        assertThat(partsBroughtBesideTheTenth(() -> {
            writer.insert(written, noise(10));
            follow(quiet);
        })).isGreaterThanOrEqualTo(10);
    }

    private int partsBroughtBesideTheTenth() {
        return partsBroughtBesideTheTenth(() -> {});
    }

    /** Lets an extra thread run while the usual one waits for its tenth part, right after the given event. */
    private int partsBroughtBesideTheTenth(Runnable event) {
        AtomicInteger brought = new AtomicInteger(-1);
        fromWriter.requestCount = 0;
        fromWriter.onRequest = () -> {
            if (fromWriter.requestCount == 10) {
                event.run();
                late.threads.run("fetch-extra-0", 0);
                brought.set(fromWriter.requestCount - 10);
            }
        };
        var _ = catchUp();
        return brought.get();
    }

    @Test
    void aSmallTableDoesNotWaitForTheBacklogOfAnother() {
        write(100, 100);
        assertThat(waitOfSmallTable()).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void aSmallTableDoesNotWaitForALargePartOfAnother() {
        write(1, LARGE_ROWS);
        assertThat(waitOfSmallTable()).isLessThan(Duration.ofSeconds(10));
    }

    /** How long a part of a second table is queued behind what the writer has, with no faster replica to ask. */
    private Duration waitOfSmallTable() {
        TableReplica written = writer.open(OTHER_TABLE);
        TableReplica small = late.open(OTHER_TABLE);
        follow(written);
        writer.insert(written, noise(10));
        late.follow();
        follow(small);
        fromWriter.bytesPerSecond = THROTTLED_BYTES_PER_SECOND;
        long startNs = late.ticker.nanoTime();
        Fetch fetch = late.replicas.fetches().stream().filter(each -> each.table() == small).findAny().orElseThrow();
        List<Duration> waits = new ArrayList<>();
        fromWriter.onRequest = () -> {
            if (fetch.state() == FetchState.FETCHING) {
                waits.add(Duration.ofNanos(late.ticker.nanoTime() - startNs));
            }
        };
        var _ = catchUp();
        follow(small);
        assertThat(small.storage().rowCount()).isEqualTo(10);
        return waits.getLast();
    }

    @Test
    void aSlowZooKeeperIsNotAskedForTheReplicasWithEachPart() {
        write(100, 10);
        copyToOther();
        writer.table.close(false);
        writer.ephemerals.round();
        late.follow();
        late.breakAt(_ -> {
            late.ticker.advance(Duration.ofMillis(400));
            return false;
        });
        long startNs = late.ticker.nanoTime();
        late.fetch();
        assertThat(Duration.ofNanos(late.ticker.nanoTime() - startNs)).isLessThan(Duration.ofSeconds(10));
        assertThat(late.replicas.fetches()).isEmpty();
        assertThat(fromWriter.requestCount).isZero();
    }
}
